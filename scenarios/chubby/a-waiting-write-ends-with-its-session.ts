import { at, delayMessages, isolate, ms, scenario } from 'lightcone'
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

const file = describeFile('file')
const other = describeFile('other')
const absent = describeFile('absent')

const missing = refused(/there is no \//)
const expired = refused(/session has expired/)

/** Ann's invalidations are late, but her KeepAlives still renew her session at the master. */
const invalidated = [2_300, 2_430] as const

export default scenario({
  title: 'A write waits for a cache until its own session has expired, and then has no effect',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400) } },
    {
      ann: [
        call(1_000, file.create({ contents: 'old' }), opened),
        call(1_000, other.create(), opened),
        call(1_100, file.read, done({ contents: 'old' })),
        call(1_100, other.read, done({ contents: '' })),
        call(1_100, absent.open, missing),
        event(invalidated, other.modified, 1_000),
        call(2_500, file.read, done({ contents: 'old' })),
        call(2_500, absent.open, missing),
      ],
      bob: [
        call(1_050, file.open, opened),
        // Bob is cut off after these calls, and the master ends his session.
        call(1_300, file.write('never'), expired, [2_200, 2_330]),
        call(1_300, absent.create(), expired, [2_200, 2_330]),
      ],
      cat: [
        call(1_050, file.open, opened),
        call(1_050, other.open, opened),
        // A read during the wait is not cached, and a second file has its own invalidation.
        call(1_350, file.read, done({ contents: 'old' })),
        call(1_400, other.write('new'), done(2), invalidated),
      ],
    },
  ),
  faults: [
    at(ms(1_299), delayMessages({ type: 'kept', to: ['ann'], by: ms(2_000), lasts: ms(1_000) })),
    at(ms(1_305), isolate('bob', { lasts: ms(900) })),
  ],
  until: ms(2_600),
})
