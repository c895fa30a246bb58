// The conformance suites for async code and programs. They share their fault profiles with the
// suites for handler nodes, but are inline tests: the body submits items and polls the replicas
// while faults last, and then waits until the replicas have caught up and accept new items.

import {
  createFaults,
  type FaultProfile,
  hasTurns,
  listGuidedProfiles,
  listProfiles,
  listRoughProfiles,
  type Tolerance,
} from '../../../protocols/conformance/fault-profiles.ts'
import { nameServers } from '../../../protocols/conformance/suite.ts'
import { findCurrentNode, thenableAdvice } from '../../../real-code/inline/node/incarnation.ts'
import type { Sim } from '../../../real-code/inline/sim-interface.ts'
import { formatPass } from '../../../search/campaign/pass-summary.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import { formatTime, type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import { uniform } from '../../../simulator/network/latency.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Parameters, RoughSettings } from '../../../simulator/simulation/scenario/scenario.ts'
import { getSuiteNotes } from '../checks/test-observations.ts'
import type { SimulatedResult } from '../inline-campaign.ts'
import { simulateVariants } from '../simulated.ts'
import {
  type Adapter,
  type ConformanceOptions,
  checkAdapter,
  checkOptions,
  type ProblemName,
  problemNames,
  toleratesCrashes,
} from './adapter.ts'
import { listOpenRequests } from './hanging-requests.ts'
import { checkKeyValueAdapter, type KeyValueAdapter } from './key-value/adapter.ts'
import { checkKeyValue } from './key-value/key-value-suite.ts'
import { createViolation } from './model.ts'
import { hasOrderedLinks, scaleProfile } from './profile-settings.ts'
import { Replicas } from './replicas.ts'
import { createHangViolation, type RequestKind } from './update-effects.ts'

/** The settings of one variant. Times are in µs. */
interface Variant {
  readonly problem: ProblemName
  readonly nodes: readonly string[]
  readonly profile: FaultProfile
  readonly delayMax: Micros
  /** The unit to which faults are scaled. They last up to five times as long. */
  readonly faultUnit: Micros
  /** No fault begins after this time. */
  readonly stableAt: Micros
  /** By this time, late messages have arrived. */
  readonly settledAt: Micros
  readonly pollInterval: Micros
  /** The longest wait for the replicas to catch up, or to accept items. */
  readonly deadline: Micros
  /** The longest wait for a request that has taken effect. */
  readonly replyDeadline: Micros
}

/** A request after a pause in µs. A removal selects the nth latest item of its replica. */
type Operation = { readonly after: Micros; readonly at: string } & (
  | { readonly submit: string }
  | { readonly remove: number }
)

/** How often each replica is read while faults last. */
const pollCount = 40

/** The seed of a further run, because requests must settle only without faults, which few seeds draw. */
const noFaultsSeed = 'no-faults'

/**
 * Tests a replicated key-value store, as async code or as a program. The suite finds the leader,
 * injects faults, and checks all results against the adapter's `consistency`. By default it runs 50
 * seeds with three servers, and waits 30 s or more for progress. It reports like `simulated`.
 * @throws UsageError for an invalid adapter or option.
 * @example
 * test('the store is linearizable', () =>
 *   checkConformance('key-value', {
 *     start: (node, { peers }) => new RaftStore(node, peers),
 *     put: (store, key, value) => store.put(key, value),
 *     get: (store, key) => store.get(key),
 *   }))
 */
export function checkConformance<Server = string>(
  problem: 'key-value',
  adapter: KeyValueAdapter<Server>,
  options?: ConformanceOptions,
): Promise<SimulatedResult>
/**
 * Tests a library, as async code or as a program, against the promises of a problem: `'sync'` for
 * sync and CRDT libraries, `'replicated-log'` or `'consensus'`. Seeds vary the faults, the number of
 * replicas, the length of outages and the delay of async hooks. It reports like `simulated`.
 * @throws UsageError for an invalid adapter or option.
 * @example
 * test('replicas converge', () =>
 *   checkConformance('sync', {
 *     start: (node, { peers }) => new GossipSet(node, peers),
 *     submit: (set, item) => set.add(item),
 *     read: (set) => set.values(),
 *   }))
 */
