import {
  at,
  clog,
  cluster,
  guardedStore,
  lockWorker,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { chubby, chubbyLock } from 'lightcone/chubby'

const cell = ['n1'] as const
const chubbyWorker = lockWorker(chubbyLock)
const worker = (from: number, writes: number) =>
  chubbyWorker({
    service: { servers: cell, lockDelay: seconds(1), bug: 'takes-a-grant-in-jeopardy' },
    store: 'store',
    turns: 1,
    thinkTime: [from, from],
    writes,
  })

export default scenario({
  title: 'A client takes a lock whose grant arrives after its session has ended',
  nodes: {
    ...cluster(1, chubby()),
    first: worker(seconds(3), 100),
    second: worker(seconds(5), 3),
    third: worker(seconds(6), 800),
    store: guardedStore({ checksTokens: false }),
  },
  faults: [
    at(seconds(7), clog(cell, ['second'], { lasts: seconds(30) })),
    at(seconds(7), clog(['second'], cell, { lasts: seconds(30) })),
  ],
  until: seconds(40),
  violates: [mutualExclusionAtStore],
})
