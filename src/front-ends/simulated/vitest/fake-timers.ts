// vitest's fake timers inside `simulated()`. Those installed outside it are overridden by the
// virtual timers, so advancing or counting them would silently do nothing. Those that a node
// installs take the timers from the simulator. They also corrupt the process: between runs, and
// between the events of an explanation, the determinism guard restores the globals that it found,
// and vitest's next uninstall then deletes `Date` and `setTimeout`. So a node may keep fake timers
// only until its next `await`, and `vi.setSystemTime` changes the run instead of a global.

import { wrapFunctions } from '../../../real-code/inline/node/wrappers.ts'
import { runOutsideNodes } from '../../../real-code/inline/run/ownership.ts'
import { captureStack } from '../../../real-code/inline/stack-frames.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { findVitestExports } from './vitest-state.ts'

export const fakeTimerAdvice =
  'Remove the call: time is already virtual. Use sim.sleep, or inject a clockJump.'

/** Whether the fake timers are local to the running code, which installed them. */
let isLocal = false

export function wrapFakeTimers(): void {
  const vi = findVitestExports()?.vi
  if (vi === undefined) return
  for (const name in vi)
    if (/^(advanceTimers|run.*Timers|getTimerCount)/.test(name))
      wrapFunctions(vi, 'vi.', {
        [name](node, [time]: unknown[], callOriginal) {
          // Advancing by 0 is an idiom for running pending callbacks.
          if (isLocal || time === 0) return callOriginal()
          throw node.refuse(`called vi.${name}`, fakeTimerAdvice)
        },
      })
  wrapFunctions(vi, 'vi.', {
    // Helpers such as `vi.waitFor` advance the timers if they are fake.
    isFakeTimers: () => isLocal,
    getMockedSystemTime: ({ run: { frozenTime } }, _, callOriginal) =>
      frozenTime === undefined ? callOriginal() : new Date(frozenTime),
    useFakeTimers(node, _, callOriginal) {
      const origin = captureStack()
      const refuse = () =>
        node.refuse(
          'called vi.useFakeTimers',
          `${fakeTimerAdvice} Or call vi.useRealTimers before the next await, in a finally block.`,
          origin,
        )
      if (!isLocal && runOutsideNodes(vi.isFakeTimers)) throw refuse()
      isLocal = true
      Promise.resolve().then(() => {
        if (!isLocal) return
        vi.useRealTimers()
        refuse()
      })
      return callOriginal()
    },
    useRealTimers({ run }, _, callOriginal) {
      if (isLocal) callOriginal()
      isLocal = false
      run.frozenTime = undefined
      return vi
    },
    setSystemTime(node, [time]: [number], callOriginal) {
      if (isLocal) return callOriginal()
      if (runOutsideNodes(vi.isFakeTimers))
        throw node.refuse('called vi.setSystemTime', fakeTimerAdvice)
      node.run.frozenTime = +new Date(time)
      emitDiagnostic({
        code: 'suspicious-code',
        subject: 'vi.setSystemTime',
        message: `vi.setSystemTime stops Date on all nodes. ${fakeTimerAdvice}`,
      })
      return vi
    },
  })
}
