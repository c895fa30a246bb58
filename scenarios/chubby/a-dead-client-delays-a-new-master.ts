import { at, crash, ms, scenario, seconds } from 'lightcone'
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
const ephemeral = describeFile('ephemeral')

/** An election takes 150 to 700 ms, and a client may need a retry to find its winner. */
const afterElection = (time: number) => [time + 150, time + 900] as const

export default scenario({
  title: 'A dead client delays a new master by a lease, or by a long one after busyFrom sessions',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: seconds(1), longLease: seconds(3), busyFrom: 3, sweepAfter: ms(500) } },
    {
      ann: [
        call(1_000, file.create(), opened),
        event(afterElection(2_000), file.failOver, 1_000),
        call(2_050, file.write('first'), done(2), afterElection(3_000)),
        call(4_500, ephemeral.open, refused(/there is no \//)),
        // Bob's second session is the third in all, although only two are alive.
        event(afterElection(5_000), file.failOver, 1_000),
        call(5_050, file.write('second'), done(3), afterElection(8_000)),
      ],
      bob: [call(1_000, ephemeral.create({ ephemeral: true }), opened)],
    },
  ),
  faults: [
    at(seconds(2), crash('bob', { lasts: ms(2_500) })),
    at(seconds(2), crash('n1', { lasts: ms(10) })),
    at(seconds(5), crash('bob')),
    at(seconds(5), crash('n1', { lasts: ms(10) })),
  ],
  until: seconds(9),
})
