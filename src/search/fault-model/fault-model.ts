// Keeps a shrunk plan (a run's faults, operations and delays) within what its scenario allows.
// Otherwise the counterexample could rely on a fault or a latency that the scenario excludes, and
// still fail once the real bug is fixed.
// Anything may be removed. A value may change only within its declared range or, if it is already
// outside (as in a hand-written plan), towards that range.

import { getOrCreate, mapValues } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import {
  countBudgetConflicts,
  filterByGeneratorBudgets,
  isTemporaryOutage,
} from '../../simulator/faults/admission.ts'
import { getActionDuration, isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { CallAction, Fault, TimedFault } from '../../simulator/faults/fault.ts'
import { FaultOrigins } from '../../simulator/faults/fault-origins.ts'
import type { Span } from '../../simulator/faults/generator.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { getFaultContext, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type {
  Pin,
  PinnedNetwork,
  SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { LinkTable } from './link-table.ts'

/**
 * Returns the pause before a pre-generated client operation (its `after` field) in µs, if it has
 * one.
 */
export function getThinkTime(operation: unknown): Micros | undefined {
  const after = (operation as { after?: unknown } | null)?.after
  return typeof after === 'number' ? after : undefined
}

/**
 * Returns the shortest pause in µs that a client's workload is known to allow. Workloads do not
 * declare a range, so this generates one and watches its draws: a pause drawn with
 * `random.int(min, max)` allows `min`, and any other pause allows only itself.
 */
function findThinkTimeMin(scenario: Scenario, client: string): Micros {
  const random = new RangeRecorder('think times')
  const bounds = sampleOperations(scenario, client, random)
    .flatMap((operation) => getThinkTime(operation) ?? [])
    .map((pause) => random.minByResult.get(pause) ?? pause)
  return bounds.length === 0 ? 0 : bounds.reduce((a, b) => Math.min(a, b))
}

/** Returns the time in µs at which an operation starts (its `at` field), if it has one. */
export function getStartTime(operation: unknown): Micros | undefined {
  const { at } = Object(operation)
  return typeof at === 'number' ? at : undefined
}

/** Returns the earliest start time that a client's workload draws; infinity if it draws none. */
export function findStartTimeMin(scenario: Scenario, client: string): Micros {
  const random = new RangeRecorder('start times')
  return sampleOperations(scenario, client, random)
    .flatMap((operation) => getStartTime(operation) ?? [])
    .reduce((min, at) => Math.min(min, random.minByResult.get(at) ?? Infinity), Infinity)
}

/** Returns a plan with another seed, and the workload that the clients draw from it. */
export function redrawWorkload(scenario: Scenario, plan: Plan, seed: string): Plan {
  const draw = (client: string) =>
    scenario.drawOperations?.(seed, client) ??
    sampleOperations(scenario, client, new Random(`${seed}/operations/${client}`))
  return { ...plan, seed, operations: mapValues(plan.operations, (_, client) => draw(client)) }
}

function sampleOperations(
  { nodes, until }: Scenario,
  client: string,
  random: Random,
): readonly unknown[] {
  const spec = nodes[client]
  const initialNodes = Object.keys(nodes).filter((id) => !nodes[id]!.isLater)
  const context = { self: client, nodes: initialNodes, until }
  return spec?.definition.operations?.(spec.options, random, context) ?? []
}

class RangeRecorder extends Random {
  /** The lower bound of the range from which each integer was drawn; the highest, if several. */
  readonly minByResult = new Map<number, number>()

  override int(min: number, max: number): number {
    const result = super.int(min, max)
    this.minByResult.set(result, Math.max(min, this.minByResult.get(result) ?? min))
    return result
  }
}

/** An outage that no generator could have drawn outweighs all conflicts that a seed may have. */
const impossibleFaultWeight = 1_000_000

/** Decides which simplifications of a plan its scenario could have produced. */
export class ScenarioLimits {
  private readonly scenario: Scenario
  /** Each client's shortest pause before an operation, in µs. Filled on demand. */
  private readonly thinkTimeMins = new Map<string, Micros>()
  private readonly startTimeMins = new Map<string, Micros>()
  readonly origins: FaultOrigins
  readonly links: LinkTable

  constructor(scenario: Scenario) {
    this.scenario = scenario
    const generators = scenario.faults.filter((source) => 'generate' in source)
    this.origins = new FaultOrigins(generators, getFaultContext(scenario))
    this.links = new LinkTable(scenario, 'likely')
  }

  /** Whether the scenario prescribes this fault with this time, so that neither may change. */
  isScripted({ at, fault }: TimedFault): boolean {
    if (fault.type === 'delay' && fault.where !== undefined) return true
    return this.scenario.faults.some(
      (source) => 'at' in source && source.at === at && equal(source.fault, fault),
    )
  }

  /** Whether one of the scenario's generators could have drawn this fault. */
  isGenerated(timed: TimedFault): boolean {
    const drawn = this.origins.restoreOutage(timed.fault)
    return !this.isScripted(timed) && this.origins.listGenerators(drawn).length > 0
  }

  /** Whether the fault at `index` of a schedule may be replaced by `variant`. */
  allowsFault(schedule: readonly TimedFault[], index: number, variant: TimedFault): boolean {
    const current = schedule[index]!
    // Reducing an outage to one of its nodes removes the faults of the others.
    if (variant.fault.type !== current.fault.type) return true
    if (this.isScripted(current)) return false
    return (
      this.allowsTimes(current.fault, variant.fault) &&
      this.countOverBudget(schedule.with(index, variant)) <= this.countOverBudget(schedule)
    )
  }

  /** Whether a pin (a message's fixed arrival times) may be replaced by `variant`. */
  allowsPin(current: Pin, variant: Pin): boolean {
    const { latencyMin, latencyMax } = this.links.get(current)
    const range: Span = [latencyMin, latencyMax]
    return (
      variant.arrivals.length < current.arrivals.length ||
      variant.arrivals.every((delay, copy) => isNoFurtherOut(delay, current.arrivals[copy]!, range))
    )
  }

  /** Whether a client's workload could pause as briefly before an operation as `variant` does. */
  allowsOperation(client: string, variant: unknown): boolean {
    const min = getOrCreate(this.thinkTimeMins, client, () =>
      findThinkTimeMin(this.scenario, client),
    )
    return (getThinkTime(variant) ?? min) >= min
  }

  /** See {@link findStartTimeMin}. */
  getStartTimeMin(client: string): Micros {
    return getOrCreate(this.startTimeMins, client, () => findStartTimeMin(this.scenario, client))
  }

  /** Returns a network without randomness, which keeps the scenario's special links. */
  createNetwork(latency: Micros, pins: readonly Pin[] = []): PinnedNetwork {
    return { latency, pins, ...(this.links.hasSpecialLinks && { keepsLinks: true }) }
  }

  /**
   * Returns constant latencies to try in µs: round values within the range that the run used. A
   * slower network could violate properties that hold in the scenario.
   */
  listFixedLatencies(sent: readonly SentMessage[]): readonly Micros[] {
    const delays = listDelays(sent)
    const [min = 0, max = ms(1)] = [delays[0], delays.at(-1)]
    const round = [ms(1), ms(5), ms(10), ms(20), ms(50)].filter(
      (latency) => latency >= roundDownToMs(min) && latency <= max,
    )
    const median = delays[delays.length >> 1]!
    const candidates = round.length > 0 ? round : [roundDownToMs(median) || median]
    return [...new Set(candidates.map((latency) => this.clampLatency(latency)))]
  }

  /** Returns the median delay in µs, in whole milliseconds if the scenario allows that. */
  computeMedianLatency(sent: readonly SentMessage[]): Micros {
    const delays = listDelays(sent)
    const median = delays[delays.length >> 1] ?? 0
    return this.clampLatency(Math.max(1, Math.round(median / ms(1))) * ms(1))
  }

  /**
   * Measures how far a schedule exceeds the generators' limits on nodes that are down at once. A
   * change must not raise it. A seed's own faults may conflict with listed ones, or with those of
   * another generator for the same nodes, so it need not start at 0.
   */
  countOverBudget(schedule: readonly TimedFault[]): number {
    const conflicts = countBudgetConflicts(this.origins, schedule)
    if (conflicts === 0) return 0
    const outages = schedule.filter(
      (timed) => isTemporaryOutage(timed.fault) && this.isGenerated(timed),
    )
    const impossible = outages.length - filterByGeneratorBudgets(this.origins, outages).length
    return conflicts + impossible * impossibleFaultWeight
  }

  /** Returns the nearest latency that the scenario's links can have. */
  clampLatency(latency: Micros): Micros {
    const [min, max] = this.links.defaultLatencyRange
    return Math.min(max, Math.max(min, latency))
  }

  private allowsAction(current: CallAction, variant: CallAction): boolean {
    const sources = this.scenario.faults.filter(isServiceFaults)
    if (sources.length > 0)
      return sources.some(({ service }) =>
        isNoFurtherOut(getActionDuration(variant), getActionDuration(current), service.lastFor),
      )
    return !isFaultAction(current) || !isFaultAction(variant) || this.allowsTimes(current, variant)
  }

  /** Checks a fault's duration (`lasts`) and added delay (`by`) against its possible generators. */
  private allowsTimes(current: Fault, variant: Fault): boolean {
    if (current.type === 'call' && variant.type === 'call')
      return this.allowsAction(current.action, variant.action)
    const drawn = this.origins.restoreOutage(current)
    const sources = this.origins.listGenerators(drawn)
    if (sources.length === 0) return true
    const getTime = (fault: object, field: string) =>
      (fault as Record<string, Micros | undefined>)[field] ?? Infinity
    return sources.some((generator) => {
      const ranges = generator.ranges?.(drawn, this.origins.context) ?? {}
      return (['lasts', 'by'] as const).every((field) => {
        const time = getTime(current, field)
        return isNoFurtherOut(getTime(variant, field), time, ranges[field] ?? [time, time])
      })
    })
  }
}

/** Whether `value` is within the range, or between the range and `current`. */
export function isNoFurtherOut(value: Micros, current: Micros, [min, max]: Span): boolean {
  return value >= Math.min(min, current) && value <= Math.max(max, current)
}

/** Returns the delays of the messages between different nodes in µs, ascending. */
export function listDelays(sent: readonly SentMessage[]): Micros[] {
  return sent
    .flatMap(({ from, to, arrivals }) => (from === to ? [] : arrivals))
    .sort((a, b) => a - b)
}

function roundDownToMs(time: Micros): Micros {
  return Math.floor(time / ms(1)) * ms(1)
}
