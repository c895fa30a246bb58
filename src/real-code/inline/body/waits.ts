// Implements `sim.sleep`, `sim.until` and `sim.always`.

import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import * as is from '../../../simulator/options/checks.ts'
import { checkResult, guardCondition } from '../checks/conditions.ts'
import { warnOfMissingValues } from '../checks/run-warnings.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { createUnfinishedError, getCaller } from '../node/sim-node.ts'
import type { Watchers } from '../node/watchers.ts'
import type { RunState } from '../run/run-state.ts'
import { captureStack, createRejection } from '../stack-frames.ts'

export class Waits {
  private readonly state: RunState
  private readonly watchers: Watchers
  private readonly incarnations: ReadonlyMap<string, Incarnation>
  /** The async nodes whose `handle.value` was read since the latest `sim.until` check began. */
  private readonly readNodes = new Set<string>()

  constructor(state: RunState, watchers: Watchers, incarnations: ReadonlyMap<string, Incarnation>) {
    this.state = state
    this.watchers = watchers
    this.incarnations = incarnations
  }

  /** Call it when the `handle.value` of an async node is read. */
  noteRead(node: string): void {
    this.readNodes.add(node)
  }

  sleep(duration: Micros): Promise<void> {
    is.time({ min: 0 })(duration, 'the duration of sim.sleep')
    const caller = getCaller(this.state)
    caller.refCount++
    const pending = new Promise<void>((resolve) =>
      caller.sleep(duration, () => {
        caller.refCount--
        resolve()
      }),
    )
    caller.unawaited?.add(pending)
    return pending
  }

  until(condition: () => unknown, timeout: Micros = Infinity): Promise<unknown> {
    is.callback()(condition, 'the condition of sim.until')
    is.limit(is.time({ min: 0 }))(timeout, 'the timeout of sim.until')
    const caller = getCaller(this.state)
    const origin = this.state.isDiagnostic ? captureStack() : null
    const { promise, resolve, reject } = Promise.withResolvers()
    const evaluate = guardCondition(this.state, condition, 'sim.until')
    const wait = this.state.beginWait('sim.until')
    let hasTimedOut = false
    const expire = () => {
      hasTimedOut = true
      const text = `The condition of sim.until was not met within ${formatTime(timeout)}`
      const error = createRejection('TimeoutError', text, origin)
      this.state.expiredWaits.set(error, wait)
      reject(error)
    }
    const delay = timeout + wait.extension
    const cancel = Number.isFinite(delay) ? caller.setTimer('sim.until', delay, expire) : null
    const check = () => {
      if (hasTimedOut) return true
      this.readNodes.clear()
      const value = evaluate()
      if (!value) return false
      const nodes = [...this.readNodes].map((name) => this.incarnations.get(name))
      warnOfMissingValues(caller, nodes)
      cancel?.()
      caller.wake(() => resolve(value))
      return true
    }
    const abandon = () => reject(createUnfinishedError('sim.until', origin))
    this.watchers.watch(caller, check, abandon, 'sim.until')
    return promise
  }

  always(test: Incarnation, check: () => unknown): void {
    is.callback()(check, 'the argument of sim.always')
    // Every trial of shrinking needs this stack, and only its first frames.
    const { isDiagnostic, settings } = this.state
    const origin = isDiagnostic || settings.stackTraces ? captureStack(true) : null
    const evaluate = guardCondition(this.state, check, 'sim.always')
    const checkInvariant = () => {
      try {
        checkResult(evaluate(), origin)
      } catch (error) {
        // The first evaluation is in the body, which might catch the error.
        this.state.fail(error)
        throw error
      }
      return false
    }
    this.watchers.watch(test, checkInvariant, undefined, 'sim.always')
  }
}
