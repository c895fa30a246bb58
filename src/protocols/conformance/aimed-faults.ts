/**
 * Faults that are timed by what the nodes send. They fit any protocol: a node that sends a type of
 * message that it has not sent lately has probably changed its role (it votes, takes over or
 * recovers), and that is when a fault is most likely to expose a bug.
 */

import { delayMessages } from '../../simulator/faults/delay.ts'
import {
  crash,
  type Fault,
  partition,
  partitionOneWay,
  pause,
} from '../../simulator/faults/fault.ts'
import { drawLogUniform } from '../../simulator/faults/generator.ts'
import {
  type FaultTrigger,
  faultTrigger,
  type TriggerContext,
} from '../../simulator/faults/trigger.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { difference, without } from '../problems/node-lists.ts'

export type AimedFaultKind = 'crash' | 'partition' | 'pause' | 'delay'

interface AimSettings {
  readonly kinds: readonly AimedFaultKind[]
  /** The nodes under test. */
  readonly targets: readonly NodeId[]
  /** Those among them that may crash. */
  readonly crashTargets: readonly NodeId[]
  /** The protocol's longest timeout in µs. */
  readonly timeout: Micros
}

/** Each run draws one of these values n, and injects a fault at one in n unusual events. */
const unusualOdds = [2, 4, 6, 10]
/** One in this many routine events gets a fault. More would prevent elections and commits. */
const routineOdds = 400

/** Injects the given kinds of fault at nodes that have just sent a message or output something. */
export function createAimedFaults(settings: AimSettings): FaultTrigger[] {
  const { kinds, targets, timeout } = settings
  /** @param key Events with the same key are routine if they follow each other closely. */
  const aim = (key: string, event: AimedEvent, { random, memory, now }: TriggerContext) => {
    // Each run uses its own subset of the kinds, since one kind can mask what another exposes.
    memory.kinds ??= [random.pick(kinds), random.pick(kinds), random.pick(kinds)]
    memory.odds ??= random.pick(unusualOdds)
    const isUnusual = !(now - Number(memory[key]) < timeout)
    memory[key] = now
    if (random.int(1, isUnusual ? Number(memory.odds) : routineOdds) > 1) return null
    return drawFaults(random.pick(memory.kinds as AimedFaultKind[]), event, random, settings)
  }
  return [
    faultTrigger('faults aimed at a node that has just sent a message', {
      onSend: ({ from, to, message: { type } }, context) =>
        targets.includes(from) && aim(`${from} ${type}`, { from, to, type }, context),
    }),
    faultTrigger('faults aimed at the first node to report progress', {
      onOutput: ({ node, value: { type } }, context) =>
        targets.includes(node) && aim(`output ${type}`, { from: node }, context),
    }),
  ]
}

/** Each run draws one of these: the most timeouts between two takeovers. */
const takeoverIntervals = [2, 3, 6]

/**
 * Keeps crashing, freezing or cutting off the node that has sent most since the last such fault,
 * which is usually the leader. Random faults cause few takeovers in a run, and each is a chance for
 * an old message to be taken for a new one.
 */
export function createTakeovers(settings: AimSettings): FaultTrigger[] {
  const { targets, timeout } = settings
  const kinds = settings.kinds.filter((kind) => kind !== 'delay')
  if (kinds.length === 0) return []
  const trigger = faultTrigger('faults aimed at the busiest node', {
    onSend({ from, at }, { random, memory }) {
      if (!targets.includes(from)) return null
      memory.interval ??= random.pick(takeoverIntervals) * timeout
      memory.dueAt ??= at + random.int(timeout, Number(memory.interval))
      const sends = (memory.sends ??= {}) as Record<NodeId, number>
      const count = (sends[from] = (sends[from] ?? 0) + 1)
      if (at < Number(memory.dueAt) || Object.values(sends).some((other) => other > count))
        return null
      memory.dueAt = undefined
      memory.sends = undefined
      return drawFaults(random.pick(kinds), { from }, random, settings)
    },
  })
  return [trigger]
}

/** A sent message or, with only `from`, an output. */
interface AimedEvent {
  readonly from: NodeId
  readonly to?: NodeId
  readonly type?: string
}

function drawFaults(
  kind: AimedFaultKind,
  { from, to, type }: AimedEvent,
  random: Random,
  { kinds, targets, crashTargets, timeout }: AimSettings,
): Fault[] {
  const listOthers = (node: NodeId) => without(targets, node)
  const others = listOthers(from)
  const peer = others.find((id) => id === to)
  const oneIn = (count: number) => random.int(1, count) === 1
  const lasts = random.int(timeout, 3 * timeout)
  // Drops only the node's outgoing messages, so it may win an election or commit unnoticed.
  const mute = (node: NodeId) => partitionOneWay([node], listOthers(node), { lasts })
  switch (kind) {
    case 'crash': {
      // After a quick restart, the node still receives replies to messages that it has forgotten.
      const downtime = oneIn(3) ? lasts : drawLogUniform(random, 1, Math.ceil(timeout / 50))
      const victims = (oneIn(8) ? targets : [from]).filter((id) => crashTargets.includes(id))
      // Muting the recipient keeps its reply from restoring the crashed node's lost state.
      const isMuted = peer !== undefined && kinds.includes('partition') && oneIn(2)
      return [
        ...victims.map((id) => crash(id, { lasts: downtime })),
        ...(isMuted ? [mute(peer)] : []),
      ]
    }
    case 'partition': {
      if (oneIn(2)) return [mute(peer ?? from)]
      // Clients stay connected to both sides. With the recipient on its side, only part of
      // a broadcast from the sender arrives.
      const side = others.length > 1 && peer !== undefined && oneIn(2) ? [from, peer] : [from]
      const rest = difference(targets, side)
      return [
        oneIn(6) ? partitionOneWay(rest, side, { lasts }) : partition([side, rest], { lasts }),
      ]
    }
    case 'pause':
      // Nodes that resume together find their timers expired together, and so compete.
      return (oneIn(2) ? others : [from]).map((id) => pause(id, { lasts }))
    case 'delay': {
      const by = drawLogUniform(random, Math.ceil(timeout / 30), 5 * timeout)
      // Holds back either the replies to this message, or the sender's next ones of its type.
      const selection = oneIn(2) ? { to: [from] } : { from: [from], ...(type && { type }) }
      return [delayMessages({ ...selection, by, lasts: Math.ceil(timeout / 10) })]
    }
    default:
      return kind satisfies never
  }
}

/**
 * Crashes `count` nodes for good, at a random message before the time `before` in µs. The latest
 * sender, which is often the leader, is among them in half of the runs.
 */
export function crashMinority(
  targets: readonly NodeId[],
  count: number,
  before: Micros,
): FaultTrigger {
  return faultTrigger('a minority crashes for good', {
    times: 1,
    onSend({ from, at }, { random, memory }) {
      if (memory.at === undefined) {
        const isAtStart = random.int(1, 3) === 1
        memory.at = isAtStart ? 0 : drawLogUniform(random, 1, before >> 1)
        memory.sendsLeft = isAtStart ? 0 : random.int(0, 4 * targets.length)
      }
      if (at < Number(memory.at) || at >= before) return null
      memory.sendsLeft = Number(memory.sendsLeft) - 1
      if (Number(memory.sendsLeft) >= 0) return null
      const victims = new Set(targets.includes(from) && random.int(0, 1) === 0 ? [from] : [])
      while (victims.size < count) victims.add(random.pick(targets))
      return [...victims].slice(0, count).map((id) => crash(id))
    },
  })
}