export function checkConformance<Value = string>(
  problem: ProblemName,
  adapter: Adapter<Value>,
  options?: ConformanceOptions,
): Promise<SimulatedResult>
export function checkConformance(
  problem: ProblemName | 'key-value',
  adapter: unknown,
  options: ConformanceOptions = {},
): Promise<SimulatedResult> {
  is.ensure(
    (problem as string) !== 'atomic-commit',
    "checkConformance() has no suite for atomic commit, whose checks need the participants' votes and locks. Use atomicCommitSuite on handler nodes, or state your own checks in simulated().",
  )
  is.oneOf([...problemNames, 'key-value'])(problem, 'the problem of checkConformance()')
  if (problem === 'key-value')
    return checkKeyValue(checkKeyValueAdapter(adapter), checkOptions(options, 'checkConformance()'))
  const checked = checkAdapter(problem, adapter)
  const isSync = problem === 'sync'
  const {
    timeout = ms(300),
    deadline = 20 * timeout,
    servers = isSync ? [2, 3, 4] : [3, 4, 5],
    tolerates: declared,
    swarm,
    network,
    ...shared
  } = checkOptions(options, 'checkConformance()')
  is.ensure(
    !('permanent' in (declared ?? {})),
    'checkConformance() has no profile liveness. Remove tolerates.permanent.',
  )
  const tolerates = {
    ...declared,
    crashes: toleratesCrashes(declared),
    // Where the last writer wins by the wall clock, a slow clock loses removals by design.
    clockDrift: declared?.clockDrift ?? !isSync,
  }
  const profiles = listProfiles(tolerates, !isSync).reverse()
  // These suites run fewer seeds, and only this profile shows that a quorum is too large.
  if (!isSync) profiles.push('minority-down', 'minority-down')
  const turnProfiles = listGuidedProfiles(tolerates, true, problem === 'replicated-log')
    .filter(hasTurns)
    // It holds heartbeats back, so that other messages overtake them.
    .filter((profile) => !(hasOrderedLinks(network) && profile === 'comebacks'))
  const { faults = profiles, outage = [5, 1, 20], delay = [0, 0.05, 0.3] } = swarm ?? {}
  is.list(is.oneOf([...new Set([...profiles, ...turnProfiles])]))(
    faults,
    'swarm.faults of checkConformance()',
  )

  const getVariant = (parameters: Parameters): Variant => {
    const profile = parameters.faults as FaultProfile
    const { outageMax, faultUnit, stableAt } = scaleProfile(parameters, timeout)
    const hasLateMessages =
      tolerates.delays !== false && ['late', 'sequences', 'all'].includes(profile)
    return {
      problem,
      nodes: nameServers(Number(parameters.servers)),
      profile,
      delayMax: Number(parameters.delay) * timeout,
      faultUnit,
      stableAt,
      settledAt: stableAt + (hasLateMessages ? 2 * outageMax : 0),
      pollInterval: Math.ceil(stableAt / pollCount),
      // TCP and libraries back off exponentially, so a retry can be as far away as the first fault.
      deadline: stableAt + deadline,
      replyDeadline: deadline,
    }
  }
  const latencyMin = Math.round(timeout / 300)
  // Connections break within a second here and after many minutes in reality. Without probes, that
  // would strand every idle client of a library that has no heartbeat.
  const connectionTimeout = Math.max(seconds(1), 3 * timeout)
  const connections = {
    timeout: connectionTimeout,
    keepAlive: connectionTimeout,
    socketKeepAlive: true,
    ...network?.connections,
  }
  const hasRoughRuns = turnProfiles.length > 0 && swarm?.faults === undefined
  const rough: RoughSettings = {
    // A saved rough run must replay with any options, so the settings exist even without such runs.
    ...(hasRoughRuns ? { swarm: { faults: listRoughProfiles(turnProfiles) } } : { runsMax: 0 }),
    countNodes: (parameters) => Number(parameters.servers),
    faultParameters: [],
    isForRealCode: true,
  }
  const reportPass = (result: SimulatedResult) => {
    const gaps = listOpenRequests(result.tried, tolerates)
    if (!tolerates.crashes)
      gaps.push({ type: 'off', text: 'crashes', advice: 'set tolerates.crashes to true' })
    if (result.failingRuns.length === 0)
      console.log(formatPass(result.batch, { subject: `as '${problem}'`, gaps }))
    return result
  }
  return simulateVariants(
    {
      ...shared,
      swarm: { faults, servers, outage, delay },
      unboundedOutages: true,
      network: { latency: uniform(latencyMin, 5 * latencyMin), ...network, connections },
      operations: (random, parameters) =>
        drawOperations(random, getVariant(parameters), checked.remove !== undefined),
    },
    (sim) => runSuite(sim, checked, getVariant(sim.parameters), tolerates),
    (parameters) => {
      const variant = getVariant(parameters)
      const { nodes, profile, faultUnit, stableAt, settledAt, pollInterval } = variant
      const hasServer =
        checked.server !== undefined && profile !== 'minority-down' && !hasTurns(profile)
      const targets = hasServer ? [...nodes, 'server'] : nodes
      return {
        faults: createFaults(profile, {
          targets,
          timeout: faultUnit,
          stableAt,
          tolerates,
          survivesMinority: !isSync,
          isRealCode: true,
        }),
        ...(profile !== 'minority-down' && { healAt: stableAt }),
        // Twice what the body can take.
        until: 2 * (settledAt + 3 * variant.deadline + 4 * pollInterval),
      }
    },
    {
      ...(problem === 'replicated-log' && { rough }),
      ...(faults.includes('none') && !tolerates.hangingRequests && { closingSeed: noFaultsSeed }),
      fixParameters: (seed) => (seed === noFaultsSeed ? { faults: 'none' } : {}),
    },
  ).then(reportPass)
}

