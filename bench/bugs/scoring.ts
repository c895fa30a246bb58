import { parentPort, workerData } from 'node:worker_threads'
import { formatScript } from '../../src/failures/plans/script.ts'
import { findOtherFailures } from '../../src/failures/shrink/other-failures.ts'
import { shrink } from '../../src/failures/shrink/shrink.ts'
import type { ShrinkOptions, Shrunk } from '../../src/failures/shrink/shrink-session.ts'
import type { StrategyName } from '../../src/search/guided/strategy-names.ts'
import type { Plan } from '../../src/simulator/simulation/scenario/plan.ts'
import { type SearchResult, searchForViolation } from './hunt.ts'
import { median, type Row, type ShrunkPlan } from './row.ts'
import { listTargets, type Target } from './targets.ts'

/** The worker thread's job. */
export interface Work {
  readonly words: readonly string[]
  readonly strategies: readonly StrategyName[]
  readonly repeats: number
  /** Maximum seeds per repeat. */
  readonly seeds: number
  /** Time limit for shrinking one failing plan, in ms; 0 disables shrinking. */
  readonly shrinkFor: number
  /** One Int32, set to non-zero to stop the worker. */
  readonly stop: SharedArrayBuffer
}

/** A message from the worker: progress or a result. */
export type WorkerMessage =
  { readonly doing: string } | { readonly row: Row } | { readonly shrunk: ShrunkPlan }

/** A failing plan and the number of seeds that it took to find. */
interface Failure {
  readonly strategy: StrategyName
  readonly plan: Plan
  readonly property: string
  readonly seeds: number
}

/** Spacing of the repeats' first seeds, so that their ranges do not overlap. */
const seedStride = 1_000_000

const work = workerData as Work
const flag = new Int32Array(work.stop)
const isStopped = () => Atomics.load(flag, 0) !== 0
const post = (message: WorkerMessage) => parentPort!.postMessage(message)

for (const target of await listTargets(work.words)) {
  let earliest: Failure | null = null
  for (const strategy of work.strategies) {
    if (isStopped()) break
    const failure = score(target, strategy)
    if (failure !== null && (earliest === null || failure.seeds < earliest.seeds))
      earliest = failure
  }
  if (earliest !== null && work.shrinkFor > 0 && !isStopped())
    post({ shrunk: shrinkFailure(target, earliest) })
}

function score(target: Target, strategy: StrategyName): Failure | null {
  const { bug, world, scenario } = target
  const searches: SearchResult[] = []
  const times: number[] = []
  for (let repeat = 0; repeat < work.repeats && !isStopped(); repeat++) {
    post({
      doing: `${bug.protocol} ${bug.name}, ${world}, ${strategy}, repeat ${repeat + 1}/${work.repeats}`,
    })
    const first = 1 + repeat * seedStride
    const startedAt = cpuTime()
    searches.push(
      searchForViolation(scenario, strategy, { first, seeds: work.seeds, stop: isStopped }),
    )
    times.push(cpuTime() - startedAt)
    // Once most repeats have found nothing, the rest cannot change the median.
    if (2 * searches.filter(({ found }) => found === null).length > work.repeats) break
  }
  if (isStopped()) return null
  const medianUntilFound = (count: (result: SearchResult) => number) =>
    median(searches.map((search) => (search.found ? count(search) : Number.POSITIVE_INFINITY)))
  const successes = searches.filter(({ found }) => found !== null)
  const row: Row = {
    protocol: bug.protocol,
    id: bug.id,
    bug: bug.name,
    world,
    strategy,
    repeats: searches.length,
    found: successes.length,
    seeds: medianUntilFound(({ seeds }) => seeds),
    events: medianUntilFound(({ events }) => events),
    time: median(times)!,
    property: successes[0]?.found?.violation.property ?? null,
  }
  post({ row })
  const best = successes.reduce<SearchResult | null>(
    (a, b) => (a === null || b.seeds < a.seeds ? b : a),
    null,
  )
  if (best?.found == null) return null
  const { plan, violation } = best.found
  return { strategy, plan, property: violation.property, seeds: best.seeds }
}

/** CPU time of this process in ms, which other processes do not affect. */
function cpuTime(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

function shrinkFailure(
  { bug, world, scenario }: Target,
  { strategy, plan, property }: Failure,
): ShrunkPlan {
  const shrinkWith = (others?: ShrinkOptions['others']) => {
    const startedAt = cpuTime()
    const stop = () => isStopped() || cpuTime() - startedAt > work.shrinkFor
    const result = shrink(scenario, plan, property, {
      stop,
      progress: (size, trials) =>
        post({
          doing: `${bug.protocol} ${bug.name}, ${world}: shrinking, ${size.faults} faults, ${size.operations} operations, ${size.pins} messages left after ${trials} trials`,
        }),
      ...(others && { others }),
    })
    return { ...result, time: cpuTime() - startedAt }
  }
  const alone = shrinkWith()
  const best = shrinkWith((stop) => findOtherFailures(scenario, plan, property, { stop }))
  const { after, minimal, time } = best
  return {
    protocol: bug.protocol,
    id: bug.id,
    bug: bug.name,
    world,
    strategy,
    property,
    anomalies: countAnomalies(best),
    anomaliesAlone: countAnomalies(alone),
    operations: after.operations,
    nodes: after.nodes,
    minimal,
    time,
    script: formatScript(scenario, best.plan),
  }
}

function countAnomalies({ plan, after }: Shrunk): number {
  return after.faults + (plan.network ? after.pins : 0)
}
