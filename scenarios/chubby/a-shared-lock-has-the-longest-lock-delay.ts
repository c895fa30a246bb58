import { at, clockJump, crash, ms, scenario, seconds } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import { call, defineScriptedCell, describeFile, done, opened, refused } from './scripted-users.ts'

// Ann crashes at 2 s and Dan at 3 s. Cat waits for every lock, and gets each one when its
// lock-delay has ended.

const longFirst = describeFile('long-first')
const longLast = describeFile('long-last')
const longSurvives = describeFile('long-survives')
const reused = describeFile('reused')
const undelayed = describeFile('undelayed')
const released = describeFile('released')
const twoExpire = describeFile('two-expire')
const files = [longFirst, longLast, longSurvives, reused, undelayed, released, twoExpire]

type File = typeof longFirst

const openAll = (time: number) => files.map((file) => call(time, file.create(), opened))
const share = (time: number, file: File, lockDelayMs: number, generation = 1) =>
  call(time, file.acquire('shared', lockDelayMs), done(file.sequencer(generation, 'shared')))

/** A session ends 400 to 700 ms after its client's crash, and the lock-delay starts then. */
const waitFor = (file: File, crashAt: number, lockDelayMs: number, generation = 2) =>
  call(1_900, file.acquire(), done(file.sequencer(generation)), [
    crashAt + 390 + lockDelayMs,
    crashAt + 720 + lockDelayMs,
  ])

export default scenario({
  title: "An expired holder's lock waits for the longest lock-delay that its holders requested",
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400) } },
    {
      ann: [
        ...openAll(1_000),
        share(1_200, longFirst, 2_000),
        share(1_300, longLast, 2_000),
        share(1_300, longSurvives, 100),
        share(1_300, reused, 500, 2),
        call(1_300, undelayed.acquire(), done(undelayed.sequencer(1))),
        call(1_300, released.acquire('exclusive', 2_000), done(released.sequencer(1))),
        call(1_950, released.release, done(true)),
        share(1_300, twoExpire, 2_000),
      ],
      bob: [
        ...openAll(1_050),
        share(1_250, longFirst, 100),
        share(1_250, longLast, 100),
        share(1_250, longSurvives, 2_000),
        // The delay of an earlier generation does not carry over.
        share(1_200, reused, 2_000),
        call(1_250, reused.release, done(true)),
        ...[longFirst, longLast, longSurvives].map((file) => call(3_000, file.release, done(true))),
        call(3_500, longFirst.tryAcquire, refused(/^locked$/)),
      ],
      cat: [
        ...openAll(1_100),
        waitFor(longFirst, 2_000, 2_000),
        waitFor(longLast, 2_000, 2_000),
        waitFor(longSurvives, 2_000, 2_000),
        waitFor(reused, 2_000, 500, 3),
        waitFor(undelayed, 2_000, 0),
        call(1_900, released.acquire(), done(released.sequencer(2)), [1_950, 1_980]),
        // The second expiry starts the delay again.
        waitFor(twoExpire, 3_000, 2_000),
      ],
      dan: [call(1_150, twoExpire.open, opened), share(1_350, twoExpire, 2_000)],
    },
  ),
  faults: [
    at(seconds(2), crash('ann')),
    at(seconds(3), crash('dan')),
    at(ms(3_300), clockJump('n1', seconds(100))),
  ],
  until: seconds(6),
})
