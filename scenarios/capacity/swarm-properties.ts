// Properties of the swarm test. They assume one autoscaler, and that disks are not lost.

import { alwaysWithMemory, type Micros, type Property } from 'lightcone'
import { type Autoscaler, autoscaler } from 'lightcone/capacity'
import { type Balancer, backend, balancer, type ServingMessage } from 'lightcone/load-balancing'
import { defineStepProperty } from '../load-balancing/step-property.ts'

type Fleet = Autoscaler['fleet']

const listServers = (fleet: Fleet, phase: Fleet[string]) =>
  Object.keys(fleet).filter((server) => fleet[server] === phase)

const nextPhase = { spare: 'starting', starting: 'serving', serving: 'draining', draining: 'spare' }

/**
 * A server goes through its phases in order. It serves only after it has started up and answered
 * the current poll, and is removed only after every balancer has confirmed the current server list.
 * The autoscaler uses no report from an earlier poll and no confirmation of an earlier list, and
 * gives each list its own version.
 */
export function phasesAreJustified(startUp: Micros): Property {
  return defineStepProperty<Autoscaler, ServingMessage>('phases are justified', autoscaler, () => {
    /** Each server's reported utilisation, by `<server> <round>`. */
    const reports = new Map<string, number>()
    /** The lists of awaited servers that a balancer has sent, by `<balancer> <version>`. */
    const confirmations = new Map<string, (readonly string[])[]>()
    const addedAt = new Map<string, Micros>()
    let latest = { version: 0, servers: '' }
    let poll = { round: 0, at: 0 }
    let before: Fleet | null = null

    function isJustified(server: string, { fleet, balancers, version }: Autoscaler): boolean {
      const isReturning = before![server] === 'draining' && fleet[server] === 'serving'
      if (!isReturning && fleet[server] !== nextPhase[before![server]!]) return false
      if (fleet[server] === 'serving') return reports.has(`${server} ${poll.round}`)
      const isConfirmedBy = (id: string) =>
        confirmations.get(`${id} ${version}`)?.some((awaited) => !awaited.includes(server))
      return fleet[server] !== 'spare' || balancers.every(isConfirmedBy)
    }

    return {
      onSend({ from, at, message }) {
        if (message.type === 'getUsage') {
          if (at > poll.at && message.round <= poll.round) return `round ${message.round} is reused`
          poll = { round: message.round, at }
        } else if (message.type === 'usage') {
          const { round, utilisation } = message
          reports.set(`${from} ${round}`, utilisation)
          if (at < (addedAt.get(from) ?? -startUp) + startUp) return `${from} starts too early`
          return (utilisation >= 0 && utilisation <= 1) || `${from} is ${utilisation} busy`
        } else if (message.type === 'scaled') {
          const key = `${from} ${message.version}`
          confirmations.set(key, [...(confirmations.get(key) ?? []), message.awaited])
        } else if (message.type === 'scaleTo') {
          const { version } = message
          const servers = message.servers.join()
          if (
            version < latest.version ||
            (version === latest.version && servers !== latest.servers)
          )
            return `version ${version} is ${servers}, and version ${latest.version} ${latest.servers}`
          latest = { version, servers }
          const unready = message.servers.find((server) => before?.[server] === 'spare')
          return unready === undefined || `the balancers are told to use ${unready}`
        }
        return true
      },
      onChange({ state }) {
        for (const server in state.utilisations)
          if (!reports.has(`${server} ${poll.round}`)) return `the report of ${server} is stale`
        for (const [id, awaited] of Object.entries(state.awaited)) {
          const sent = confirmations.get(`${id} ${state.version}`) ?? []
          if (!sent.some((list) => list.join() === awaited.join()))
            return `the confirmation of ${id} is not one of version ${state.version}`
        }
        for (const [server, phase] of Object.entries(state.fleet)) {
          if (before === null || before[server] === phase) continue
          if (!isJustified(server, state))
            return `${server} goes from ${before[server]} to ${phase}`
          // The poll precedes the decision, which a slow disk reports late.
          if (phase === 'starting') addedAt.set(server, poll.at)
        }
        before = { ...state.fleet }
        return true
      },
    }
  })
}

/**
 * A balancer keeps a list that it has confirmed until it gets a newer one, and reports every removed
 * server that it awaits.
 */
export const confirmationsAreTrue: Property = defineStepProperty<Balancer, ServingMessage>(
  'confirmations are true',
  balancer,
  () => {
    const lists = new Map<number, string>()
    const confirmed = new Map<string, { version: number; awaited: readonly string[] }>()
    return {
      onSend({ from, message }) {
        if (message.type === 'scaleTo') lists.set(message.version, message.servers.join())
        if (message.type !== 'scaled') return true
        const before = confirmed.get(from)?.version ?? 0
        confirmed.set(from, message)
        return (
          message.version >= before ||
          `${from} returns from version ${before} to ${message.version}`
        )
      },
      onChange({ id, state: { version, servers, attempts } }) {
        const promise = confirmed.get(id)
        if (promise === undefined) return true
        if (version !== promise.version || servers.join() !== lists.get(version))
          return `${id} has confirmed version ${promise.version}, and has ${version}: ${servers}`
        const hidden = Object.values(attempts).find(
          ({ server }) => !servers.includes(server!) && !promise.awaited.includes(server!),
        )
        return hidden === undefined || `${id} has not reported that it awaits ${hidden.server}`
      },
    }
  },
)

