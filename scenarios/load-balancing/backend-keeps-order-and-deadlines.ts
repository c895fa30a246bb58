import { at, clockJump, minutes, ms, percent, scenario } from 'lightcone'
import { backend } from 'lightcone/load-balancing'
import { type Exchange, error, expectRefusal, playScript } from './scripted-steps.ts'

const work = ms(10)

const nodes = {
  queued: backend({ work, slots: 2, queue: 2 }),
  unqueued: backend({ work, queue: 0 }),
  dropping: backend({ work }),
  keeping: backend({ work, dropsExpired: false }),
  broken: backend({ work, errors: percent(100) }),
  app: backend({ work, calls: ['a', 'b'] }),
}

function expectResponse(to: string, at: number, after: number): Exchange {
  return { at, to, transcript: [`${after} ${to} → user: response`] }
}

function expectLoad(to: string, at: number, load: number): Exchange {
  return {
    at,
    to,
    message: { type: 'healthCheck', round: 1 },
    transcript: [`1 ${to} → user: healthy, load ${load}`],
  }
}

export default scenario({
  title: 'A backend serves in order, sheds and drops by its options, and passes deadlines on',
  faults: [
    at(ms(15), clockJump('dropping', minutes(1))),
    at(ms(105), clockJump('app', minutes(1))),
    at(ms(220), clockJump('app', minutes(1))),
  ],
  ...playScript(nodes, ['a', 'b'], {
    'two requests run, two wait in order, and the next is shed': [
      expectResponse('queued', 10, 11),
      expectResponse('queued', 11, 11),
      expectResponse('queued', 12, 19),
      expectResponse('queued', 13, 19),
      expectRefusal('queued', 14, 'overloaded'),
    ],
    'the reported load includes the queue': [expectLoad('queued', 15, 4)],
    'without a queue, a request is shed only while the slot is busy': [
      expectResponse('unqueued', 10, 11),
      expectRefusal('unqueued', 15, 'overloaded'),
      expectResponse('unqueued', 25, 11),
    ],
    'a request that expires in the queue is dropped, and takes no time': [
      expectResponse('dropping', 10, 11),
      { at: 11, to: 'dropping', timeLeft: 9, transcript: [] },
      expectResponse('dropping', 12, 19),
    ],
    'without `dropsExpired` it is served': [
      expectResponse('keeping', 10, 11),
      { ...expectResponse('keeping', 11, 20), timeLeft: 5 },
    ],
    'errors are immediate, and health checks still pass': [
      expectRefusal('broken', 10, 'error'),
      expectLoad('broken', 20, 0),
    ],
    'calls get the remaining time, hold no slot, and ignore repeated replies': [100, 101].map(
      (at, index) => ({
        at,
        to: 'app',
        replies: { a: [{ after: 20 }, { after: 21 }, { ...error, after: 22 }], b: [{ after: 5 }] },
        transcript: [
          `${11 + 9 * index} app → a: attempt 1, ${90 - 9 * index} left`,
          `${33 + 9 * index} app → b: attempt 1, ${68 - 9 * index} left`,
          `${40 + 9 * index} app → user: response`,
        ],
      }),
    ),
    'a call times out at the deadline, and its late response is ignored': [
      {
        at: 200,
        to: 'app',
        replies: { a: [{ after: 120 }] },
        transcript: ['11 app → a: attempt 1, 90 left', '101 app → user: timed out'],
      },
    ],
    'no call is made without time left': [
      { at: 400, to: 'app', timeLeft: 10, transcript: ['11 app → user: timed out'] },
    ],
  }),
})
