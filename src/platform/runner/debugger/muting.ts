// A report needs many runs, and the user's breakpoints should fire in only one. No command of the
// inspector affects the breakpoints of another session. But V8 ignores all breakpoints and `debugger`
// statements while it evaluates a breakpoint's condition, so the other runs are executed inside one.
// `Runtime.evaluate` with `disableBreaks` would not do, because it holds back promise callbacks.

import { wrapActivities } from '../../../simulator/kernel/activity.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { activeSimulation, Simulation } from '../../../simulator/simulation/simulation.ts'
import { isDebugging } from '../../processes/debugging.ts'
import { DebugSession } from './debug-session.ts'

type Trampoline = (work: () => void) => void

/** Whether only `withBreakpoints` lets a simulation hit breakpoints. */
export let isMuted = false
/** Whether a condition is being evaluated. V8 postpones any termination until it has returned. */
export let isInBreakpointCondition = false

let debuggedSimulation: Simulation | undefined
/** Retained, because its breakpoint ends with it. */
let session: DebugSession | undefined
let callInCondition: Trampoline | undefined

/** Has no effect without a debugger. Returns a function that restores the previous setting. */
export function muteBreakpoints(shouldMute = true): () => void {
  const wasMuted = isMuted
  isMuted = shouldMute && isDebugging()
  wrapActivities(isMuted ? runActivity : null)
  return () => muteBreakpoints(wasMuted)
}

export function whileMuted<Result>(body: () => Result): Result {
  const restore = muteBreakpoints()
  try {
    return body()
  } finally {
    restore()
  }
}

/** Within `body`, one simulation hits breakpoints, but not the reruns that it starts. */
export function withBreakpoints<Result>(simulation: Simulation, body: () => Result): Result {
  debuggedSimulation = simulation
  try {
    return body()
  } finally {
    debuggedSimulation = undefined
  }
}

/** If breakpoints are muted, executes the one run that hits them. */
export function runForDebugger(scenario: Scenario, plan: Plan): void {
  if (!isMuted) return
  const simulation = new Simulation(scenario, { plan })
  withBreakpoints(simulation, () => simulation.run())
}

/** Each condition is a script that the user's debugger receives, so many runs should share one. */
export function runMuted<Result>(body: () => Result): Result {
  if (!isMuted || isInBreakpointCondition) return body()
  callInCondition ??= createTrampoline()
  // V8 evaluates no condition while the user's debugger is paused.
  let finish = body
  callInCondition(() => {
    isInBreakpointCondition = true
    try {
      const result = body()
      finish = () => result
    } catch (error) {
      finish = () => {
        throw error
      }
    }
    isInBreakpointCondition = false
  })
  return finish()
}

function runActivity<Result>(body: () => Result): Result {
  return activeSimulation === debuggedSimulation ? body() : runMuted(body)
}

/** Returns a function whose breakpoint calls its argument. */
function createTrampoline(): Trampoline {
  // A bundler would drop the parameter and the calls of an empty function literal.
  const trampoline = new Function('work', '') as Trampoline
  session = new DebugSession()
  // The URL keeps the condition's frame from counting as the user's in stack traces.
  session.watchCalls(trampoline, 'work()\n//# sourceURL=node:lightcone')
  return trampoline
}
