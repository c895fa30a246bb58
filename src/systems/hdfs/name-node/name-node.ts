import type { NodeKind } from '../../../node/context.ts'
import { defineNode } from '../../../node/define-node.ts'
import type { HdfsMessage } from '../messages.ts'
import { nameNodeCall } from './calls.ts'
import { checkpoint, sendCall, sync } from './edit-log.ts'
import { abort, journalReply, start, tail } from './failover.ts'
import { checkLeases, commitBlockSynchronization } from './leases.ts'
import { replicate } from './redundancy.ts'
import { blockReport, checkDataNodes, heartbeat, incrementalReport, register } from './reports.ts'
import { checkSafeMode } from './safe-mode.ts'
import {
  blankMemory,
  type Ctx,
  isInCharge,
  type NameNode,
  type NameNodeSettings,
  type Timeout,
} from './state.ts'

export const nameNodeWith = defineNode<NameNode, HdfsMessage, NameNodeSettings, Timeout>('hdfs-name-node', {
  initial: ({ image }) => ({ starts: 0, epoch: 0, image, edits: [], ...blankMemory(), audit: [] }),
  persistent: ['starts', 'epoch', 'image', 'edits'],
  entries: ['image'],
  logs: ['edits'],
  boot(state, ctx) {
    if (state.starts === 0) findRunning(state, ctx)
    start(state, ctx)
    ctx.after(ctx.options.heartbeat, 'monitor')
  },
  on: {
    nameNodeCall,
    registerDatanode: (state, report, ctx) => register(state, ctx.from, ctx.connection, report, ctx),
    sendHeartbeat: heartbeat,
    blockReport,
    blockReceivedAndDeleted: incrementalReport,
    reportBadBlocks: incrementalReport,
    commitBlockSynchronization,
    journalReply,
    putImage(state, { image }) {
      if (image.lastTxid > state.image.lastTxid) state.image = image
    },
    // Only its silence makes a DataNode dead.
    disconnected() {},
  },
  timeout: {
    monitor,
    resend(state, ctx) {
      if (ctx.steadyNow - state.call!.since > ctx.options.timeout) abort(state, ctx)
      else sendCall(state, ctx)
    },
  },
  steady: ['monitor', 'resend'],
})

/** The kind of NameNodes, for properties. */
export const nameNode: NodeKind<NameNode> = nameNodeWith

/** A run begins with a cluster that has been up for a while: all DataNodes have reported. */
function findRunning(state: NameNode, ctx: Ctx): void {
  for (const [node, blocks] of Object.entries(ctx.options.layout)) {
    const replicas = blocks.map((block) => ({ ...block, state: 'FINALIZED', isCorrupt: false }) as const)
    register(state, node, null, { epoch: 0, replicas }, ctx)
  }
  state.safeMode = null
}

function monitor(state: NameNode, ctx: Ctx): void {
  ctx.after(ctx.options.heartbeat, 'monitor')
  checkDataNodes(state, ctx)
  checkSafeMode(state, ctx)
  if (isInCharge(state)) {
    checkLeases(state, ctx)
    replicate(state, ctx)
  }
  if (state.role === 'active') sync(state, ctx, true)
  else if (state.call === null) tail(state, ctx)
  checkpoint(state, ctx)
}
