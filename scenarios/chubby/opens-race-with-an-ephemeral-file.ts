import { at, constant, crash, degrade, delayMessages, ms, scenario } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import { call, defineScriptedCell, describeFile, done, opened, refused } from './scripted-users.ts'

// A commit takes 20 ms, so calls reach the master while earlier changes are uncommitted.

const replicas = ['n1', 'n2', 'n3']
const deleted = describeFile('deleted')
const kept = describeFile('kept')
const closed = describeFile('closed')
const abandoned = describeFile('abandoned')

const ephemeral = { ephemeral: true }
const missing = refused(/there is no \//)

/** A call whose response may wait for a commit. */
const slowCall = (time: number, request: { type: string }, expected: object) =>
  call(time, request, expected, [time, time + 50])

export default scenario({
  title: 'Opens and closes of an ephemeral file take effect in order while the log is behind',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { servers: 3, lease: ms(600) }, client: { retryEvery: ms(250) } },
    {
      ann: [
        slowCall(1_310, deleted.create(ephemeral), opened),
        call(1_410, deleted.close, done(null)),
        // The only handle is closed while Bob's open is uncommitted.
        slowCall(1_560, kept.create(ephemeral), opened),
        call(1_583, kept.close, done(null)),
        // A duplicate of this open is committed after the close.
        slowCall(1_810, closed.create(ephemeral), opened),
        call(1_833, closed.close, done(null)),
        // A close that is requested while a second open is pending drops the handle of both.
        call(2_000, kept.open, opened),
        call(2_010, kept.open, opened),
        call(2_011, kept.close, done(null)),
        call(2_050, kept.read, refused(/not open/)),
      ],
      bob: [
        // The deletion is proposed, but not committed.
        slowCall(1_415, deleted.open, missing),
        slowCall(1_570, kept.create(ephemeral), opened),
        call(1_700, kept.read, done({ contents: '' })),
        // The absence is not cached while the creation is uncommitted.
        call(1_815, closed.open, missing),
        call(1_960, closed.open, missing),
        call(2_550, abandoned.open, missing),
      ],
      // This file is deleted once the end of Cat's session is committed.
      cat: [slowCall(1_310, abandoned.create(ephemeral), opened)],
    },
  ),
  faults: [
    at(ms(1_200), degrade({ latency: constant(ms(10)) }, { from: replicas, to: replicas })),
    at(ms(1_809), delayMessages({ type: 'call', duplicate: true, by: ms(10), lasts: ms(2) })),
    at(ms(1_400), crash('cat')),
  ],
  until: ms(2_600),
})
