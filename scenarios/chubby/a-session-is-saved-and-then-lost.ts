import {
  at,
  clockJump,
  crash,
  delayMessages,
  isolate,
  ms,
  pause,
  scenario,
  seconds,
} from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import {
  call,
  defineScriptedCell,
  describeFile,
  done,
  event,
  opened,
  refused,
  status,
} from './scripted-users.ts'

const file = describeFile('file')
const expired = refused(/session has expired/)
const failover = [2_600, 3_400] as const
const graceEnd = [6_080, 6_410] as const
const resumption = [9_000, 9_030] as const

export default scenario({
  title: 'A session survives jeopardy during a failover, but not a long partition or pause',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400) }, client: { gracePeriod: ms(1_500) } },
    {
      ann: [
        status([0, 1_000], 'safe'),
        call(1_000, file.create({ contents: 'first' }), opened),
        call(1_100, file.read, done({ contents: 'first' })),
        // The master is down: the cache serves reads until the lease ends.
        call(2_020, file.read, done({ contents: 'first' })),
        status([2_080, 2_410], 'jeopardy'),
        call(2_450, file.read, done({ contents: 'first' }), failover),
        status(failover, 'safe'),
        event(failover, file.failOver, 1_000),
        call(4_400, file.read, done({ contents: 'first' })),
        // Ann is cut off, and her wall clock jumps back.
        status([4_580, 4_910], 'jeopardy'),
        call(4_950, file.read, expired, graceEnd),
        call(4_960, file.write('lost'), expired, graceEnd),
        status(graceEnd, 'opening'),
        status([7_000, 7_130], 'safe'),
        call(7_300, file.read, refused(/not open/)),
        call(7_310, file.open, opened),
        call(7_320, file.read, done({ contents: 'second' })),
        // After the pause, this request runs before the overdue lease timer.
        call(8_001, file.read, expired, resumption),
        status(resumption, 'jeopardy'),
        status(resumption, 'opening'),
        status(resumption, 'safe'),
        call(9_100, file.open, opened),
        call(9_400, file.read, done({ contents: 'third' })),
      ],
      bob: [
        call(4_450, file.open, opened),
        // Each write waits until the session that caches the file has expired.
        call(4_520, file.write('second'), done(2), [4_590, 5_220]),
        call(8_100, file.write('third'), done(3), [8_390, 8_720]),
      ],
      // This result arrives during the pause, and is handled before the overdue lease timer.
      cat: [call(7_999, describeFile('other').create(), expired, resumption)],
    },
  ),
  faults: [
    at(seconds(2), crash('n1', { lasts: ms(600) })),
    at(ms(4_500), isolate('ann', { lasts: ms(2_500) })),
    at(ms(4_510), clockJump('ann', -seconds(3))),
    ...['ann', 'cat'].map((user) => at(seconds(8), pause(user, { lasts: seconds(1) }))),
    // A late notice of the old session's end must not end the new one.
    at(seconds(8), delayMessages({ type: 'sessionEnded', duplicate: true, by: ms(200) })),
  ],
  until: ms(9_500),
})
