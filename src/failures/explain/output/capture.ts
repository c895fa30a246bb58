// Discards what the nodes of many runs print, or collects the lines of one run with their events.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { withPrinter } from '../../../simulator/simulation/simulated-console.ts'
import { activeSimulation, type Simulation } from '../../../simulator/simulation/simulation.ts'
import type { Journal, TraceEvent } from '../../../simulator/trace/journal.ts'
import { handlerKinds } from '../causal-trace.ts'
import { formatArguments, splitLines } from './printed-lines.ts'

/** The output of one call such as `console.log`. */
export interface PrintedCall {
  /** The latest event in which a node's code has run; `null` while the first states are created. */
  readonly step: {
    readonly index: number
    readonly at: Micros
    readonly node: string | null
  } | null
  readonly lines: readonly string[]
}

export interface QuietResult<Result> {
  readonly result: Result
  /** Whether simulated code has printed anything. */
  readonly hasPrinted: boolean
  /** The first run that printed after its start. */
  readonly printingRun: { readonly scenario: Scenario; readonly plan: Plan } | null
}

/** Discards what simulated code prints during `body`, without formatting it. */
export function discardOutput<Result>(body: () => Result): QuietResult<Result> {
  let hasPrinted = false
  let printingRun: QuietResult<Result>['printingRun'] = null
  const result = withPrinter(() => {
    hasPrinted = true
    printingRun ??= activeSimulation && {
      scenario: activeSimulation.scenario,
      plan: activeSimulation.plan,
    }
  }, body)
  return { result, hasPrinted, printingRun }
}

/** Passes on what the one recorded run of `body` prints, but not the reruns that it starts. */
export function captureOutput<Result>(
  receive: (call: PrintedCall) => void,
  body: () => Result,
): Result {
  let observed: Simulation | null = null
  return withPrinter((values) => {
    observed ??= activeSimulation
    if (activeSimulation !== observed) return
    const journal = observed?.journal
    receive({
      step: journal ? findLatestStep(journal) : null,
      lines: splitLines(formatArguments(values)),
    })
  }, body)
}

function findLatestStep(journal: Journal): TraceEvent | null {
  for (let index = journal.length - 1; index >= 0; index--) {
    const event = journal.at(index)!
    if (handlerKinds.has(event.kind)) return event
  }
  return null
}
