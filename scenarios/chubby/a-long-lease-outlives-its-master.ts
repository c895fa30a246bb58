import { at, crash, isolate, ms, scenario, seconds } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import {
  call,
  defineScriptedCell,
  describeFile,
  done,
  event,
  opened,
  status,
} from './scripted-users.ts'

// With three sessions the master grants long leases. Ann's last one lasts from 5.1 to 7.1 s, and
// Bob's session ends at 5.2 s. The next master has two sessions, so its own leases are short.

const file = describeFile('file')
const failover = [5_700, 6_400] as const
const inheritedLeaseEnd = [7_650, 8_700] as const

export default scenario({
  title: 'A busy master grants a long lease, which its idle successor does not shorten',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400), longLease: seconds(2), busyFrom: 3 } },
    {
      ann: [
        status([1_000, 1_030], 'safe'),
        call(1_100, file.create(), opened),
        // Ann stays out of jeopardy, so only the failover empties her cache.
        call(1_200, file.read, done({ contents: '' })),
        event(failover, file.failOver, 1_100),
        call(6_450, file.read, done({ contents: '' })),
        status(inheritedLeaseEnd, 'jeopardy'),
      ],
      bob: [],
      cat: [
        call(6_450, file.open, opened),
        // Ann is cut off, and caches the file.
        call(6_510, file.write('new'), done(2), inheritedLeaseEnd),
      ],
    },
  ),
  faults: [
    ...['ann', 'bob', 'cat'].map((user) => at(0, crash(user, { lasts: seconds(1) }))),
    at(ms(1_400), crash('bob')),
    at(ms(5_300), crash('n1', { lasts: ms(300) })),
    at(ms(6_500), isolate('ann')),
  ],
  until: ms(8_800),
})
