import { clone } from '../../../data/clone.ts'
import type { NodeId } from '../../../node/context.ts'
import { selectRules } from './bugs.ts'
import type { Ctx, StreamTask, TaskCheckpoint, Waiting } from './state.ts'

/** Its barrier has been read: with those of all inputs, the task has a state that fits theirs. */
export function align(state: StreamTask, from: NodeId, checkpoint: number, ctx: Ctx): void {
  const { inputs = [], bug } = ctx.options
  state.arrived.push(from)
  if (selectRules(bug).waitsForBarriers()) state.blocked.push(from)
  if (state.arrived.length < inputs.length) return
  save(state, { checkpoint, work: clone(state.work), waiting: [] }, ctx)
  passOn(state, checkpoint, ctx)
  state.arrived = []
  state.blocked = []
}

/** A barrier overtakes what waits: that, and what comes before the other barriers, belongs to the checkpoint. */
export function overtake(state: StreamTask, from: NodeId, checkpoint: number, ctx: Ctx): void {
  if (state.recording === null) {
    state.recording = { checkpoint, work: clone(state.work), waiting: [...state.waiting] }
    prepare(state, checkpoint, ctx)
    passOn(state, checkpoint, ctx)
  }
  state.arrived.push(from)
  if (state.arrived.length < (ctx.options.inputs ?? []).length) return
  save(state, state.recording, ctx)
  state.recording = null
  state.arrived = []
}

/** What has come belongs to an unaligned checkpoint as long as its sender's barrier has not. */
export function recordWaiting({ recording, arrived }: StreamTask, waiting: Waiting): void {
  if (recording !== null && !arrived.includes(waiting.from)) recording.waiting.push(waiting)
}

/** Writes its part of a checkpoint down, and tells the manager. */
export function save(state: StreamTask, checkpoint: TaskCheckpoint, ctx: Ctx): void {
  prepare(state, checkpoint.checkpoint, ctx)
  state.checkpoints.push(checkpoint)
  const { attempt } = state
  ctx.send(ctx.options.manager, { type: 'checkpointDone', attempt, checkpoint: checkpoint.checkpoint })
}

/** A sink puts together what goes out once the checkpoint is complete. */
function prepare(state: StreamTask, checkpoint: number, ctx: Ctx): void {
  if (state.checkpoint === checkpoint) return
  state.checkpoint = checkpoint
  if (ctx.options.outputs !== undefined) return
  state.transactions.push({ checkpoint, records: state.open })
  state.open = []
}

export function passOn({ attempt, connections }: StreamTask, checkpoint: number, ctx: Ctx): void {
  ctx.broadcast({ type: 'barrier', attempt, checkpoint }, Object.values(connections))
}
