// A handler may loop for ever in a run that shrinking has made up, and a test has no watchdog that
// could end its thread. So a timeout of `node:vm` interrupts such a run, which is then rejected like
// an invalid plan. The test has failed by then, so real time can change its report, but no verdict.

import { createContext, Script } from 'node:vm'
import { isDebugging } from '../../platform/processes/debugging.ts'
import { readRealClockMs } from '../../platform/progress/progress-log.ts'
import { endlessRunsMax } from '../../platform/runner/reports/budgeted-explanation.ts'
import { functionWatcher, withFunctionWatcher } from '../../simulator/node/function-watcher.ts'
import { discardTaskQueues } from '../../simulator/node/parts/task-queue.ts'
import { serviceWatcher, withServiceWatcher } from '../../simulator/node/service.ts'
import {
  createEndlessRunError,
  withLoopInterrupter,
} from '../../simulator/simulation/made-up-runs.ts'
import {
  hasOnlyModelledNodes,
  type Scenario,
} from '../../simulator/simulation/scenario/scenario.ts'

const timeoutMinMs = 3_000
/** A variation may have four times the events of the failing run, and a report traces each. */
const slowdownMax = 50

let caller: { readonly script: Script; readonly context: { body?: () => void } } | undefined

/** Limits the real time of each run that is made up for one failure. */
export class LoopLimit {
  private timeoutMs = timeoutMinMs
  private loopCount = 0
  private readonly canInterrupt: boolean

  constructor(scenario: Scenario) {
    // Interrupting async code aborts Node.js, and a child process would keep its unfinished step.
    this.canInterrupt = hasOnlyModelledNodes(scenario)
  }

  /** Each loop costs the whole timeout, so searches end after a few. */
  get isExhausted(): boolean {
    return this.loopCount >= endlessRunsMax
  }

  /** Runs the failing plan, and raises the timeout if that is slow. */
  calibrate<Result>(runFailure: () => Result): Result {
    const startedAt = readRealClockMs()
    const result = runFailure()
    const scaled = Math.ceil(slowdownMax * (readRealClockMs() - startedAt))
    this.timeoutMs = Math.max(this.timeoutMs, scaled)
    return result
  }

  /** Within `body`, a simulation that exceeds the timeout throws a `UsageError`. */
  apply<Result>(body: () => Result): Result {
    if (!this.canInterrupt || isDebugging()) return body()
    return withLoopInterrupter((events) => this.interrupt(events), body)
  }

  private interrupt<Result>(handleEvents: () => Result): Result {
    // With this name, reports do not take the script's frame for the user's.
    caller ??= {
      script: new Script('body()', { filename: 'node:lightcone' }),
      context: createContext({}),
    }
    const { script, context } = caller
    const options = { timeout: this.timeoutMs, displayErrors: false }
    let result!: Result
    context.body = () => {
      result = handleEvents()
    }
    try {
      // An interruption skips the `finally` blocks that restore these variables after a handler.
      withServiceWatcher(serviceWatcher, () =>
        withFunctionWatcher(functionWatcher, () => script.runInContext(context, options)),
      )
      return result
    } catch (error) {
      if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      discardTaskQueues()
      this.loopCount++
      throw createEndlessRunError()
    } finally {
      delete context.body
    }
  }
}
