// Under a debugger, an inline test that replays a failure hits breakpoints in one run only. That run
// comes last, because the earlier ones may still discover how the test's fakes behave.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { replayVariable } from '../../platform/corpus/inline-failure.ts'
import { muteBreakpoints } from '../../platform/runner/debugger/muting.ts'
import { readRequestedStep } from '../testing/step-debugging.ts'
import type { SimulatedOptions } from './simulated-options.ts'

/** Returns a function that restores the previous setting. */
export function muteIfReplaying({ replay }: SimulatedOptions): () => void {
  return muteBreakpoints(Boolean(readRequestedStep() ?? replay ?? process.env[replayVariable]))
}

/** A muted run cannot end an endless loop of promises. */
export function unmuteForEndlessLoop({ isEndlessLoop }: FailureRecord): void {
  if (isEndlessLoop) muteBreakpoints(false)
}