/** A server that is added again has kept the boot counter from which its request ids derive. */
export const serversKeepTheirDisks: Property = alwaysWithMemory(
  'servers keep their disks',
  backend,
  (): Record<string, { startedAt: Micros; boots: number }> => ({}),
  (starts, { warmAt: startedAt, boots }, { id, up }) => {
    const before = starts[id]
    if (!up || before?.startedAt === startedAt) return true
    starts[id] = { startedAt, boots }
    return boots > (before?.boots ?? 0) || `${id} has forgotten its earlier starts`
  },
)

interface ScalingRules {
  readonly min: number
  /** The target utilisation and its tolerance, from 0 to 1. */
  readonly target: number
  readonly tolerance: number
  readonly stabilisation: Micros
}

/** The size that the documented rule asks for, given the fleet before a decision. */
function computeDesiredSize(
  fleet: Fleet,
  utilisations: Autoscaler['utilisations'],
  { target, tolerance }: ScalingRules,
): number {
  const serving = listServers(fleet, 'serving')
  const size = serving.length + listServers(fleet, 'starting').length
  const reported = serving.flatMap((server) => utilisations[server] ?? [])
  if (reported.length === 0) return size
  const busy = reported.reduce((sum, utilisation) => sum + utilisation)
  const toMillionths = (share: number) => Math.round(share * 1_000_000)
  const isGrowing = toMillionths(busy / reported.length) > toMillionths(target)
  const assumedBusy = isGrowing ? 0 : serving.length - reported.length
  const needed = toMillionths(busy + assumedBusy) / toMillionths(target)
  const isBeyondTolerance = isGrowing
    ? needed > size * (1 + tolerance)
    : needed < serving.length * (1 - tolerance)
  return isBeyondTolerance ? Math.ceil(needed) : size
}

/**
 * Each decision grows the fleet to the desired size, or drains it, unresponsive servers first, to
 * the highest desired size in the stabilisation window. A restart begins a new window.
 */
export function decisionsFollowTheRule(rules: ScalingRules): Property {
  return defineStepProperty<Autoscaler, ServingMessage>(
    'decisions follow the rule',
    autoscaler,
    () => {
      let window: { at: Micros; size: number }[] = []
      let before: { fleet: Fleet; size: number; boots: number } | null = null
      let hasDecided = false

      function checkDecision({ fleet, size, utilisations, recommendations }: Autoscaler) {
        const old = before!.fleet
        // The time of the decision on the autoscaler's own clock.
        const { at } = recommendations.at(-1)!
        const desired = Math.max(rules.min, computeDesiredSize(old, utilisations, rules))
        window = window.filter((earlier) => at - earlier.at < rules.stabilisation)
        window.push({ at, size: desired })
        const serving = listServers(old, 'serving')
        const kept = Math.max(...window.map((earlier) => earlier.size))
        const added = Math.min(
          Math.max(0, desired - before!.size),
          listServers(old, 'spare').length +
            listServers(old, 'draining').filter((server) => server in utilisations).length,
        )
        const expected = before!.size + added - Math.max(0, serving.length - kept)
        if (size !== expected)
          return `the size goes from ${before!.size} to ${size}, not ${expected}`
        const hasAny = (phase: string, hasReported: boolean) =>
          serving.some(
            (server) => fleet[server] === phase && server in utilisations === hasReported,
          )
        return (
          !(hasAny('draining', true) && hasAny('serving', false)) ||
          'a responsive server is drained before an unresponsive one'
        )
      }

      return {
        onSend({ message }) {
          hasDecided ||= message.type === 'scaleTo'
          return true
        },
        onChange({ up, state }) {
          const { fleet, size, boots, recommendations } = state
          const active = [...listServers(fleet, 'starting'), ...listServers(fleet, 'serving')]
          if (active.length !== size)
            return `the size is ${size}, with ${active.length} active servers`
          if (before !== null && !hasDecided && size !== before.size)
            return `the size goes from ${before.size} to ${size} without a decision`
          if (up && boots !== before?.boots) {
            if (recommendations.length === 0) return 'no stabilisation window begins at the restart'
            window = [{ at: recommendations[0]!.at, size }]
          }
          const answer = !(up && hasDecided) || checkDecision(state)
          hasDecided = false
          before = { fleet: { ...fleet }, size, boots: up ? boots : -1 }
          return answer
        },
      }
    },
  )
}
