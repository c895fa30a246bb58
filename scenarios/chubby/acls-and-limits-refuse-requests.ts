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

const readers = describeFile('acl/readers')
const writers = describeFile('acl/writers')
const admins = describeFile('acl/admins')
const directory = describeFile('private')
const file = describeFile('private/file')
const other = describeFile('private/other')
const late = describeFile('late')
const raced = describeFile('raced')

const acl = { read: 'readers', write: 'writers', change: 'admins' }
const openForReading = file.request('open', { mode: 'read' })
const tooLong = 'x'.repeat(256 * 1_024 + 1)
const denied = refused(/no right/)
const readOnly = refused(/reading only/)
const missing = refused(/there is no \//)

export default scenario({
  title: 'ACLs, read-only handles, missing directories and size limits refuse requests',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: seconds(1) } },
    {
      ann: [
        call(1_000, readers.create(), refused(/no directory/)),
        call(1_010, describeFile('acl').create(), opened),
        call(1_020, readers.create({ contents: 'ann\nbob' }), opened),
        // Bob's name is only a prefix of this entry.
        call(1_020, writers.create({ contents: 'bobby\nann' }), opened),
        call(1_020, admins.create({ contents: 'cat' }), opened),
        call(1_030, directory.create({ acl }), opened),
        // The file inherits the directory's ACL names.
        call(1_040, file.create({ contents: 'first' }), opened),
        call(1_050, file.create({ contents: 'ignored' }), opened),
        call(1_060, file.request('setAcl', { acl: {} }), denied),
        call(1_070, other.create({ acl: {}, ephemeral: true }), opened),
        call(1_080, describeFile('private/other/child').create(), refused(/no directory/)),
        call(1_090, directory.request('readDir'), done(['file', 'other'])),
        call(1_300, readers.write('ann\nbob\ncat'), done(2)),
        call(1_310, late.create(), opened),
        call(1_500, file.write(tooLong), refused(/256 kB/)),
        call(1_500, describeFile('large').create({ contents: tooLong }), refused(/256 kB/)),
        call(1_510, file.acquire('exclusive', 60_001), refused(/a minute/)),
        call(1_510, file.request('tryAcquire', { lockDelay: seconds(61) }), refused(/a minute/)),
        call(1_520, file.acquire('exclusive', 60_000), done(file.sequencer(1))),
        call(1_530, file.write('early', { ifGeneration: 2 }), refused(/generation 1/)),
        call(1_540, file.write('never', { ifGeneration: 0 }), refused(/generation 1/)),
        call(1_550, file.write('second', { ifGeneration: 1 }), done(2)),
        call(1_580, directory.request('delete'), refused(/has children/)),
        call(1_590, other.request('delete'), done(null)),
        call(1_620, directory.request('readDir'), done(['file'])),
        // This waits for Cat's cache, so the creations of Bob and Cat follow it in the log.
        call(1_650, raced.create({ ephemeral: true, acl: { write: 'admins' } }), opened),
        call(1_700, raced.close, done(null)),
      ],
      bob: [
        call(1_100, file.open, denied),
        call(1_110, file.read, refused(/not open/)),
        call(1_120, openForReading, opened),
        call(1_130, file.read, done({ contents: 'first', aclGeneration: 1 })),
        call(1_140, file.write('bob'), readOnly),
        call(1_140, file.request('delete'), readOnly),
        call(1_140, file.acquire('shared'), readOnly),
        call(1_140, file.tryAcquire, readOnly),
        call(1_150, describeFile('private/new').create(), denied),
        call(1_160, other.open, opened),
        call(1_400, file.read, done({ contents: 'first', aclGeneration: 2 })),
        call(1_410, file.open, opened),
        call(1_411, file.request('readDir'), done([])),
        // Events go to the latest open.
        event([1_550, 1_580], file.modified, 1_410),
        call(1_651, raced.create(), denied),
        // The refused open does not keep the ephemeral file.
        call(1_750, raced.open, missing),
      ],
      cat: [
        call(1_200, openForReading, denied),
        call(1_210, late.open, missing),
        call(1_220, late.open, missing),
        // Neither refusal outlasts its cause in the cache.
        call(1_350, openForReading, opened),
        call(1_350, late.open, opened),
        call(1_360, file.request('setAcl', { acl: {} }), done(2)),
        call(1_380, file.close, done(null)),
        call(1_600, raced.open, missing),
        call(1_651, raced.create(), opened),
        call(1_700, raced.close, done(null)),
      ],
    },
  ),
  until: ms(1_800),
})
