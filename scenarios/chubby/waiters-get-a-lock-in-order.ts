import { ms, scenario, seconds } from 'lightcone'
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

const file = describeFile('lock')
const other = describeFile('other')
const [first, second, shared] = [file.sequencer(1), file.sequencer(2), file.sequencer(3, 'shared')]
const getSequencer = file.request('getSequencer')
const check = (sequencer: object) => file.request('checkSequencer', { sequencer })
const locked = refused(/^locked$/)
const stale = refused(/held no more/)

export default scenario({
  title: 'Waiters get a lock in order, and a sequencer is valid only while its lock is held',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: seconds(1) } },
    {
      ann: [
        call(1_000, file.create(), opened),
        call(1_100, file.acquire(), done(first)),
        call(1_120, getSequencer, done(first)),
        call(1_160, file.tryAcquire, done(first)),
        call(1_170, file.request('tryAcquire', { mode: 'shared' }), locked),
        // Closing the file keeps the lock.
        call(1_300, file.close, done(null)),
        call(1_320, file.release, refused(/not open/)),
        call(1_340, file.open, opened),
        call(1_360, check(first), done(true)),
        call(1_370, check(file.sequencer(1, 'shared')), done(false)),
        call(1_380, file.write('ann', { sequencer: first }), done(2)),
        call(1_500, file.release, done(true)),
        call(1_550, check(first), done(false)),
        call(1_560, file.write('late', { sequencer: first }), stale),
        // Once the handle's sequencer is stale, not even a cached read succeeds.
        call(1_600, file.read, done({ contents: 'ann', lockGeneration: 2 })),
        call(1_650, file.request('setSequencer', { sequencer: second }), done(null)),
        call(1_660, file.read, done({ contents: 'ann' })),
        call(1_730, file.read, stale),
        call(1_740, file.write('late'), stale),
        call(1_750, file.request('readDir'), stale),
        call(1_760, file.tryAcquire, stale),
        call(1_780, file.close, done(null)),
        call(1_790, file.open, opened),
        call(1_800, file.read, done({ contents: 'ann', contentGeneration: 2 })),
        // Opening the file again drops the handle's stale sequencer.
        call(1_810, file.request('setSequencer', { sequencer: second }), done(null)),
        call(1_820, file.open, opened),
        call(1_860, check(shared), done(true)),
        call(1_880, file.acquire(), refused(/is gone/), [1_900, 1_930]),
        call(1_950, file.create(), opened),
        call(1_970, file.acquire(), done(file.sequencer(4))),
        call(2_050, check(shared), done(false)),
        call(2_060, getSequencer, done(file.sequencer(4))),
      ],
      bob: [
        call(1_020, file.open, opened),
        call(1_120, getSequencer, refused(/not held/)),
        call(1_130, file.tryAcquire, locked),
        call(1_140, file.request('tryAcquire', { mode: 'shared' }), locked),
        call(1_150, file.release, done(false)),
        call(1_200, file.acquire(), done(second), [1_500, 1_530]),
        // A blocked acquire does not block other calls on the file.
        call(1_300, file.read, done({ contents: '' })),
        event([1_380, 1_410], file.modified, 1_020),
        call(1_700, file.release, done(true)),
        // Deleting a second lock does not reset the generations of the first.
        call(1_800, other.create(), opened),
        call(1_840, other.acquire(), done(other.sequencer(1))),
        call(1_930, other.request('delete'), done(null)),
        // A read through the old handle is not cached for the new one, nor is a read after a close.
        call(2_100, file.open, opened),
        call(2_101, file.read, refused(/is gone/)),
        call(2_150, file.read, done({ contents: '' })),
        call(2_200, file.close, done(null)),
        call(2_230, file.read, refused(/not open/)),
      ],
      cat: [
        call(1_400, file.open, opened),
        call(1_420, file.acquire('shared'), done(shared), [1_700, 1_730]),
        call(1_850, file.release, done(true)),
        call(1_870, getSequencer, refused(/not held/)),
      ],
      dan: [
        call(1_400, file.open, opened),
        call(1_440, file.acquire('shared'), done(shared), [1_700, 1_730]),
        call(1_870, getSequencer, done(shared)),
        call(1_900, file.request('delete'), done(null)),
        // The old handle gives no access to the new file.
        call(2_000, getSequencer, refused(/is gone/)),
        call(2_010, file.release, refused(/is gone/)),
        call(2_020, file.write('late'), refused(/is gone/)),
        call(2_060, file.read, refused(/is gone/)),
        call(2_100, file.open, opened),
        call(2_150, file.read, done({ contents: '' })),
      ],
    },
  ),
  until: ms(2_300),
})
