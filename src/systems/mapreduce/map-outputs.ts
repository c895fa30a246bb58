import { seconds } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { Attempt, Scheduler } from '../../protocols/scheduling/state.ts'
import { hold, kill, setStatus, shun } from '../../protocols/scheduling/task-sets.ts'
import type { Messages, StoredInput } from '../batch/messages.ts'
import { selectRules } from './bugs.ts'
import type { Ctx, MapReduceMaster, RunningJob } from './state.ts'

/** The master's side of the shuffle: it tells reducers where map output is, and has it made again when it is lost. */

export const outputId = ({ job, id }: Attempt): string => `${job}/${id}`

/** Where a reducer finds its regions of those of some maps that are completed. */
export function regionsFor(
  { mapOutputs }: RunningJob,
  region: number,
  maps: Iterable<number>,
): StoredInput[] {
  const inputs: StoredInput[] = []
  for (const slot of maps) {
    const output = mapOutputs[slot]
    if (output) inputs.push({ slot, worker: output.worker, id: output.id, region })
  }
  return inputs
}

function shufflers({ attempts }: Scheduler, { shuffling }: RunningJob): Attempt[] {
  for (const id of Object.keys(shuffling)) if (!(id in attempts)) delete shuffling[id]
  return Object.keys(shuffling).map((id) => attempts[id]!)
}

function tell(
  { workers }: Scheduler,
  run: RunningJob,
  reducer: Attempt,
  maps: readonly number[],
  ctx: Ctx,
): void {
  const inputs = regionsFor(run, reducer.index, maps)
  if (inputs.length > 0)
    ctx.send(workers[reducer.worker]!.connection, { type: 'moreInputs', attempt: reducer.id, inputs })
}

export function mapCompleted({ scheduler }: MapReduceMaster, run: RunningJob, map: Attempt, ctx: Ctx): void {
  run.mapOutputs[map.index] = { worker: map.worker, id: outputId(map), failedFetches: 0 }
  for (const reducer of shufflers(scheduler, run)) tell(scheduler, run, reducer, [map.index], ctx)
  if (!mayReduce(scheduler, run, ctx)) return
  hold(scheduler, scheduler.sets[run.sets.reduce]!, false)
  watch(run, ctx)
}

/** Reducers fetch while the last maps run, but take no worker from a map. */
export function mayReduce({ sets }: Scheduler, run: RunningJob, ctx: Ctx): boolean {
  const { idle, completed } = sets[run.sets.map]!.counts
  return idle === 0 && completed >= ctx.options.slowStart * run.splits.length
}

function rerun(scheduler: Scheduler, run: RunningJob, map: number, ctx: Ctx): void {
  ctx.note('a completed map runs again')
  run.mapOutputs[map] = null
  setStatus(scheduler, scheduler.sets[run.sets.map]!, map, 'idle')
}

export function workerLost({ scheduler, running }: MapReduceMaster, worker: NodeId, ctx: Ctx): void {
  if (!selectRules(ctx.options.bug).rerunsMapsOfLostWorkers()) return
  for (const run of Object.values(running))
    if (run.sets.map in scheduler.sets)
      for (const [map, output] of run.mapOutputs.entries())
        if (output?.worker === worker) rerun(scheduler, run, map, ctx)
}

export function fetchFailed(
  { scheduler, running }: MapReduceMaster,
  reducer: Attempt,
  { inputs }: Messages['fetchFailed'],
  ctx: Ctx,
): void {
  const run = running[reducer.job]!
  const { worker } = inputs[0]!
  const maps = inputs.filter(({ slot, id }) => run.mapOutputs[slot]?.id === id).map(({ slot }) => slot)
  // The maps of a lost worker have been seen to.
  if (maps.length === 0 || !(worker in scheduler.workers)) return
  const blamed = run.shuffling[reducer.id]!
  // Who blames several workers again and again is more likely cut off itself.
  if (blamed.push(worker) > 3 && blamed.some((other) => other !== worker)) {
    shun(scheduler, scheduler.sets[reducer.set]!, reducer.worker, 'it cannot fetch')
    kill(scheduler, reducer, ctx)
    return
  }
  const shuffling = shufflers(scheduler, run).length
  for (const map of maps) {
    if (!selectRules(ctx.options.bug).isUnfetchable(++run.mapOutputs[map]!.failedFetches, shuffling)) continue
    ctx.note('failed fetches are held against a map')
    shun(scheduler, scheduler.sets[run.sets.map]!, worker, 'its output cannot be fetched')
    rerun(scheduler, run, map, ctx)
  }
  tell(scheduler, run, reducer, maps, ctx)
}

function watch(run: RunningJob, ctx: Ctx): void {
  if (!run.isWatched) ctx.after(seconds(1), 'makeRoom', String(run.job))
  run.isWatched = true
}

/** Reducers that wait for a map may hold all the workers that could run it: then the youngest gives way, as on YARN. */
export function makeRoom({ scheduler, running }: MapReduceMaster, ctx: Ctx, job: string): void {
  const run = running[Number(job)]
  const maps = run && scheduler.sets[run.sets.map]
  if (run === undefined || maps === undefined) return
  ctx.after(seconds(1), 'makeRoom', job)
  const isChoosy =
    maps.skippingSince !== null && ctx.steadyNow - maps.skippingSince <= 2 * ctx.options.localityWait
  if (maps.counts.idle === 0 || maps.counts.inProgress > 0 || isChoosy) return
  const youngest = shufflers(scheduler, run).at(-1)
  if (youngest === undefined) return
  ctx.note('a reducer gives way to a map')
  kill(scheduler, youngest, ctx)
}
