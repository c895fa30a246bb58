import { selectRules } from './bugs.ts'
import { since } from './determinants.ts'
import type { Line } from './messages.ts'
import { copyOfPoint, countSent, happenTo, type Point } from './point.ts'
import type { Reach } from './recovery-line.ts'
import { type Ctx, placeOf, type Recoverable } from './state.ts'

/** Writes down where it is, and what nobody can want any more it forgets. */
export function takeCheckpoint(state: Recoverable, number: number, ctx: Ctx): void {
  const { logging } = ctx.options
  writeLog(state)
  const { now } = state
  if (logging === 'causal')
    state.determinants = {
      ...state.determinants,
      [ctx.self]: since(state.determinants[ctx.self] ?? { after: now.events, list: [] }, now.events),
    }
  state.checkpoints.push({ ...copyOfPoint(now), number, determinants: state.determinants })
  ctx.note('a checkpoint is taken')
  // With these no process ever goes back further than it must.
  if (logging === 'pessimistic' || logging === 'causal') forget(state, now.events)
}

/** Takes one first where the sender counts more of them. */
export function keepPace(state: Recoverable, checkpoint: number, ctx: Ctx): void {
  const { checkpoints = 'uncoordinated', bug } = ctx.options
  if (checkpoints === 'uncoordinated') return
  if (!selectRules(bug).mustCheckpointFirst(checkpoint, numberOf(state))) return
  takeCheckpoint(state, checkpoint, ctx)
}

export function numberOf({ checkpoints }: Recoverable): number {
  return checkpoints.at(-1)!.number
}

export function writeLog(state: Recoverable): void {
  state.log.push(...state.unlogged)
  state.unlogged = []
}

/** Nobody goes back beyond that point any more. */
export function forget(state: Recoverable, events: number): void {
  const first = state.checkpoints.findLastIndex((checkpoint) => checkpoint.events <= events)
  // It was said before, and has come late.
  if (first < 1) return
  const passed = state.checkpoints[first]!.events - state.checkpoints[0]!.events
  state.checkpoints = state.checkpoints.slice(first)
  state.log = state.log.slice(passed)
}

/** The latest point up to that event which the disk has all of: a checkpoint, and what the log says of the time after. */
export function restored(state: Recoverable, events: number, ctx: Ctx): Point {
  const { checkpoints, log } = state
  const checkpoint = checkpoints.findLast((one) => one.events <= events)!
  const point = copyOfPoint(checkpoint)
  const first = checkpoints[0]!.events
  for (const happening of log.slice(checkpoint.events - first, events - first))
    happenTo(point, happening, placeOf(ctx), () => 0)
  return point
}

/** All points that it can go back to: those on its disk and, unless it has crashed, where it is. */
export function reachesOf(state: Recoverable, ctx: Ctx, withNow: boolean): Reach[] | null {
  const { logging } = ctx.options
  if (logging === 'pessimistic' || logging === 'causal') return null
  const { checkpoints, log, now } = state
  const reachOf = (point: Point): Reach => ({
    events: point.events,
    sent: Object.fromEntries(ctx.peers.map((peer) => [peer, countSent(point, peer)])),
    received: { ...point.received },
  })
  if (logging === undefined) {
    const reaches = checkpoints.map(reachOf)
    return withNow && now.events > checkpoints.at(-1)!.events ? [...reaches, reachOf(now)] : reaches
  }
  const point = copyOfPoint(checkpoints[0]!)
  const reaches = [reachOf(point)]
  for (const happening of log) {
    happenTo(point, happening, placeOf(ctx), () => 0)
    reaches.push(reachOf(point))
  }
  return reaches
}

/** Goes back to where the line has it, if it is further. */
export function goBack(state: Recoverable, { epoch, events, determinants }: Line, ctx: Ctx): void {
  state.returned = epoch
  if (ctx.options.logging === 'causal') state.determinants = determinants
  const target = events[ctx.self]
  if (target === undefined || target >= state.now.events) return
  const left = state.checkpoints.filter((checkpoint) => checkpoint.events <= target)
  if (!state.hasCrashed) {
    state.rollbacks++
    state.undone = state.checkpoints.length - left.length
    ctx.note('a process is rolled back')
    if (target === 0) ctx.note('a process begins anew')
  }
  state.now = restored(state, target, ctx)
  state.checkpoints = left
  state.log = state.log.slice(0, target - left[0]!.events)
}
