import { at, crash, delayMessages, ms, scenario, seconds } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import {
  call,
  defineScriptedCell,
  describeFile,
  done,
  event,
  opened,
  refused,
} from './scripted-users.ts'

const lock = describeFile('lock')
const data = describeFile('data')
const ephemeral = describeFile('ephemeral')
const forbidden = describeFile('forbidden')
const deleted = describeFile('deleted')

const failover = [2_000, 3_000] as const
const missing = refused(/there is no \//)

export default scenario({
  title:
    'Handles, locks, sequencers and results survive a failover, unless an ACL forbids the open',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: seconds(1), sweepAfter: seconds(1) } },
    {
      ann: [
        call(1_000, lock.create(), opened),
        call(1_000, data.create(), opened),
        call(1_000, ephemeral.create({ ephemeral: true }), opened),
        call(1_100, lock.acquire(), done(lock.sequencer(1))),
        call(
          1_110,
          ephemeral.request('setSequencer', { sequencer: lock.sequencer(1) }),
          done(null),
        ),
        call(1_200, data.write('first'), done(2)),
        // The old master applies this write, and the new one answers it.
        call(1_990, data.write('second'), done(3), failover),
        ...[lock, data, ephemeral].map((file) => event(failover, file.failOver, 1_000)),
        call(3_100, ephemeral.read, done({ contents: '' })),
        call(3_100, data.write('third'), done(4)),
        call(3_200, lock.release, done(true)),
        call(3_300, ephemeral.read, refused(/held no more/)),
        call(4_300, ephemeral.close, done(null)),
        call(4_350, ephemeral.open, missing),
      ],
      bob: [
        call(1_050, lock.open, opened),
        call(1_150, lock.acquire(), done(lock.sequencer(2)), [3_200, 3_230]),
        call(1_050, deleted.create(), opened),
        call(1_060, deleted.request('delete'), done(null)),
        call(1_050, forbidden.create({ ephemeral: true, acl: { write: 'nobody' } }), opened),
        ...[lock, deleted, forbidden].map((file) => event(failover, file.failOver, 1_050)),
        // Opening it again for the new master has not created the file.
        call(3_100, deleted.open, missing),
        // The file lasts until the sweep.
        call(3_100, forbidden.read, done({ contents: '' })),
        call(4_200, forbidden.read, refused(/is gone/)),
      ],
      cat: [
        call(1_050, data.open, opened),
        event([1_200, 1_230], data.modified, 1_050),
        call(1_300, data.read, done({ contents: 'first' })),
        call(1_400, data.close, done(null)),
        call(2_020, data.open, opened, failover),
        // Before the sweep, closing the only known handle of an inherited file does not delete it.
        call(3_010, forbidden.request('open', { mode: 'read' }), opened),
        call(3_040, forbidden.close, done(null)),
        call(3_050, data.read, done({ contents: 'second', contentGeneration: 3 })),
        event([3_100, 3_130], data.modified, 2_020),
        call(3_150, data.read, done({ contents: 'third' })),
        call(3_160, data.close, done(null)),
        call(4_200, ephemeral.open, opened),
        call(4_210, ephemeral.close, done(null)),
      ],
    },
  ),
  faults: [
    at(ms(1_985), delayMessages({ type: 'returned', to: ['ann'], by: seconds(2), lasts: ms(15) })),
    at(seconds(2), crash('n1', { lasts: ms(10) })),
    // Cat's open is served only after Ann's repeated write, whose event it would otherwise get.
    at(seconds(2), delayMessages({ type: 'call', from: ['cat'], by: ms(900), lasts: ms(850) })),
  ],
  until: ms(4_500),
})
