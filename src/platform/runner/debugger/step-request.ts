// The user's request to stop a debugger at a step, and the response to it.

import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { isDebugging } from '../../processes/debugging.ts'
import type { LocatedSteps } from './step-methods.ts'

/**
 * @param setting The flag or variable that has the text.
 * @throws UsageError unless it is a whole number from 1.
 */
export function parseStepNumber(text: string, setting: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new UsageError(
    `Expected ${setting} to be the number of a step in the report, such as 12, got '${text}'.`,
  )
}

/** Returns the number of a late step, as the example in a report's command. */
export function suggestStep(steps: readonly SummaryStep[]): number {
  return steps.findLastIndex(({ kind, isFault }) => kind !== 'fault' && !isFault) + 1 || 1
}

/** @param attachCommand Repeats the request in a process that waits for a debugger. */
export function describeStop(
  number: number,
  { steps, stop }: LocatedSteps,
  attachCommand: string,
): string {
  const refusal = `A debugger cannot stop at step ${number}`
  if (number > steps.length) return `${refusal}: the report has ${pluralize(steps.length, 'step')}.`
  if (stop === undefined)
    return `${refusal}: it ${steps[number - 1]!.kind === 'fault' ? 'is a fault, and ' : ''}runs none of your code. Choose a step in which one of your nodes handles a message or a timer.`
  const location = `Step ${number} begins ${stop.name && `in ${stop.name}, `}at ${stop.source}.`
  if (isDebugging()) return location
  return [
    `${location} No debugger is attached.`,
    "To stop there, repeat the command in VS Code's JavaScript Debug Terminal. Or run this, and open chrome://inspect:",
    `  ${attachCommand}`,
  ].join('\n')
}
