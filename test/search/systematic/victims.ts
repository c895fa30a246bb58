// For each mode, the situation that its victim takes to be impossible. A situation is stated in what
// the nodes themselves observe, so a mode that is planned but has no effect does not produce it.

import type { NodeKind } from './victim-cells.ts'

/** When each fact was first observed, in seconds from the first order; `Infinity` for never. */
export type Observations = (fact: string) => number

type Situation = (at: Observations, nodeKind: NodeKind) => boolean

const occurs =
  (fact: string, from = -Infinity, to = Infinity): Situation =>
  (at) =>
    at(fact) >= from && at(fact) < to

const both =
  (a: Situation, b: Situation): Situation =>
  (...args) =>
    a(...args) && b(...args)

const precedes =
  (first: string, second: string): Situation =>
  (at) =>
    at(first) < at(second) && at(second) < Infinity

const lostRequest = precedes('caller fails', 'callee receives')
const lostReply = precedes('callee receives', 'caller fails')
const timelyRequest = occurs('callee receives', 0, 0.5)
const lateRequest = occurs('callee receives', 60)
const lateReply = both(timelyRequest, occurs('caller gets a head', 60))

// The callee works for a second, so what follows the request is over before the reply.
const atRequest = (fact: string) => occurs(fact, 0, 0.5)
const atReply = (fact: string) => occurs(fact, 1, 1.5)

const diesBeforeReply = both(atReply('callee restarts'), occurs('caller fails'))
const diesAfterReply = both(atReply('callee restarts'), atReply('caller is done'))

const firstWriteFails = precedes('caller fails', 'caller stores')
const secondWriteFails = precedes('caller stores', 'caller fails')

function listCrashVictims(name: string, side: string, situation: Situation) {
  const keepsWrites: Situation = (at, nodeKind) =>
    nodeKind === 'handlers' || at(`${side} finds writes`) < Infinity
  return {
    [name]: both(situation, keepsWrites),
    [`${name} losing all`]: both(situation, (...args) => !keepsWrites(...args)),
  }
}

export const victims: Readonly<Record<string, Situation>> = {
  'drop at the request: at once': lostRequest,
  'drop at the reply: at once': lostReply,

  'half-open at the request: at once': both(lostRequest, occurs('caller fails', 150)),
  'half-open at the reply: at once': both(lostReply, occurs('caller fails', 150)),

  'close at the request: at once': precedes('caller fails', 'callee gets a head'),
  'close at the request: after a part': both(lostRequest, atRequest('callee gets a head')),
  'close at the reply: at once': both(lostReply, precedes('caller fails', 'caller gets a head')),
  'close at the reply: after a part': both(lostReply, atReply('caller gets a head')),

  'delay at the request: for 750 ms': occurs('callee receives', 0.5, 1),
  'delay at the request: for 15 s': occurs('callee receives', 15),
  'delay at the reply: for 750 ms': both(timelyRequest, occurs('caller is done', 1.5, 2)),
  'delay at the reply: for 15 s': both(timelyRequest, occurs('caller is done', 15)),

  'silence at the request: for 70 s': both(lateRequest, occurs('callee gets a head', 60)),
  'silence at the request: for 70 s after a part': both(
    lateRequest,
    atRequest('callee gets a head'),
  ),
  'silence at the reply: for 70 s': lateReply,
  'silence at the reply: for 70 s after a part': both(
    atReply('caller gets a head'),
    occurs('caller is done', 60),
  ),

  'error-reply at the request: 429': both(lostRequest, occurs('caller gets 429')),
  'error-reply at the request: 503': both(lostRequest, occurs('caller gets 503')),
  'error-reply at the reply: 502': both(lostReply, occurs('caller gets 502')),

  'partition at the request: caller for 70 s': lateRequest,
  'partition at the request: callee for 70 s': lateRequest,
  'partition at the reply: caller for 70 s': lateReply,
  'partition at the reply: callee for 70 s': lateReply,

  'pause at the request: caller for 70 s': both(timelyRequest, occurs('caller is done', 70, 71)),
  'pause at the request: callee for 70 s': lateRequest,
  'pause at the reply: caller for 70 s': both(
    both(timelyRequest, occurs('caller is done', 71)),
    (at) => at('caller loses patience') === Infinity,
  ),
  'pause at the reply: caller for 70 s with timers first': occurs('caller loses patience', 71),
  'pause at the reply: callee for 70 s': both(timelyRequest, occurs('callee tidies up', 60)),

  'kill at the request: caller for 100 ms': atRequest('caller restarts'),
  'kill at the request: callee for 15 s': occurs('callee restarts', 15, 16),
  'kill at the request: callee for 70 s': occurs('callee restarts', 70, 71),
  'kill at the reply: caller for 100 ms': atReply('caller restarts'),
  'kill at the reply: callee for 100 ms': diesAfterReply,
  'kill at the reply: callee for 100 ms (before it)': diesBeforeReply,

  'deploy at the request: caller for 100 ms': atRequest('caller gets SIGTERM'),
  'deploy at the request: callee for 100 ms (50 ms later)': both(
    atRequest('callee gets SIGTERM'),
    precedes('callee receives', 'callee gets SIGTERM'),
  ),
  'deploy at the reply: caller for 100 ms': atReply('caller gets SIGTERM'),
  'deploy at the reply: callee for 100 ms': atReply('callee gets SIGTERM'),

  ...listCrashVictims(
    'crash at the request: caller for 100 ms',
    'caller',
    atRequest('caller restarts'),
  ),
  ...listCrashVictims(
    'crash at the request: callee for 100 ms',
    'callee',
    atRequest('callee restarts'),
  ),
  ...listCrashVictims(
    'crash at the reply: caller for 100 ms',
    'caller',
    atReply('caller restarts'),
  ),
  ...listCrashVictims('crash at the reply: callee for 100 ms', 'callee', diesAfterReply),
  ...listCrashVictims(
    'crash at the reply: callee for 100 ms (before it)',
    'callee',
    diesBeforeReply,
  ),

  'restart at the request: callee for 2 s': firstWriteFails,
  'restart at the reply: callee for 2 s (50 ms later)': secondWriteFails,
  'failover at the request: callee for 2 s': firstWriteFails,
  'failover at the reply: callee for 2 s (50 ms later)': secondWriteFails,
  'demotion at the request: callee for 15 s': firstWriteFails,
  'demotion at the reply: callee for 15 s (50 ms later)': secondWriteFails,
}
