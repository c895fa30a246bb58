// The further runs that one run may need: to fit the heap, and to diagnose shared messages. A
// simulation starts some of them itself, so they get its constructor as an argument.

import { type Diagnostic, type DiagnosticSet, emitDiagnostic } from '../kernel/diagnostics.ts'
import { formatCount } from '../kernel/number-format.ts'
import type { Journal } from '../trace/journal.ts'
import type { Rerun, RunOutcome } from './isolation/message-mutation.ts'
import type { RealCodeLoops } from './loop/real-code-loops.ts'
import type { Plan } from './scenario/plan.ts'
import type { Scenario } from './scenario/scenario.ts'
import type { SimulationOptions } from './simulation-options.ts'

/** Creates a `Simulation`. */
export type Start<Run> = (
  scenario: Scenario,
  options: SimulationOptions,
) => {
  readonly plan: Plan
  readonly journal: Journal | null
  readonly diagnostics: DiagnosticSet
  readonly components: { readonly loops: RealCodeLoops }
  run(): Run
}

/** How many fast iterations a loop gets when its run is repeated for lack of memory. */
const fastIterations = 20_000

const slowedRunNote: Diagnostic = {
  code: 'slowed-run',
  subject: 'heap',
  message: `a loop of setImmediate filled the heap, so its run was repeated with loops that slow down after ${formatCount(fastIterations)} iterations. With a larger heap (--max-old-space-size), the same seed gives another run.`,
}

/**
 * Runs a simulation to its end. If a loop of `setImmediate` fills the heap, returns instead the run
 * in which such loops slow down, unless tools take part in the run.
 */
export function runWithinHeap<Run extends { readonly verdict: string }>(
  start: Start<Run>,
  scenario: Scenario,
  options: SimulationOptions,
): Run {
  const simulation = start(scenario, options)
  const run = simulation.run()
  const isAbandoned = simulation.components.loops.hasFilledHeap && run.verdict === 'undecided'
  if (!isAbandoned || options.watch || options.interceptor || options.fates) return run
  const { seed: _, ...others } = options
  const plan = { ...simulation.plan, throttleLoopsAfter: fastIterations }
  const rerun = start(scenario, { ...others, plan })
  rerun.diagnostics.collect(() => emitDiagnostic(slowedRunNote))
  return rerun.run()
}

/** Returns a function that repeats a run with another way of passing messages. */
export function createMessageRerun(
  start: Start<RunOutcome>,
  scenario: Scenario,
  options: SimulationOptions,
): Rerun {
  return (messages) => {
    if (messages !== 'frozen') return start(scenario, { ...options, messages }).run()
    // Without properties, the run ends only when a handler throws.
    const unchecked = { ...scenario, holds: [], violates: [], reaches: [] }
    const rerun = start(unchecked, { ...options, messages, record: true })
    const run = rerun.run()
    const last = [...rerun.journal!].findLast(({ kind }) => kind === 'violation')
    return { ...run, thrownIn: rerun.journal!.at(last?.cause ?? -1) ?? null }
  }
}
