// Runs the plan that is shown once more, to find the step in which a node prints each line.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { noteRun } from '../../replay/run-credentials.ts'
import type { Row } from '../summary/row.ts'
import { captureOutput, type PrintedCall } from './capture.ts'
import { OutputTail, printedLinesMax, quote } from './printed-lines.ts'

/** The console output of one run. Each list has a sign where it is cut. */
export interface RunOutput {
  /** The lines of the steps that are shown, by the index of the event. */
  readonly byStep: ReadonlyMap<number, readonly string[]>
  /** The other lines with their times and nodes, under a heading. Empty if there are none. */
  readonly elsewhere: readonly string[]
  /** All lines, as they were printed. */
  readonly lines: readonly string[]
}

/** The steps share `printedLinesMax`, but each may have this many. */
const stepLinesMin = 5
const otherLinesMax = 20
const otherLinesHeading = 'Printed in other steps of this run:'

/** That of a run which prints nothing. */
export const noOutput: RunOutput = { byStep: new Map(), elsewhere: [], lines: [] }

export function recordOutput(
  scenario: Scenario,
  plan: Plan,
  shown: readonly { readonly event: TraceEvent }[],
): RunOutput {
  const isShown = new Set(shown.map(({ event }) => event.index))
  const steps = new Map<number, OutputTail>()
  const [others, all] = [new OutputTail(), new OutputTail()]
  const print = ({ step, lines }: PrintedCall) => {
    all.add(lines)
    if (step && isShown.has(step.index))
      getOrCreate(steps, step.index, () => new OutputTail()).add(lines)
    else others.add(addOrigin(lines, step))
  }
  const options = { plan, record: true }
  const run = captureOutput(print, () => new Simulation(scenario, options).run())
  // A line may have a credential without its name.
  noteRun(scenario, run)
  const share = Math.max(stepLinesMin, Math.floor(printedLinesMax / steps.size))
  const otherLines = others.list(otherLinesMax).map(quote)
  return {
    byStep: new Map([...steps].map(([index, tail]) => [index, tail.list(share)])),
    elsewhere: otherLines.length === 0 ? [] : [otherLinesHeading, ...otherLines],
    lines: all.list(),
  }
}

/** Returns the quoted lines of each row of a summary. A row may stand for several steps. */
export function assignToRows({ byStep }: RunOutput, rows: readonly Row[]): string[][] {
  const remaining = new Map(byStep)
  return rows.map((row) =>
    row.steps.flatMap(({ event }) => {
      const lines = remaining.get(event.index) ?? []
      remaining.delete(event.index)
      return (event.index === row.event ? lines : addOrigin(lines, event)).map(quote)
    }),
  )
}

/** Whether a line of a story belongs to the console output. */
export function isPrintedLine(line: string): boolean {
  return /^ *> /.test(line) || line.trim() === otherLinesHeading
}

/** Puts the time and node of their step before some lines. */
export function addOrigin(lines: readonly string[], step: PrintedCall['step']): string[] {
  const origin = step ? `${formatTime(step.at)}, ${step.node}` : 'before the start'
  return lines.map((line) => `${origin}: ${line}`)
}
