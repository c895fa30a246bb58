// Formats the steps of a counterexample as the model checker found them.

import type { Counterexample } from '../../../search/verify/counterexample.ts'
import { deadlock } from '../../../search/verify/states/checked-model.ts'
import type { Step } from '../../../search/verify/step.ts'
import { describeEndlessWait } from '../../../search/verify/unanswered-calls.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { describeStateChanges } from '../../../simulator/trace/state-changes.ts'
import { formatStep } from './step-text.ts'

const stateLengthMax = 400

export function hasChoices(steps: readonly Step[]): boolean {
  return steps.some(({ drawn }) => drawn !== undefined)
}

/** Formats the initial state, and then each step with its choices and changes. */
export function formatTrace(counterexample: Counterexample): string[] {
  const { steps, cycle } = counterexample
  const boots = steps.filter(({ type }) => type === 'begin')
  const width = Math.max(...boots.map(({ node }) => node.length))
  const lines = [
    '    initial state',
    ...boots.map(
      ({ node, after }) => `         ${node.padEnd(width)}  ${shortJson(after, stateLengthMax)}`,
    ),
    ...boots.flatMap((step) => (hasChoices([step]) ? `      0  ${formatStep(step)}` : [])),
  ]
  for (const [index, step] of steps.slice(boots.length).entries()) {
    if (index + boots.length === cycle) lines.push('    and then for ever')
    lines.push(`    ${String(index + 1).padStart(3)}  ${formatStep(step)}`)
    for (const change of describeStateChanges(step.before, step.after))
      lines.push(`           ${change}`)
  }
  if (typeof cycle === 'number' && hasChoices(steps.slice(cycle)))
    lines.push(
      '  Choices are not fair: a draw may have the same result for ever. If it cannot, limit that result with a counter in the state.',
    )
  return [...lines, ...listEndlessWaits(counterexample)]
}

/** Names the calls that are pending where the execution stops, or throughout its cycle. */
function listEndlessWaits({ property, steps, cycle }: Counterexample): string[] {
  if (property !== deadlock && cycle === undefined) return []
  const lastByNode = new Map(steps.map((step) => [step.node, step]))
  const cycleSteps = steps.slice(cycle ?? steps.length)
  const resumes = (node: string) =>
    cycleSteps.some((step) => step.node === node && step.type === 'deliver' && (step.call ?? 0) < 0)
  return [...lastByNode.values()].flatMap(({ node, pendingCall }) =>
    pendingCall === undefined || resumes(node) ? [] : `  ${describeEndlessWait(node, pendingCall)}`,
  )
}
