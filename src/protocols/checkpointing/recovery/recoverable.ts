import { ms } from '../../../kernel/time.ts'
import { configured } from '../../../node/configured.ts'
import { defineNode } from '../../../node/define-node.ts'
import * as is from '../../../options/checks.ts'
import { checkInterval, checkProcess } from '../options.ts'
import { recoveryBugs, selectRules } from './bugs.ts'
import {
  forget,
  goBack,
  keepPace,
  numberOf,
  reachesOf,
  restored,
  takeCheckpoint,
  writeLog,
} from './checkpoints.ts'
import { determinantOf, together } from './determinants.ts'
import type { Messages, RecoveryMessage } from './messages.ts'
import { countSent, type Happening, happenTo, sentTo, startOf } from './point.ts'
import {
  type Ctx,
  isReplaying,
  placeOf,
  type Recoverable,
  type RecoverableOptions,
  repeatAfter,
  resentMax,
  type Timeout,
} from './state.ts'

const definition = defineNode<Recoverable, RecoveryMessage, RecoverableOptions, Timeout>('recoverable', {
  initial() {
    return {
      epoch: 0,
      returned: 0,
      checkpoints: [],
      log: [],
      status: 'running',
      hasCrashed: false,
      now: { events: 0, state: null, sent: {}, received: {} },
      unlogged: [],
      determinants: {},
      acknowledged: {},
      undone: 0,
      rollbacks: 0,
    }
  },
  persistent: ['epoch', 'returned', 'checkpoints', 'log'],
  logs: ['checkpoints', 'log'],
  boot(state, ctx) {
    const { logging, checkpoints = 'uncoordinated' } = ctx.options
    const latest = state.checkpoints.at(-1)
    if (latest === undefined) {
      state.now = startOf(placeOf(ctx))
      takeCheckpoint(state, 0, ctx)
    } else {
      state.now = restored(state, Number.POSITIVE_INFINITY, ctx)
      state.determinants = latest.determinants
      // Nobody knows anything of it that is not in its log.
      if (logging !== 'pessimistic') {
        state.status = 'restarted'
        state.hasCrashed = true
      }
      ctx.note('a process restarts')
    }
    repeat(state, ctx)
    actLater(ctx)
    if (checkpoints !== 'coordinated') checkpointLater(ctx)
  },
  timeout: {
    act(state, ctx) {
      if (state.status === 'running' && !isReplaying(state, ctx.self))
        happen(state, { type: 'act', chance: null }, ctx)
      actLater(ctx)
    },
    checkpoint(state, ctx) {
      if (state.status === 'running') takeCheckpoint(state, numberOf(state) + 1, ctx)
      checkpointLater(ctx)
    },
    repeat,
  },
  on: {
    message: whileRunning(receive),
    ack: whileRunning<Messages['ack']>((state, { received, kept }, ctx) => {
      const { from } = ctx
      state.acknowledged[from] = Math.max(state.acknowledged[from] ?? 0, received)
      const { forgotten, messages } = sentTo(state.now, from)
      // Who does something over again may not have come to what others had from it before.
      const passed = Math.min(kept - forgotten, messages.length)
      if (passed > 0)
        state.now.sent[from] = { forgotten: forgotten + passed, messages: messages.slice(passed) }
    }),
    halt(state, { epoch, line }, ctx) {
      if (epoch < state.epoch || epoch === state.returned) return
      // This recovery may count on state that a crash has lost since, so another one is needed.
      if (epoch === state.epoch && state.status === 'restarted') return
      writeLog(state)
      if (line !== null && line.epoch > state.returned) goBack(state, line, ctx)
      const reaches = reachesOf(state, ctx, true)
      state.epoch = epoch
      state.status = 'halted'
      ctx.reply({ type: 'halted', epoch, reaches, determinants: state.determinants })
    },
    rollback(state, { line }, ctx) {
      const { epoch } = line
      // Who has crashed since it said where it can go back to may not get there any more.
      if (epoch !== state.epoch || state.status === 'restarted') return
      if (state.returned < epoch) {
        goBack(state, line, ctx)
        state.status = 'running'
        state.hasCrashed = false
        state.acknowledged = {}
        replay(state, ctx)
        resend(state, ctx)
      }
      if (state.status === 'running') ctx.reply({ type: 'goesOn', epoch })
    },
    checkpointRequest: whileRunning<Messages['checkpointRequest']>((state, { epoch, checkpoint }, ctx) => {
      if (ctx.options.checkpoints === 'coordinated') keepPace(state, checkpoint, ctx)
      ctx.reply({ type: 'checkpointDone', epoch, checkpoint, reaches: reachesOf(state, ctx, false) })
    }),
    forget(state, { epoch, events }, ctx) {
      const own = events[ctx.self]
      if (epoch === state.epoch && own !== undefined) forget(state, own)
    },
  },
})

