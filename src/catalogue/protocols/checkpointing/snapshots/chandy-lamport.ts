// A node that wraps an application process and takes Chandy–Lamport snapshots of the computation.

import { without } from '../../../../protocols/problems/node-lists.ts'
import { clone } from '../../../../simulator/data/clone.ts'
import { fromKeys } from '../../../../simulator/data/collections.ts'
import { ms } from '../../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../../simulator/node/parsed-options.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { checkInterval, checkProcess } from '../options.ts'
import type { Surroundings } from '../process.ts'
import { selectRules, snapshotBugs } from './bugs.ts'
import {
  type Ctx,
  checkStableProperty,
  type LocalRecord,
  type SnapshotMessage,
  type SnapshotOptions,
  type SnapshotProcess,
} from './state.ts'

const definition = defineNode<
  SnapshotProcess,
  SnapshotMessage,
  SnapshotOptions,
  'act' | 'snapshot'
>('chandy-lamport', {
  initial() {
    return {
      process: null,
      sent: {},
      received: {},
      recordings: {},
      collected: {},
      snapshot: null,
      detected: null,
    }
  },
  boot(state, ctx) {
    state.process = ctx.options.process.initial(ctx.self, ctx.peers)
    scheduleAction(ctx)
    if (ctx.options.snapshotEvery !== undefined) ctx.after(ctx.options.snapshotEvery, 'snapshot')
  },
  timeout: {
    act(state, ctx) {
      act(state, ctx)
      scheduleAction(ctx)
    },
    snapshot(state, ctx) {
      state.collected = {}
      startRecording(ctx.self, (state.recordings[ctx.self]?.number ?? 0) + 1, state, ctx)
      // Without channels there is no marker to wait for.
      if (ctx.peers.length === 0) collect(ctx.self, state.recordings[ctx.self]!.record, state, ctx)
    },
  },
  on: {
    message(state, { content }, ctx) {
      state.received[ctx.from] = (state.received[ctx.from] ?? 0) + 1
      if (selectRules(ctx.options.bug).recordsChannels())
        for (const { record: recorded, open } of Object.values(state.recordings))
          if (open.includes(ctx.from)) (recorded.channels[ctx.from] ??= []).push(content)
      ctx.options.process.receive(state.process, content, ctx.from, createSurroundings(state, ctx))
    },
    /**
     * `by` is the snapshot's initiator. `recording.open` lists the channels that still await a
     * marker.
     */
    marker(state, { by, number }, ctx) {
      if (state.recordings[by]?.number !== number) startRecording(by, number, state, ctx)
      const recording = state.recordings[by]!
      recording.open = without(recording.open, ctx.from)
      if (recording.open.length > 0) return
      if (by === ctx.self) collect(ctx.self, recording.record, state, ctx)
      else ctx.send(by, { type: 'recorded', by, number, record: recording.record })
    },
    recorded(state, { record: localRecord }, ctx) {
      collect(ctx.from, localRecord, state, ctx)
    },
  },
  steady: ['act', 'snapshot'],
})

/**
 * Runs a process, and takes snapshots of the computation while it continues (Chandy & Lamport,
 * "Distributed Snapshots: Determining Global States of Distributed Systems", 1985). Channels must
 * deliver each message once and in order: `network: { order: 'fifo' }`.
 * @throws UsageError for invalid options.
 */
export const chandyLamport = withOptionChecks(
  definition,
  'chandyLamport()',
  {
    process: checkProcess,
    actEvery: checkInterval,
    snapshotEvery: checkInterval,
    detect: checkStableProperty,
    bug: is.oneOf(Object.keys(snapshotBugs)),
  },
  ['process'],
)

function scheduleAction(ctx: Ctx): void {
  ctx.after(ctx.options.actEvery ?? [ms(1), ms(20)], 'act')
}

/** Performs a spontaneous step of the application process, with a source of random integers. */
function act(state: SnapshotProcess, ctx: Ctx): void {
  ctx.options.process.act(
    state.process,
    () => ctx.random.int(0, 999_999),
    createSurroundings(state, ctx),
  )
}

/** Creates the application process's environment: its identity, its peers and `send`. */
function createSurroundings({ sent }: SnapshotProcess, ctx: Ctx): Surroundings {
  return {
    self: ctx.self,
    peers: ctx.peers,
    send(to, content) {
      sent[to] = (sent[to] ?? 0) + 1
      ctx.send(to, { type: 'message', content })
    },
  }
}

/**
 * Records the local state, starts recording each incoming channel until its marker arrives, and
 * sends markers.
 */
function startRecording(initiator: NodeId, number: number, state: SnapshotProcess, ctx: Ctx): void {
  const { process, sent, received } = state
  const ownRecord = clone({ state: process, sent, received, channels: {} })
  state.recordings[initiator] = { number, record: ownRecord, open: [...ctx.peers] }
  // Does nothing, unless a planted bug lets the application send a message before the markers.
  selectRules(ctx.options.bug).beforeMarkers(() => act(state, ctx))
  ctx.broadcast({ type: 'marker', by: initiator, number })
}

/** Stores one process's record, and assembles the snapshot once all have arrived. */
function collect(from: NodeId, localRecord: LocalRecord, state: SnapshotProcess, ctx: Ctx): void {
  state.collected[from] = localRecord
  const { collected: records } = state
  const reporters = ctx.nodes.filter((id) => records[id] !== undefined)
  if (reporters.length <= ctx.peers.length) return
  const { snapshotEvery, detect } = ctx.options
  const snapshot = {
    number: state.recordings[ctx.self]!.number,
    records,
    states: fromKeys(reporters, (id) => records[id]!.state),
    messages: reporters.flatMap((to) =>
      Object.entries(records[to]!.channels).flatMap(([sender, messages]) =>
        messages.map((message) => ({ from: sender, to, message })),
      ),
    ),
  }
  state.snapshot = snapshot
  state.collected = {}
  ctx.note('a snapshot is complete')
  if (detect?.holds(snapshot) && state.detected === null) {
    state.detected = detect.name
    ctx.note(`${detect.name} is detected`)
  }
  if (snapshotEvery !== undefined) ctx.after(snapshotEvery, 'snapshot')
}
