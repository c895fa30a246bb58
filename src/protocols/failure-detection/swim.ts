import { configured } from '../../node/configured.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { confirm, doubt, hear, hold, newsFor, welcome } from './dissemination.ts'
import { type Standing, unheardOf } from './news.ts'
import { resolveSwimOptions, type SwimSettings } from './options.ts'
import { listOf, merge, pushPullInterval } from './push-pull.ts'
import { newRound } from './round.ts'
import { type Ctx, type Swim, type SwimMessage, standingOf, type Timeout } from './state.ts'

const member = defineNode<Swim, SwimMessage, SwimSettings, Timeout>('swim', {
  initial: () => ({
    incarnation: 0,
    opinions: {},
    newcomers: [],
    untold: [],
    round: null,
    probe: null,
    probes: 0,
    isKnown: false,
    suspicions: {},
    doubt: 0,
  }),
  boot(_state, ctx) {
    const { firstAfter, pushPullEvery } = ctx.options
    ctx.after(firstAfter, 'period')
    if (pushPullEvery !== null) ctx.after(firstAfter, 'pushPull')
  },
  on: {
    ping(state, { number, asked, isNew, news }, ctx) {
      if (isNew) welcome(ctx.from, state, ctx)
      hear(news, state, ctx)
      ctx.reply({ type: 'ack', number, asked, news: newsFor(ctx.from, state, ctx) })
    },
    pingReq(state, { number, member: silent, news }, ctx) {
      hear(news, state, ctx)
      ping(silent, number, ctx.from, state, ctx)
      const { lifeguard, timeout } = ctx.options
      if (lifeguard) ctx.after(Math.floor((4 * timeout) / 5), 'nack', `${number} ${ctx.from}`)
    },
    ack(state, { number, asked, news }, ctx) {
      hear(news, state, ctx)
      state.isKnown = true
      if (asked !== null) {
        ctx.cancel('nack', `${number} ${asked}`)
        ctx.send(asked, { type: 'ack', number, asked: null, news: newsFor(asked, state, ctx) })
      } else if (state.probe?.number === number) {
        state.probe = null
        doubt(-1, state, ctx)
        ctx.cancel('silence')
      }
    },
    nack(state, { number }) {
      if (state.probe?.number === number) state.probe.nacks++
    },
    push(state, list, ctx) {
      merge(state, list, ctx)
      ctx.reply({ type: 'pulled', ...listOf(state, ctx) })
    },
    pulled: merge,
    verdict() {},
  },
  timeout: {
    period(state, ctx) {
      if (state.probe !== null) {
        // Who hears nothing of those either that were to ask may be what is wrong.
        const { member: silent, helpers, nacks } = state.probe
        // Duplicates can make the nacks outnumber the helpers.
        doubt(helpers === 0 ? 1 : Math.max(0, helpers - nacks), state, ctx)
        if (ctx.options.rules.isSilent(helpers)) giveUp(silent, state, ctx)
      }
      const { period, timeout } = ctx.options
      ctx.after(period * (state.doubt + 1), 'period')
      state.probe = null
      const next = nextMember(state, ctx)
      if (next === null) return
      state.probe = { member: next, number: ++state.probes, helpers: 0, nacks: 0 }
      ping(next, state.probes, null, state, ctx)
      ctx.after(timeout * (state.doubt + 1), 'silence')
    },
    /** Perhaps only the way to it is bad: others ask as well. */
    silence(state, ctx) {
      const { member: silent, number } = state.probe!
      ctx.note('others are asked to try')
      const helpers = helpersBut(silent, state, ctx)
      state.probe!.helpers = helpers.length
      for (const helper of helpers)
        ctx.send(helper, { type: 'pingReq', number, member: silent, news: newsFor(helper, state, ctx) })
    },
    pushPull(state, ctx) {
      const list = listOf(state, ctx)
      ctx.after(pushPullInterval(ctx.options.pushPullEvery!, list.members.length), 'pushPull')
      const alive = list.members.filter((other) => other !== ctx.self && standingOf(state, other) === 'alive')
      if (alive.length > 0) ctx.send(ctx.random.pick(alive), { type: 'push', ...list })
    },
    suspicion(state, ctx, suspect) {
      judge(suspect, 'faulty', state, ctx)
    },
    nack(_state, ctx, key) {
      const space = key.indexOf(' ')
      ctx.send(key.slice(space + 1), { type: 'nack', number: Number(key.slice(0, space)) })
    },
  },
  steady: ['period', 'silence', 'suspicion', 'nack', 'pushPull'],
})

/**
 * A member of a group that finds out which of them have crashed, by SWIM (Das, Gupta, Motivala 2002): each asks one other a
 * period, and what it finds goes round with the messages that are sent anyway. The group is all nodes of the kind.
 */
export const swim = configured(member, resolveSwimOptions)

function ping(to: NodeId, number: number, asked: NodeId | null, state: Swim, ctx: Ctx): void {
  ctx.send(to, { type: 'ping', number, asked, isNew: !state.isKnown, news: newsFor(to, state, ctx) })
}

/** Who is faulty has its turn too: it may have come back, or only have been cut off. */
function nextMember(state: Swim, ctx: Ctx): NodeId | null {
  const size = ctx.peers.length + state.newcomers.length
  if (size === 0) return null
  if (state.round === null || state.round.turns === state.round.size) state.round = newRound(size, ctx.random)
  const place = ctx.options.rules.target(state.round, ctx.random)
  state.round.turns++
  return memberAt(place, state, ctx)
}

function memberAt(place: number, { newcomers }: Swim, { peers }: Ctx): NodeId {
  return peers[place] ?? newcomers[place - peers.length]!
}

function helpersBut(silent: NodeId, state: Swim, ctx: Ctx): NodeId[] {
  const size = ctx.peers.length + state.newcomers.length
  const { helpers: wanted } = ctx.options
  const helpers: NodeId[] = []
  // Drawn with a few blanks: a list of thousands is not shuffled for three of them.
  for (let draws = 0; draws < 4 * wanted && helpers.length < wanted; draws++) {
    const helper = memberAt(ctx.random.int(0, size - 1), state, ctx)
    if (helper !== silent && !helpers.includes(helper) && standingOf(state, helper) !== 'faulty')
      helpers.push(helper)
  }
  return helpers
}

function giveUp(silent: NodeId, state: Swim, ctx: Ctx): void {
  ctx.note('a member does not answer')
  if (standingOf(state, silent) === 'suspect') confirm(silent, ctx.self, state, ctx)
  if (standingOf(state, silent) !== 'alive') return
  judge(silent, ctx.options.suspicion === 0 ? 'faulty' : 'suspect', state, ctx)
}

function judge(silent: NodeId, standing: Standing, state: Swim, ctx: Ctx): void {
  const { incarnation } = state.opinions[silent] ?? unheardOf
  hold(silent, { standing, incarnation }, state, ctx, ctx.self)
  const { reportTo } = ctx.options
  if (reportTo !== null) ctx.send(reportTo, { type: 'verdict', member: silent, standing })
}
