import type { Micros } from '../../kernel/time.ts'
import type { Context, NodeKind } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { HdfsMessage, JournalRequest, Segment } from './messages.ts'
import type { Settings } from './options.ts'

/** One of the nodes of which a majority has each edit. */
export interface JournalNode {
  promisedEpoch: number
  /** The epoch of the NameNode that wrote last. */
  writerEpoch: number
  /** In the order of the log; those that it has missed are lacking. */
  segments: Segment[]
  /** When it last heard the NameNode that it has promised, by its steady clock. */
  heardAt: Micros
}

type Ctx = Context<HdfsMessage, Settings, never>

export const journalNodeWith = defineNode<JournalNode, HdfsMessage, Settings>('hdfs-journal-node', {
  initial: () => ({ promisedEpoch: 0, writerEpoch: 0, segments: [], heardAt: 0 }),
  persistent: ['promisedEpoch', 'writerEpoch', 'segments'],
  logs: ['segments'],
  boot(state, ctx) {
    state.heardAt = ctx.steadyNow
  },
  on: {
    newEpoch: fenced(() => []),
    prepareRecovery: fenced((state, { first }) =>
      from(state, first).filter((segment) => segment.first === first),
    ),
    acceptRecovery: fenced(write),
    startLogSegment: fenced(write),
    journal: fenced(write),
    finalizeLogSegment: fenced(write),
    getJournaledEdits(state, request, ctx) {
      answer(
        state,
        request,
        from(state, request.first).filter(({ isFinalized }) => isFinalized),
        ctx,
      )
    },
  },
})

/** The kind of JournalNodes, for properties. */
export const journalNode: NodeKind<JournalNode> = journalNodeWith

/** Every call of a writer is a promise to refuse those of earlier epochs. */
function fenced(handle: (state: JournalNode, request: JournalRequest) => Segment[]) {
  return (state: JournalNode, request: JournalRequest, ctx: Ctx): void => {
    const isAdmitted = ctx.options.rules.admitsEpoch(request.epoch, state.promisedEpoch)
    if (isAdmitted) {
      state.promisedEpoch = Math.max(state.promisedEpoch, request.epoch)
      state.heardAt = ctx.steadyNow
    }
    answer(state, request, isAdmitted ? handle(state, request) : null, ctx)
  }
}

function answer(state: JournalNode, { round }: JournalRequest, segments: Segment[] | null, ctx: Ctx): void {
  ctx.reply({
    type: 'journalReply',
    round,
    promisedEpoch: state.promisedEpoch,
    isRefused: segments === null,
    isWriterSilent: ctx.steadyNow - state.heardAt > ctx.options.failoverAfter,
    lastSegment: state.segments.at(-1)?.first ?? 0,
    segments: segments ?? [],
  })
}

const placeOf = ({ segments }: JournalNode, first: number): number =>
  segments.findLastIndex((segment) => segment.first < first) + 1

const from = (state: JournalNode, first: number): Segment[] => state.segments.slice(placeOf(state, first))

/** A writer sends all that this node has not acknowledged, so its first word replaces what an earlier one left unfinished. */
function write(state: JournalNode, { type, epoch, first, edits }: JournalRequest): Segment[] {
  state.writerEpoch = epoch
  const place = placeOf(state, first)
  const known = state.segments[place]?.first === first ? state.segments[place] : undefined
  if (known?.isFinalized) return []
  const kept = known?.epoch === epoch ? known.edits : []
  const added = edits.filter(({ txid }) => txid >= first + kept.length)
  const isFinalized = type === 'finalizeLogSegment'
  if (added.length > 0 || isFinalized)
    state.segments.splice(place, known ? 1 : 0, { first, edits: [...kept, ...added], epoch, isFinalized })
  return []
}