/**
 * Half of the requests come in bursts, so that they overlap in the library's async code. So do the
 * last ones, just before the faults end: no later request can repair their loss.
 */
function drawOperations(
  random: Random,
  { nodes, stableAt, pollInterval }: Variant,
  hasRemovals: boolean,
): Operation[] {
  const operations: Operation[] = []
  const burstPause = pollInterval >> 4
  const add = (after: Micros) => {
    const isRemoval = hasRemovals && random.int(1, 4) === 1
    const request = isRemoval
      ? { remove: random.int(0, 3) }
      : { submit: `item${operations.length + 1}` }
    operations.push({ after, at: random.pick(nodes), ...request })
    return after
  }
  for (let left = stableAt - nodes.length * burstPause - 1; left > 0;)
    left -= add(Math.min(left, random.int(1, random.pick([burstPause, 3 * pollInterval]))))
  for (const _ of nodes) add(random.int(1, burstPause))
  return operations
}

function noteUnreadFollowers(lastError: string): void {
  emitDiagnostic({
    code: 'not-explored',
    subject: 'followers',
    message: `the followers refuse reads (${lastError}), so only the leaders' logs were checked. To check all logs, let read return what each replica has applied.`,
  })
}

async function runSuite(
  sim: Sim,
  adapter: Adapter<unknown>,
  variant: Variant,
  tolerates: Tolerance,
): Promise<void> {
  const { problem, nodes, profile, settledAt, pollInterval, deadline, replyDeadline } = variant
  const replicas = new Replicas(sim, problem, adapter, nodes, variant.delayMax, tolerates)
  if (tolerates.crashes) sim.always(() => replicas.noteCrashes())
  const submitAll = async () => {
    for (const operation of sim.operations as Operation[]) {
      await sim.sleep(operation.after)
      if ('submit' in operation) replicas.submit(operation.at, operation.submit)
      else replicas.remove(operation.at, operation.remove)
    }
  }
  const poll = () => {
    for (const name of nodes) replicas.read(name)
    return sim.sleep(pollInterval)
  }
  submitAll()
  for (let time = 0; time < settledAt; time += pollInterval) await poll()

  const running = nodes.filter((name) => profile !== 'minority-down' || replicas.isUp(name))
  const createStall = (kind: RequestKind, details: string) => {
    const error = replicas.errors.get(kind)
    return createViolation(
      'clients make progress',
      error === undefined ? details : `${details} The last error was ${error}`,
    )
  }
  const checkReads = () => {
    const readable = replicas.listReadable(running)
    if (readable.length < running.length) noteUnreadFollowers(replicas.errors.get('read')!)
    const silent = readable.find((name) => !replicas.reads.has(name))
    if (silent === undefined)
      return replicas.model.checkEnd(
        new Map(readable.map((name) => [name, replicas.reads.get(name)!])),
      )
    return createStall(
      'read',
      `${silent} ${replicas.isUp(silent) ? 'answers no read.' : `has not finished starting. ${thenableAdvice}`}`,
    )
  }
  /** Polls until `check` finds nothing. */
  const waitFor = async (check: () => Error | null) => {
    for (const name of nodes) replicas.forgetReads(name)
    for (let time = pollInterval; ; time += pollInterval) {
      await poll()
      const violation = check()
      if (violation === null) return
      if (time < deadline) continue
      violation.message += `\nThat is after ${formatTime(time)} without faults. If the library needs longer, raise the option timeout or deadline.`
      throw violation
    }
  }
  // First without new items, which could trigger the repair of a lost one.
  if (problem === 'sync') await waitFor(checkReads)
  const accepting = new Set<string>()
  let count = 0
  await waitFor(() => {
    // Every replica of a collection must accept items, and some server of a log.
    const waiting = problem === 'sync' ? running.filter((name) => !accepting.has(name)) : running
    const isAccepted =
      problem === 'consensus' || (problem === 'sync' ? waiting.length === 0 : accepting.size > 0)
    const violation = isAccepted
      ? checkReads()
      : createStall('submit', `No submit is acknowledged on ${waiting.join(', ')}.`)
    if (violation !== null)
      for (const name of waiting)
        replicas
          .submit(name, `final${++count}`)
          .then((isAcknowledged) => isAcknowledged && accepting.add(name))
    return violation
  })
  await replicas.checkReadErrors(running, poll)
  let hasRemoved = false
  // Otherwise a `remove` that always throws would pass.
  if (adapter.remove !== undefined)
    await waitFor(() => {
      if (hasRemoved) return checkReads()
      replicas.remove(running[count++ % running.length]!, 0).then((isAcknowledged) => {
        hasRemoved ||= isAcknowledged
      })
      return createStall('remove', 'No remove is acknowledged.')
    })
  const { openRequests } = replicas
  const deadlines = { effect: replyDeadline, recovery: deadline }
  const pause = () => sim.sleep(pollInterval)
  await openRequests.requireSettled(running, deadlines, pause, createHangViolation)
  getSuiteNotes(findCurrentNode()!.run).tried = [openRequests.createCountLabel(running)]
}
