// Single-decree Paxos as a user might write it, with refusals and a random backoff. Its state and
// messages differ from those of the shipped Paxos, and the argument switches on one mistake.

import { type Context, defineNode, ms, type NodeSpec } from '../../../src/engine.ts'
import type { ConsensusRequest, ConsensusResponse } from '../../../src/entries/conformance.ts'

export const safetyMistakes = [
  'accept-keeps-promise',
  'adopts-last-reply',
  'adopts-lowest',
  'counts-duplicate-promises',
  'promise-not-durable',
  'round-not-durable',
] as const

/** The learner counts acceptances of one value in different ballots, or of any values. */
export const learnerMistakes = ['mixes-ballots', 'mixes-ballots-and-values'] as const

export const progressMistakes = [
  'no-retry-after-restart',
  'no-retry-after-refusal',
  'no-retry-of-prepare',
  'no-retry-of-accept',
  'gives-up',
  'gives-up-late',
  'waits-for-all',
] as const

export type Mistake =
  | (typeof safetyMistakes)[number]
  | (typeof learnerMistakes)[number]
  | (typeof progressMistakes)[number]

interface Vote {
  readonly ballot: number
  readonly value: string
}

type Message =
  | ConsensusRequest
  | ConsensusResponse
  | { type: 'prepare'; ballot: number }
  | { type: 'promise'; ballot: number; vote: Vote | null }
  | { type: 'refuse'; ballot: number; promised: number }
  | ({ type: 'accept' } & Vote)
  | ({ type: 'accepted' } & Vote)
  | { type: 'chosen'; value: string }

interface State {
  promised: number
  vote: Vote | null
  round: number
  chosen: string | null
  /** The first value that a client has proposed here. */
  own: string | null
  waiting: string[]
  ballot: number
  attempts: number
  phase: 'idle' | 'prepare' | 'accept'
  promisers: string[]
  best: Vote | null
  /** The acceptors, by ballot. */
  tally: Record<string, string[]>
}

type Ctx = Context<Message, object, 'retry'>

const attemptLimits: Partial<Record<Mistake, number>> = { 'gives-up': 5, 'gives-up-late': 20 }

export function createPaxos(mistake?: Mistake): () => NodeSpec {
  const attemptsMax = mistake && attemptLimits[mistake]
  const listServers = (ctx: Ctx) => [ctx.self, ...ctx.peers]
  const isQuorum = (voters: readonly string[], ctx: Ctx) =>
    mistake === 'waits-for-all'
      ? voters.length > ctx.peers.length
      : 2 * voters.length > listServers(ctx).length

  function prepare(state: State, ctx: Ctx): void {
    if (attemptsMax !== undefined && ++state.attempts > attemptsMax) return
    state.ballot = ++state.round * 10 + Number(ctx.self.slice(1))
    state.phase = 'prepare'
    state.promisers = []
    state.best = null
    ctx.broadcast({ type: 'prepare', ballot: state.ballot }, listServers(ctx))
    ctx.after([ms(150), ms(300)], 'retry')
  }

  function isBetter(vote: Vote, best: Vote | null): boolean {
    if (best === null || mistake === 'adopts-last-reply') return true
    return mistake === 'adopts-lowest' ? vote.ballot < best.ballot : vote.ballot > best.ballot
  }

  function getTallyKey({ ballot, value }: Vote): string {
    if (mistake === 'mixes-ballots-and-values') return 'all'
    return mistake === 'mixes-ballots' ? value : `ballot ${ballot}`
  }

  function learn(state: State, value: string, ctx: Ctx): void {
    ctx.output({ type: 'decided', value })
    state.chosen ??= value
    for (const client of state.waiting.splice(0))
      ctx.send(client, { type: 'decided', value: state.chosen })
  }

  const persistent: (keyof State)[] = ['vote', 'chosen']
  if (mistake !== 'promise-not-durable') persistent.push('promised')
  if (mistake !== 'round-not-durable') persistent.push('round')
  // After a restart it then has a value, but no timer.
  if (mistake === 'no-retry-after-restart') persistent.push('own')

  return defineNode<State, Message, object, 'retry'>('paxos', {
    initial: () => ({
      promised: 0,
      vote: null,
      round: 0,
      chosen: null,
      own: null,
      waiting: [],
      ballot: 0,
      attempts: 0,
      phase: 'idle',
      promisers: [],
      best: null,
      tally: {},
    }),
    persistent,
    timeout: {
      retry(state, ctx) {
        if (state.chosen === null && mistake !== `no-retry-of-${state.phase}`) prepare(state, ctx)
      },
    },
    on: {
      propose(state, { value }, ctx) {
        if (!state.waiting.includes(ctx.from)) state.waiting.push(ctx.from)
        if (state.chosen !== null) learn(state, state.chosen, ctx)
        else if (state.own === null) {
          state.own = value
          prepare(state, ctx)
        }
      },
      prepare(state, { ballot }, ctx) {
        const { promised, vote } = state
        if (ballot < promised) return ctx.reply({ type: 'refuse', ballot, promised })
        state.promised = ballot
        ctx.reply({ type: 'promise', ballot, vote: vote && { ...vote } })
      },
      promise(state, { ballot, vote }, ctx) {
        if (state.phase !== 'prepare' || ballot !== state.ballot) return
        if (state.promisers.includes(ctx.from) && mistake !== 'counts-duplicate-promises') return
        state.promisers.push(ctx.from)
        if (vote !== null && isBetter(vote, state.best)) state.best = { ...vote }
        if (!isQuorum(state.promisers, ctx)) return
        state.phase = 'accept'
        const value = state.best?.value ?? state.own!
        ctx.broadcast({ type: 'accept', ballot, value }, listServers(ctx))
      },
      refuse(state, { ballot, promised }, ctx) {
        state.round = Math.max(state.round, Math.floor(promised / 10))
        if (ballot !== state.ballot || state.phase === 'idle') return
        state.phase = 'idle'
        if (mistake === 'no-retry-after-refusal') ctx.cancel('retry')
        else ctx.after([ms(20), ms(150)], 'retry')
      },
      accept(state, { ballot, value }, ctx) {
        const { promised } = state
        if (ballot < promised) return ctx.reply({ type: 'refuse', ballot, promised })
        if (mistake !== 'accept-keeps-promise') state.promised = ballot
        state.vote = { ballot, value }
        ctx.reply({ type: 'accepted', ballot, value })
      },
      accepted(state, vote, ctx) {
        const voters = (state.tally[getTallyKey(vote)] ??= [])
        if (state.chosen !== null || voters.includes(ctx.from)) return
        voters.push(ctx.from)
        if (!isQuorum(voters, ctx)) return
        learn(state, vote.value, ctx)
        ctx.broadcast({ type: 'chosen', value: vote.value })
      },
      chosen: (state, { value }, ctx) => learn(state, value, ctx),
    },
  })
}
