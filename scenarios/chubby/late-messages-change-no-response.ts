import { at, crash, delayMessages, ms, scenario } from 'lightcone'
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

/** Delays the messages of a type from or to Ann that are sent within `lastsMs` after `time`. */
const delay = (time: number, type: string, byMs: number, lastsMs = 8, duplicate = false) =>
  at(
    ms(time - 1),
    delayMessages({
      type,
      ...(type === 'call' ? { from: ['ann'] } : { to: ['ann'] }),
      by: ms(byMs),
      lasts: ms(lastsMs),
      duplicate,
    }),
  )
const repeat = (time: number, type: string, byMs: number) => delay(time, type, byMs, 12, true)
const modified = (time: number, openedAt: number) =>
  event([time, time + 50], file.modified, openedAt)

export default scenario({
  title: 'Late and repeated messages, also of an earlier session, change no response or event',
  ...defineScriptedCell(
    chubbyClient,
    { cell: { lease: ms(400) } },
    {
      ann: [
        call(1_000, file.create(), opened),
        call(1_100, file.write('a'), done(2)),
        modified(1_150, 1_000),
        // Ann has restarted. The old result with this call's number, and the old event, come again.
        call(2_000, file.open, opened),
        call(2_090, file.read, done({ contents: 'b' }), [2_140, 2_170]),
        modified(2_300, 2_000),
        // An invalidation overtakes this result, which therefore is not cached.
        call(2_600, file.read, done({ contents: 'c' }), [2_680, 2_710]),
        modified(2_620, 2_000),
        call(2_800, file.read, done({ contents: 'd' })),
        // Calls take effect in order, although the first one is late.
        call(3_000, file.write('e'), done(6), [3_000, 3_070]),
        call(3_010, file.write('f'), done(7), [3_010, 3_070]),
        call(3_011, file.read, done({ contents: 'f' }), [3_011, 3_070]),
        call(3_200, file.acquire(), done(file.sequencer(1)), [3_200, 3_270]),
        call(3_210, file.release, done(true), [3_210, 3_270]),
        // Each of these is repeated after the call that undoes it.
        call(3_400, file.acquire(), done(file.sequencer(2))),
        call(3_420, file.release, done(true)),
        call(3_500, file.acquire(), done(file.sequencer(3))),
        call(3_600, file.request('getSequencer'), done(file.sequencer(3))),
        call(3_700, ephemeral.create({ ephemeral: true }), opened),
        call(3_750, ephemeral.close, done(null)),
        call(3_770, ephemeral.open, opened),
        call(3_900, ephemeral.read, done({ contents: '' })),
        call(3_950, ephemeral.close, done(null)),
        // This write arrives twice before Ann has its result.
        call(4_100, file.write('g'), done(8)),
        call(4_150, file.write('h', { ifGeneration: 1 }), refused(/generation 8/)),
        // The first write to a new file has an event, even at the last event's generation.
        call(4_200, ephemeral.create(), opened),
        call(4_230, ephemeral.write('old'), done(2)),
        call(4_260, ephemeral.request('delete'), done(null)),
        call(4_280, ephemeral.create(), opened),
        call(4_320, ephemeral.write('new'), done(2)),
        // This finds the file, and is repeated after Bob has deleted it.
        call(4_400, ephemeral.create(), opened),
        call(4_401, file.request('readDir'), done([])),
        // While an acquire is blocked, a close is repeated after the open that undoes it.
        call(4_560, file.release, done(true)),
        call(4_600, file.acquire(), done(file.sequencer(5)), [4_850, 4_880]),
        call(4_620, ephemeral.create({ ephemeral: true }), opened),
        call(4_680, ephemeral.close, done(null)),
        call(4_700, ephemeral.open, opened),
        call(4_720, file.request('readDir'), done([])),
        call(4_820, ephemeral.read, done({ contents: '' })),
      ],
      bob: [
        call(1_050, file.open, opened),
        modified(1_100, 1_050),
        call(1_150, file.write('b'), done(3)),
        call(2_300, file.write('c'), done(4)),
        call(2_620, file.write('d'), done(5)),
        event([3_000, 3_070], file.modified, 1_050),
        event([3_010, 3_070], file.modified, 1_050),
        call(3_720, ephemeral.open, opened),
        call(3_800, ephemeral.close, done(null)),
        call(4_000, ephemeral.open, refused(/there is no \//)),
        modified(4_100, 1_050),
        call(4_300, ephemeral.open, opened),
        event([4_320, 4_350], ephemeral.modified, 4_300),
        call(4_430, ephemeral.request('delete'), done(null)),
        call(4_520, ephemeral.open, refused(/there is no \//)),
        call(4_580, file.acquire(), done(file.sequencer(4))),
        call(4_650, ephemeral.open, opened),
        call(4_790, ephemeral.close, done(null)),
        call(4_850, file.release, done(true)),
      ],
    },
  ),
  faults: [
    repeat(1_100, 'returned', 1_000),
    repeat(1_150, 'kept', 1_000),
    at(ms(1_200), crash('ann', { lasts: ms(10) })),
    delay(2_090, 'returned', 50, 60),
    repeat(2_300, 'kept', 100),
    delay(2_600, 'returned', 80, 100),
    delay(3_000, 'call', 40),
    delay(3_200, 'call', 40),
    repeat(3_400, 'call', 60),
    repeat(3_420, 'call', 130),
    repeat(3_750, 'call', 80),
    repeat(4_100, 'call', 1),
    repeat(4_400, 'call', 60),
    repeat(4_680, 'call', 80),
  ],
  until: ms(4_900),
})