const checkOptions = is.options<RecoverableOptions>(
  {
    process: checkProcess,
    coordinator: is.name(),
    checkpoints: is.oneOf(['uncoordinated', 'communication-induced', 'coordinated']),
    checkpointEvery: checkInterval,
    logging: is.oneOf(['pessimistic', 'optimistic', 'causal']),
    actEvery: checkInterval,
    bug: is.oneOf(Object.keys(recoveryBugs)),
  },
  ['process', 'coordinator'],
)

/**
 * A process that survives crashes through checkpoints and message logs (Elnozahy, Alvisi, Wang &
 * Johnson, "A Survey of Rollback-Recovery Protocols in Message-Passing Systems", 2002).
 * @throws UsageError for invalid options.
 */
export const recoverable = configured(definition, (options: RecoverableOptions) =>
  checkOptions(options, 'recoverable()'),
)

/** Drops messages of other epochs, and all messages while the process is not running. */
function whileRunning<Message extends { readonly epoch: number }>(
  handle: (state: Recoverable, message: Message, ctx: Ctx) => void,
) {
  return (state: Recoverable, message: Message, ctx: Ctx): void => {
    if (message.epoch === state.epoch && state.status === 'running') handle(state, message, ctx)
  }
}

function actLater(ctx: Ctx): void {
  ctx.after(ctx.options.actEvery ?? [ms(1), ms(20)], 'act')
}

function checkpointLater(ctx: Ctx): void {
  ctx.after(ctx.options.checkpointEvery ?? [ms(100), ms(200)], 'checkpoint')
}

/** Has something happen to the process, keeps what a recovery needs to know of it, and sends what came of it. */
function happen(state: Recoverable, happening: Happening, ctx: Ctx): void {
  const { logging, bug } = ctx.options
  const { now } = state
  const before = ctx.peers.map((peer) => countSent(now, peer))
  const done = happenTo(now, happening, placeOf(ctx), () => ctx.random.int(0, 999_999))
  if (logging === 'pessimistic' && selectRules(bug).logsFirst()) state.log.push(done)
  else if (logging === 'pessimistic' || logging === 'optimistic') state.unlogged.push(done)
  else if (logging === 'causal' && !isKnown(state, ctx)) {
    const { after, list } = state.determinants[ctx.self]!
    const own = { after, list: [...list, determinantOf(done)] }
    state.determinants = { ...state.determinants, [ctx.self]: own }
  }
  for (const [index, peer] of ctx.peers.entries()) sendFrom(before[index]! + 1, peer, state, ctx)
}

/** Whether what has just happened is what had happened before a crash. */
function isKnown({ determinants, now }: Recoverable, { self }: Ctx): boolean {
  const { after, list } = determinants[self]!
  return after + list.length >= now.events
}

/** What a process did by itself before a crash, it does again; of what it was told, others remind it. */
function replay(state: Recoverable, ctx: Ctx): void {
  for (let next = nextKnown(state, ctx); next?.type === 'act'; next = nextKnown(state, ctx))
    happen(state, next, ctx)
}

function nextKnown({ determinants, now }: Recoverable, { self }: Ctx) {
  const own = determinants[self]
  return own?.list[now.events - own.after]
}

function receive(state: Recoverable, message: Messages['message'], ctx: Ctx): void {
  const { epoch, place, content, checkpoint, determinants } = message
  const { from } = ctx
  const next = nextKnown(state, ctx)
  const isNext = next === undefined || (next.type === 'receive' && next.from === from)
  if (place === (state.now.received[from] ?? 0) + 1 && isNext) {
    if (ctx.options.logging === 'causal') state.determinants = together(state.determinants, determinants)
    keepPace(state, checkpoint, ctx)
    happen(state, { type: 'receive', from, content }, ctx)
    replay(state, ctx)
  }
  const received = state.now.received[from] ?? 0
  const kept = state.checkpoints[0]!.received[from] ?? 0
  ctx.reply({ type: 'ack', epoch, received, kept })
}

function sendFrom(first: number, peer: string, state: Recoverable, ctx: Ctx): void {
  const { epoch, determinants, now } = state
  const { forgotten, messages } = sentTo(now, peer)
  const checkpoint = numberOf(state)
  const from = Math.max(first, forgotten + 1)
  const last = Math.min(forgotten + messages.length, from + resentMax - 1)
  for (let place = from; place <= last; place++) {
    const content = messages[place - forgotten - 1]
    ctx.send(peer, { type: 'message', epoch, place, content, checkpoint, determinants })
  }
}

function resend(state: Recoverable, ctx: Ctx): void {
  for (const peer of ctx.peers) sendFrom((state.acknowledged[peer] ?? 0) + 1, peer, state, ctx)
}

function repeat(state: Recoverable, ctx: Ctx): void {
  const { epoch, status } = state
  writeLog(state)
  if (status === 'running') resend(state, ctx)
  else if (status === 'restarted') ctx.send(ctx.options.coordinator, { type: 'restarted', epoch })
  ctx.after(repeatAfter, 'repeat')
}
