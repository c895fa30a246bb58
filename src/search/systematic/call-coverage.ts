import { fromKeys, sortBy } from '../../simulator/data/collections.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { ServiceFaultKind } from '../../simulator/faults/service-faults.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { isDenseSeed } from '../../simulator/simulation/scenario/dense-runs.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { parseRunName } from '../runs/run-name.ts'

/** What the systematic runs of a test covered. Only faults that took effect are counted. */
export interface CallCoverage {
  /** The number of runs, including the one without faults. */
  readonly runs: number
  /** The distinct calls that survived a fault, such as `api → db: insert into orders`. */
  readonly calls: readonly string[]
  /** The passing runs with one fault. */
  readonly singleFaults: number
  /** The passing runs with two faults. */
  readonly pairs: number
  /** What the budget left out. `calls` are those that got no fault at all. */
  readonly skipped: Pick<CallCoverage, 'calls' | 'singleFaults' | 'pairs'>
  /**
   * The single faults that the scenario allows at the calls of the run without faults: the sum of
   * `singleFaults`, `acceptedFaults`, `inconclusiveFaults`, `skipped.singleFaults` and
   * `omittedFaults`. Absent if none. A shard counts only its share of them.
   */
  readonly possibleFaults?: number
  /** The single faults for which `sim.knownFailure` accepted a failure. Absent if none. */
  readonly acceptedFaults?: number
  /** The single faults that took no effect, or whose run did not pass. Absent if none. */
  readonly inconclusiveFaults?: number
  /** The single faults at repeated calls that no budget would try. Absent if none. */
  readonly omittedFaults?: number
  /** How many repetitions of calls, such as polls, no budget would fail. Absent if none. */
  readonly omittedRepeats?: number
  /** The calls that only faults revealed, and that no budget would fail. Absent if none. */
  readonly omittedCalls?: readonly string[]
  /** The kinds that apply to some call, but are off without the option `include`. Absent if none. */
  readonly unusedKinds?: readonly ServiceFaultKind[]
  /** The passing runs with long generated lists and many random faults. Absent if none. */
  readonly denseRuns?: number
  /** The passing runs that reversed, delayed or dropped calls of earlier runs. Absent if none. */
  readonly raceRuns?: number
  /** Whether the race runs ended before they had tried every change. Absent if not. */
  readonly hasUntriedChanges?: true
}

export type FaultCounts = CallCoverage['skipped']

const optionalCounts = [
  'possibleFaults',
  'acceptedFaults',
  'inconclusiveFaults',
  'omittedFaults',
  'omittedRepeats',
  'denseRuns',
  'raceRuns',
] as const

type OptionalCounts = Pick<CallCoverage, (typeof optionalCounts)[number]>

export function omitZeros(counts: OptionalCounts): OptionalCounts {
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0))
}

/** Whether some single fault took effect in a run that passed. */
export function hasEffectiveFault(coverage: CallCoverage | null | undefined): boolean {
  return Boolean(coverage?.singleFaults || coverage?.acceptedFaults)
}

function unite<Item>(a: readonly Item[] = [], b: readonly Item[] = []): Item[] {
  return [...new Set([...a, ...b])]
}

export function addFaultCounts(a: FaultCounts, b: FaultCounts): FaultCounts {
  return {
    calls: unite(a.calls, b.calls),
    singleFaults: a.singleFaults + b.singleFaults,
    pairs: a.pairs + b.pairs,
  }
}

/** Adds up the coverage of two workloads. */
export function addCallCoverage(a: CallCoverage, b: CallCoverage): CallCoverage {
  const survived = addFaultCounts(a, b)
  const skipped = addFaultCounts(a.skipped, b.skipped)
  const unusedKinds = unite(a.unusedKinds, b.unusedKinds)
  const omittedCalls = unite(a.omittedCalls, b.omittedCalls).filter(
    (call) => !survived.calls.includes(call) && !skipped.calls.includes(call),
  )
  return {
    runs: a.runs + b.runs,
    ...survived,
    skipped: { ...skipped, calls: skipped.calls.filter((call) => !survived.calls.includes(call)) },
    ...omitZeros(fromKeys(optionalCounts, (key) => (a[key] ?? 0) + (b[key] ?? 0))),
    ...(omittedCalls.length > 0 && { omittedCalls }),
    ...((a.hasUntriedChanges || b.hasUntriedChanges) && { hasUntriedChanges: true }),
    ...(unusedKinds.length > 0 && { unusedKinds }),
  }
}

/** Adds up the shards of one workload. Their common run without faults counts once. */
export function mergeShardCoverage(shards: readonly CallCoverage[]): CallCoverage {
  const sum = shards.reduce((total, { omittedRepeats: _, runs, ...shard }) =>
    addCallCoverage(total, { ...shard, runs: runs - 1 }),
  )
  // The calls were dealt out in turn.
  const dealt = sortBy(
    shards.flatMap(({ calls }) => [...calls.entries()]),
    ([turn]) => turn,
  )
  return { ...sum, calls: unite(dealt.map(([, call]) => call)) }
}

const endlessSilenceNote =
  "The silence of this run never ends, because it is 'half-open' or hits a heartbeat, which must detect a dead connection. Any ping counts as one, unless you pass serviceFaults({ heartbeats: [] })."

function isEndlessSilence(fault: Fault): boolean {
  if (fault.type !== 'call' || fault.action.type !== 'disconnect') return false
  return fault.action.how === 'silence' && fault.action.lasts === undefined
}

/** Returns the advice for a systematic run whose connection stays silent. */
export function describeEndlessSilence({ seed, faults }: Plan): string[] {
  const isSilent = faults.some(({ fault }) => isEndlessSilence(fault))
  return isSilent && parseRunName(seed)?.kind === 'systematic' ? [endlessSilenceNote] : []
}

/** Says which systematic, dense or race run fails. */
export function describeSystematicFailure({ seed, faults, conditions }: Plan): string {
  if (isDenseSeed(seed))
    return `A dense run, with a long list of operations and many faults, fails. Its seed is '${seed}'.`
  const count = faults.filter(({ fault }) => fault.type === 'call').length
  const otherCount = faults.length + conditions.length - count
  const others =
    otherCount === 0
      ? ''
      : ` Its plan also has ${pluralize(otherCount, 'scripted or random fault')}.`
  if (parseRunName(seed)?.kind === 'race')
    return `A race run ${count === 0 ? 'without faults at calls' : `with ${pluralize(count, 'fault')}`} fails.${others}`
  return count === 0
    ? `The first systematic run fails, before any fault is placed at a call.${others}`
    : `A systematic run with ${pluralize(count, 'fault')} fails.${others}`
}
