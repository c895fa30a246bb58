import { expect, test } from 'vitest'
import { measureWork } from '../../../../src/platform/runner/threads/work-clock.ts'

test.for([
  ['a busy thread counts its CPU time', 200, 250, 1, 200],
  ["V8's own threads add nothing beyond the elapsed time", 700, 250, 1, 250],
  ['a pause counts only the work around it', 100, 6_250, 1, 100],
  ['threads that share a core count their share', 240, 250, 4, 60],
  ['threads with a core each count the elapsed time', 1_000, 250, 4, 250],
  ['threads that share a tenth of a core count their share', 25, 250, 4, 6.25],
  ['threads that are all blocked count a tenth each', 1, 250, 4, 25],
  ['a blocked thread counts a tenth of the interval', 0, 250, 1, 25],
  ['a blocked thread counts no more for a pause', 0, 6_250, 1, 25],
] as const)('%s', ([, cpuMs, elapsedMs, busyThreads, workMs]) => {
  expect(measureWork(cpuMs, elapsedMs, busyThreads)).toBe(workMs)
})
