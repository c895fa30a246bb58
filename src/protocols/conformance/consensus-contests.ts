// The variant of the consensus suite that contested runs use. Agreement fails only if rounds overlap,
// and if some server then decides without learning of the first decision. Fast links prevent the one,
// and the first decision's broadcast the other. So here the links between servers are slow and
// uneven, servers restart without delay, and the first server to decide is no longer heard.
//
// Nothing here knows a protocol's messages. A run ends while its faults last, so it is only the
// beginning of an execution, and shows nothing about progress.

import { at, crash, degrade, partitionOneWay } from '../../simulator/faults/fault.ts'
import type { FaultGenerator } from '../../simulator/faults/generator.ts'
import { type FaultTrigger, faultTrigger } from '../../simulator/faults/trigger.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { logNormal } from '../../simulator/network/latency.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type {
  ContestedSettings,
  EndCondition,
  FaultSource,
} from '../../simulator/simulation/scenario/scenario.ts'
import { difference, without } from '../problems/node-lists.ts'
import { countMinority, listCrashTargets, type Tolerance } from './fault-profiles.ts'
import { replacePowerLoss } from './fault-sources.ts'
import type { ContestedRuns, Setup, Variant } from './suite.ts'

interface FaultSettings {
  readonly servers: readonly NodeId[]
  readonly clients: readonly NodeId[]
  /** The protocol's longest timeout in µs. */
  readonly timeout: Micros
  readonly tolerates: Tolerance
}

/** A contest may never end, and its traffic may grow meanwhile. That is no failure of safety. */
const eventsMax = 20_000

/** @param build Builds the clients, and servers that output `decided` for one value. */
export function createConsensusContests(build: (variant: Variant) => Setup): ContestedRuns {
  return {
    createSettings,
    build(variant, tolerates) {
      const { servers, timeout, stableAt } = variant
      const setup = build(variant)
      const clients = difference(Object.keys(setup.nodes), servers)
      return {
        ...setup,
        faults: createContestedFaults({ servers, clients, timeout, tolerates }),
        until: stableAt,
        events: eventsMax,
        endCondition: createContestEnd(servers),
      }
    },
  }
}

/** Returns `undefined` for a protocol that tolerates neither slow links nor a hidden decision. */
function createSettings(
  { delays = true, partitions = true }: Tolerance,
  sizes: readonly number[],
): ContestedSettings | undefined {
  if (!delays && !partitions) return undefined
  // Most mistakes show soonest in the smallest cluster, but a miscounted quorum needs a large one.
  const servers = [...sizes, Math.min(...sizes), Math.max(...sizes)]
  // Two servers have no majority without the hidden one.
  const canHide = partitions && Math.max(...sizes) > 2
  return { replacesRuns: delays && canHide, swarm: { servers } }
}

/** Creates those faults of a contested run that the protocol tolerates. */
function createContestedFaults(settings: FaultSettings): FaultSource[] {
  const { servers, tolerates } = settings
  const { loss = true, duplicates = true, delays = true } = tolerates
  const { crashes = true, partitions = true, powerLoss = true } = tolerates
  const hasPeers = servers.length > 1
  const sources = [
    ...(hasPeers && (loss || duplicates || delays) ? [createSlowLinks(settings)] : []),
    ...(crashes ? [createQuickRestarts(listCrashTargets(servers, tolerates), servers)] : []),
    ...(hasPeers && partitions ? [hideFirstDecision(settings)] : []),
  ]
  return powerLoss ? sources : sources.map(replacePowerLoss)
}

/** Ends a run once a server that is still heard has decided, as it will then tell the others. */
function createContestEnd(servers: readonly NodeId[]): EndCondition {
  return () => {
    const deciders = new Set<NodeId>()
    return ({ node, value }) =>
      value.type === 'decided' && deciders.add(node).size > countHidden(servers)
  }
}

function countHidden(servers: readonly NodeId[]): number {
  return Math.max(1, countMinority(servers))
}

/** Each run divides the timeout by one of these, for the median latency. */
const latencyDivisors = [5, 15, 50]
/** With this spread, 21%, 9% or 3% of the messages take longer than the timeout. */
const latencySigma = 2
/** Each run draws one of these pairs of percentages. */
const noiseLevels = [
  { lost: 0, copied: 30 },
  { lost: 10, copied: 10 },
  { lost: 10, copied: 30 },
  { lost: 25, copied: 25 },
] as const

function createSlowLinks({ servers, timeout, tolerates }: FaultSettings): FaultGenerator {
  const { loss = true, duplicates = true, delays = true } = tolerates
  return {
    name: 'contestedLinks',
    kinds: ['degrade'],
    generate(random) {
      const median = Math.ceil(timeout / random.pick(latencyDivisors))
      const { lost, copied } = random.pick(noiseLevels)
      const change = {
        ...(loss && { loss: percent(lost) }),
        ...(duplicates && { duplication: percent(copied) }),
        // Unlike a delay fault, latency keeps the order of a FIFO link.
        ...(delays && { latency: logNormal({ median, sigma: latencySigma }) }),
      }
      return [at(0, degrade(change, { from: servers, to: servers }))]
    },
  }
}

/**
 * Each run draws one of these: a server restarts after one in `odds` of the steps in which it sends
 * at least so many messages to its peers. A step with several usually begins a phase of a round.
 */
const restartRules = [
  null,
  { sends: 1, odds: 6 },
  { sends: 2, odds: 4 },
  { sends: 2, odds: 4 },
] as const

/** Otherwise, servers that send when they boot could keep restarting each other. */
const restartsMax = 30

/** After such a restart, a server still receives the replies to messages that it has forgotten. */
function createQuickRestarts(targets: readonly NodeId[], servers: readonly NodeId[]): FaultTrigger {
  return faultTrigger('a server restarts right after it has sent a message', {
    times: restartsMax,
    onSend({ from, to, at: time }, { random, memory }) {
      if (!targets.includes(from) || to === from || !servers.includes(to)) return null
      memory.rule ??= random.int(0, restartRules.length - 1)
      const rule = restartRules[Number(memory.rule)]
      if (!rule) return null
      const isSameStep = memory.from === from && memory.time === time
      memory.from = from
      memory.time = time
      memory.sends = isSameStep ? Number(memory.sends) + 1 : 1
      return memory.sends === rule.sends && random.chance(1, rule.odds) && crash(from, { lasts: 1 })
    },
  })
}

/**
 * Hides as many servers as the others can do without, so that their quorums share as few servers as
 * possible with the one that has decided. The cut also drops the messages of the deciding step.
 */
function hideFirstDecision({ servers, clients }: FaultSettings): FaultTrigger {
  return faultTrigger('the first server to decide is no longer heard', {
    times: 1,
    onOutput({ node, value }, { random }) {
      if (value.type !== 'decided') return null
      const hidden = [node, ...random.sample(without(servers, node), countHidden(servers) - 1)]
      // Clients that get no response take their proposals to the other servers.
      return partitionOneWay(hidden, [...difference(servers, hidden), ...clients])
    },
  })
}
