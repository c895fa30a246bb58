/**
 * A server that acts on cue, beside an answer that implements only the voter or the follower. It
 * has none of the rules that the exercises ask for: its cues must be ones that Raft allows.
 */
import { type Context, defineNode, ms, type NodeId, type NodeSpec } from 'lightcone'
import type { Server } from './properties.ts'

interface DirectedServer extends Server {
  /** The followers that have acknowledged its whole log. */
  acknowledgedBy: NodeId[]
}

type Message =
  | { type: 'requestVote'; [field: string]: unknown }
  | { type: 'appendEntries'; term: number; entries: Server['log']; [field: string]: unknown }
  | { type: 'requestVoteResult'; term: number; voteGranted: boolean }
  | { type: 'appendEntriesResult'; term: number; success: boolean; matchIndex: number }

type Timer = 'election' | 'write' | 'heartbeat'

export interface Cue {
  readonly by: NodeId
  readonly timer: Timer
  readonly act: (server: DirectedServer, ctx: Context<Message>) => void
}

/** Cues follow each other at this interval, which is more than a round trip. */
export const cueInterval = ms(10)
export const latency = ms(3)

/** Asks bob for his vote, which decides in a cluster of three. */
export function campaign(by: NodeId, term: number): Cue {
  return {
    by,
    timer: 'election',
    act(server, ctx) {
      Object.assign(server, { role: 'candidate', currentTerm: term })
      const last = { lastLogIndex: server.log.length, lastLogTerm: server.log.at(-1)?.term ?? 0 }
      ctx.send('bob', { type: 'requestVote', term, candidateId: by, ...last })
    },
  }
}

/** Stands for a whole election, in which an answer that is only a follower cannot take part. */
export function lead(by: NodeId, term: number): Cue {
  return {
    by,
    timer: 'election',
    act: (server) =>
      Object.assign(server, { role: 'leader', currentTerm: term, acknowledgedBy: [] }),
  }
}

/** A leader appends an entry, and sends just that entry to some followers. */
export function write(by: NodeId, ...followers: NodeId[]): Cue {
  return {
    by,
    timer: 'write',
    act(server, ctx) {
      if (server.role !== 'leader') return
      server.log.push({ term: server.currentTerm })
      server.acknowledgedBy = []
      ctx.broadcast(createRequest(by, server, server.log.length - 1), followers)
    },
  }
}

/** A leader sends its whole log to some followers. */
export function replicate(by: NodeId, ...followers: NodeId[]): Cue {
  return send(by, [0, Infinity], ...followers)
}

/** A leader sends the entries after one index, up to another. Without any, it is a heartbeat. */
export function send(
  by: NodeId,
  range: [after: number, last: number],
  ...followers: NodeId[]
): Cue {
  return {
    by,
    timer: 'heartbeat',
    act(server, ctx) {
      if (server.role === 'leader') ctx.broadcast(createRequest(by, server, ...range), followers)
    },
  }
}

function createRequest(
  leaderId: NodeId,
  { currentTerm: term, log }: Server,
  prevLogIndex: number,
  lastIndex = log.length,
): Message {
  const entries = log.slice(prevLogIndex, lastIndex).map((entry) => ({ ...entry }))
  const prevLogTerm = log[prevLogIndex - 1]?.term ?? 0
  return { type: 'appendEntries', term, prevLogIndex, prevLogTerm, entries, leaderId }
}

/** @param size The number of servers in the cluster. */
export function createDirectedServer(cues: readonly Cue[], size: number): NodeSpec {
  const awaitCue = (ctx: Context<Message>, first: number) => {
    const index = cues.findIndex(({ by }, position) => position >= first && by === ctx.self)
    if (index >= 0) ctx.after((index + 1 - first) * cueInterval, cues[index]!.timer)
  }
  const act: Cue['act'] = (server, ctx) => {
    const count = Math.round(ctx.now / cueInterval)
    cues[count - 1]!.act(server, ctx)
    awaitCue(ctx, count)
  }
  return defineNode<DirectedServer, Message>('raft', {
    initial: () => ({
      role: 'follower',
      currentTerm: 0,
      log: [],
      commitIndex: 0,
      acknowledgedBy: [],
    }),
    persistent: ['currentTerm', 'log'],
    boot: (_server, ctx) => awaitCue(ctx, 0),
    timeout: { election: act, write: act, heartbeat: act },
    on: {
      appendEntries(server, { term, entries }) {
        server.currentTerm = term
        server.log.push(...entries)
      },
      requestVoteResult(server, { term, voteGranted }) {
        if (voteGranted && term === server.currentTerm) server.role = 'leader'
      },
      appendEntriesResult(server, { success, matchIndex }, ctx) {
        if (!success || matchIndex !== server.log.length) return
        if (server.log.at(-1)?.term !== server.currentTerm) return
        server.acknowledgedBy = [...new Set(server.acknowledgedBy).add(ctx.from)]
        if (server.acknowledgedBy.length + 1 > size / 2) server.commitIndex = matchIndex
      },
    },
  })()
}
