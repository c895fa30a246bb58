import { type ExpectStatic, expect } from 'vitest'
import { observeModuleReads } from '../../platform/corpus/region/module-reads.ts'
import type { Model } from '../../simulator/checkers/linearizability/model.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { watchForStalls } from './stall-notice.ts'
import { liftTimeoutForDebugger, muteIfReplaying } from './step-debugging.ts'
import { watchForSkippedReplay } from './test-file-end.ts'
import { toHaveExercised } from './vitest/exercised.ts'
import { type LinearizableMatcherOptions, toBeLinearizable } from './vitest/linearizable.ts'
import { type Replayable, toReplayIdentically } from './vitest/replay-identically.ts'
import { type ExplainedOptions, toUphold, type UpholdOptions } from './vitest/uphold.ts'

expect.extend({ toUphold, toBeLinearizable, toHaveExercised, toReplayIdentically })
observeModuleReads()
watchForStalls()
muteIfReplaying()
liftTimeoutForDebugger()
watchForSkippedReplay()

/**
 * The return type of vitest's own matchers on this assertion: a promise after `.resolves` in vitest
 * 5.
 */
type MatcherResult<Assertion> = Assertion extends { toBeDefined: () => infer Result }
  ? Result
  : Asymmetric

/** The return type of an asymmetric matcher, which can replace any expected value. */
type Asymmetric = ReturnType<ExpectStatic['anything']>

/** The matchers that importing `lightcone/vitest` adds to `expect`. */
interface LightconeMatchers {
  /**
   * Asserts that a scenario passes as under `lightcone run`, and that its seeds exercise each
   * property under `holds`; or that a run violates none of those. Given a property, checks only that
   * one. A failure is shrunk and explained.
   *
   * @example
   * ```ts
   * expect(lock).toUphold()
   * expect(lock).toUphold('mutual exclusion', { seeds: 200 })
   * ```
   */
  toUphold: (
    ...args: [options?: UpholdOptions] | [property: Property | string, options?: UpholdOptions]
  ) => MatcherResult<this>
  /** Asserts that a run's history, or a plain history, is linearizable with respect to `model`. */
  toBeLinearizable: <State, Input, Output>(
    model: Model<State, Input, Output>,
    options?: LinearizableMatcherOptions,
  ) => MatcherResult<this>
  /**
   * Asserts that a run, a batch or some seed of a scenario reached a `sometimes` property,
   * evaluated a property where it could have failed, or injected a kind of fault.
   */
  toHaveExercised: (
    what: Property | string,
    options?: { readonly seeds?: number },
  ) => MatcherResult<this>
  /**
   * Asserts determinism: a run, or a scenario with a seed, has the same trace hash when repeated as
   * is, with immutable states, and with trace recording.
   */
  toReplayIdentically: () => MatcherResult<this>
}

declare module 'vitest' {
  // Without type parameters, this merges with vitest 4's `Matchers<T>` and 5's `Matchers<R, T>`.
  interface Matchers extends LightconeMatchers {}
  /** For use as asymmetric matchers: `toEqual({ run: expect.not.toUphold(…) })`. */
  interface AsymmetricMatchersContaining extends LightconeMatchers {}
}

export { type TestSuiteOptions, testSuite } from './vitest/test-suite.ts'
export type { ExplainedOptions, LinearizableMatcherOptions, Replayable, UpholdOptions }
