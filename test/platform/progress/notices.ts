import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { noticeSettings } from '../../../src/platform/progress/slow-run-notice.ts'
import { emptyFolder } from '../../real-code/programs/inline-programs.ts'

let titleCount = 0

/** Each title has its own schedule of notices. */
export const createTitle = () => `test ${++titleCount}`

/** Makes a notice due in the first run after about 270 events, with a sample of 100. */
const jumpOnce = (reads: number) => (reads < 20 ? 0 : Math.min(6_000, 5_000 + 10 * (reads - 20)))

export const advanceBy = (stepMs: number) => (reads: number) => stepMs * reads

/** Returns the notices of some work, under a clock that depends on how often it has been read. */
export async function collectNotices<Result>(work: () => Result, readClockMs = jumpOnce) {
  const file = join(emptyFolder(), 'notices')
  const original = { ...noticeSettings }
  let reads = 0
  noticeSettings.descriptor = openSync(file, 'w')
  noticeSettings.readClockMs = () => readClockMs(++reads)
  try {
    const result = await work()
    const notices = readFileSync(file, 'utf8').match(/^lightcone: .*\n(?: {2}.*\n)*/gm) ?? []
    return { result, notices: [...notices] }
  } finally {
    closeSync(noticeSettings.descriptor)
    Object.assign(noticeSettings, original)
  }
}
