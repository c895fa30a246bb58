import { at, clockJump, crash, minutes, ms, scenario } from 'lightcone'
import { backend, balancer, balancerClient } from 'lightcone/load-balancing'
import { type Exchange, error, expectRefusal, playScript } from './scripted-steps.ts'

const retry = { backoff: 0 }
const finalRejection = { reason: 'overloaded', isFinal: true } as const

const nodes = {
  plain: balancer({ servers: ['a'] }),
  once: balancer({ servers: ['a'], retry: { attempts: 1 } }),
  app: backend({ work: ms(2), calls: ['a', 'b'] }),
  client: balancerClient({ to: ['a'], deadline: ms(100) }),
  pair: balancer({ servers: ['a', 'b'], retry, timeout: ms(60) }),
  single: balancer({ servers: ['a'], policy: 'bounded-hash', retry, budget: {} }),
  guarded: balancer({ servers: ['a'], retry, breaker: { failures: 1 } }),
  // While c is in the rotation, it is always the better of two choices.
  scaled: balancer({ servers: ['a', 'b', 'c'], policy: 'two-choices', weights: { c: 100 }, retry }),
}

function expectForwarded(to: string, at: number, isFinal: boolean): Exchange {
  return {
    at,
    to,
    replies: { a: [{ reason: 'overloaded', isFinal }] },
    transcript: [
      `1 ${to} → a: attempt 1, 100 left`,
      `3 ${to} → user: overloaded${isFinal ? ', final' : ''}`,
    ],
  }
}

function scaleTo(at: number, version: number, servers: string[], reply: string): Exchange {
  return {
    at,
    to: 'scaled',
    message: { type: 'scaleTo', version, servers },
    transcript: [`1 scaled → user: ${reply}`],
  }
}

export default scenario({
  title: 'A retry goes to another server if there is one, and a final rejection stays final',
  faults: [
    at(ms(120), clockJump('client', minutes(1))),
    at(ms(900), crash('scaled', { lasts: ms(5) })),
  ],
  ...playScript(nodes, ['a', 'b', 'c'], {
    'a layer without retries forwards a rejection unchanged': ['plain', 'once', 'client'].flatMap(
      (to) => [expectForwarded(to, 10, true), expectForwarded(to, 20, false)],
    ),
    'a backend forwards a rejection unchanged, and makes no further call': [true, false].map(
      (isFinal, index) => ({
        at: 10 + 10 * index,
        to: 'app',
        replies: { a: [{ reason: 'overloaded', isFinal }] },
        transcript: [
          '3 app → a: attempt 1, 98 left',
          `5 app → user: overloaded${isFinal ? ', final' : ''}`,
        ],
      }),
    ),
    'a timeout without retries is not final, and a late response is ignored': [
      'plain',
      'client',
    ].map((to) => ({
      at: 100,
      to,
      replies: { a: [{ after: 110 }] },
      transcript: [`1 ${to} → a: attempt 1, 100 left`, `101 ${to} → user: timed out`],
    })),
    'a request without time left is not forwarded': [
      { ...expectRefusal('plain', 30, 'timed out'), timeLeft: 0 },
    ],
    'a repeated rejection causes one retry': [
      {
        at: 10,
        to: 'pair',
        replies: { a: [error, { ...error, after: 1 }], b: [{ after: 5 }, { after: 6 }] },
        transcript: [
          '1 pair → a: attempt 1, 60 left',
          '3 pair → b: attempt 2, 60 left',
          '10 pair → user: response',
        ],
      },
    ],
    'a retry does not advance the round robin, and a final rejection is not retried': [
      {
        at: 30,
        to: 'pair',
        replies: { b: [finalRejection] },
        transcript: ['1 pair → b: attempt 1, 60 left', '3 pair → user: overloaded, final'],
      },
    ],
    'a retry gets the remaining time, and none follows the deadline': [
      {
        at: 40,
        to: 'pair',
        replies: { a: [], b: [] },
        transcript: [
          '1 pair → a: attempt 1, 60 left',
          '61 pair → b: attempt 2, 40 left',
          '101 pair → user: timed out, final',
        ],
      },
    ],
    'the only server gets all three attempts': [
      {
        at: 1,
        to: 'single',
        replies: { a: [error] },
        transcript: [
          '1 single → a: attempt 1, 100 left',
          '3 single → a: attempt 2, 98 left',
          '5 single → a: attempt 3, 96 left',
          '7 single → user: error, final',
        ],
      },
    ],
    'retries stop once five of ten tokens are spent': [
      {
        at: 20,
        to: 'single',
        replies: { a: [error] },
        transcript: [
          '1 single → a: attempt 1, 100 left',
          '3 single → a: attempt 2, 98 left',
          '5 single → user: error, final',
        ],
      },
    ],
    'the refusal of a retry is final, and that of a first attempt is not': [
      {
        at: 10,
        to: 'guarded',
        replies: { a: [error] },
        transcript: ['1 guarded → a: attempt 1, 100 left', '3 guarded → user: breaker open, final'],
      },
      expectRefusal('guarded', 20, 'breaker open'),
    ],
    // If the balancer still avoided a, it would take b or c at random instead of comparing them.
    'a retry compares two servers after the failed one has left the rotation': [
      scaleTo(700, 1, ['a'], 'version 1, awaits []'),
      ...Array.from({ length: 12 }, (_, index) => ({
        at: 710 + index,
        to: 'scaled',
        replies: { a: [{ ...error, after: 30 }] },
        transcript: [
          '1 scaled → a: attempt 1, 100 left',
          '33 scaled → c: attempt 2, 68 left',
          '35 scaled → user: response',
        ],
      })),
      scaleTo(730, 2, ['b', 'c'], 'version 2, awaits [a]'),
    ],
    'the server list and its version survive a restart': [
      scaleTo(800, 3, ['b'], 'version 3, awaits []'),
      scaleTo(910, 2, ['b', 'c'], 'version 3, awaits []'),
      {
        at: 920,
        to: 'scaled',
        transcript: ['1 scaled → b: attempt 1, 100 left', '3 scaled → user: response'],
      },
    ],
  }),
})
