import { at, crash, delayMessages, ms, scenario, seconds } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import { call, defineScriptedCell, describeFile, done, event, opened } from './scripted-users.ts'

const file = describeFile('file')
const failover = [1_700, 2_700] as const
const oldResult = [2_790, 2_800] as const
const lastWrite = [2_950, 2_980] as const

/** Delays the messages of a type that are sent to a user from `time` on. */
const delay = (time: number, type: string, to: string, byMs: number, duplicate = false) =>
  at(ms(time), delayMessages({ type, to: [to], by: ms(byMs), lasts: ms(20), duplicate }))

export default scenario({
  title: 'A client ignores an earlier session that opens late, and caches nothing of an old master',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400) } },
    {
      ann: [
        call(1_200, file.create(), opened),
        call(1_400, file.write('a'), done(2)),
        call(1_500, file.write('b'), done(3)),
        event(failover, file.failOver, 1_200),
        call(2_950, file.write('c'), done(4)),
      ],
      bob: [
        call(1_250, file.open, opened),
        ...[1_400, 1_500, 2_950].map((time) => event([time, time + 30], file.modified, 1_250)),
        event(failover, file.failOver, 1_250),
      ],
      // The new master learns of a handle that the old one opened.
      cat: [call(1_690, file.open, opened, oldResult), event(lastWrite, file.modified, 1_690)],
      // The old master's result is not cached, because the new one would not invalidate it.
      dan: [
        call(1_600, file.open, opened),
        call(1_690, file.read, done({ contents: 'b' }), oldResult),
        event(failover, file.failOver, 1_600),
        event(lastWrite, file.modified, 1_600),
      ],
    },
  ),
  faults: [
    // The users boot once the cell has a master.
    ...['ann', 'bob'].map((user) => at(0, crash(user, { lasts: seconds(1) }))),
    // Ann restarts, and her first session is offered again before her second.
    delay(1_000, 'sessionOpened', 'ann', 100, true),
    at(ms(1_050), crash('ann', { lasts: ms(10) })),
    delay(1_055, 'sessionOpened', 'ann', 80),
    // Bob's first session arrives after he has opened the file in his second.
    delay(1_000, 'sessionOpened', 'bob', 300),
    // The old master's second notice comes again before the new master's second.
    delay(1_500, 'kept', 'bob', 1_300, true),
    at(ms(1_700), crash('n1', { lasts: ms(10) })),
    // The old master's results reach Cat and Dan before their retries reach the new one.
    ...['cat', 'dan'].map((user) => delay(1_685, 'returned', user, 1_100)),
    at(
      ms(1_700),
      delayMessages({ type: 'call', from: ['cat', 'dan'], by: seconds(2), lasts: ms(1_093) }),
    ),
  ],
  until: seconds(3),
})
