// Compares a steered run that passes with the saved steps that it followed.

import { mapToIndexes, sortBy } from '../../simulator/data/collections.ts'
import type { SteeredRun } from '../steps/steered-run.ts'
import { needsCause, type Step, type StepList, type StepName, toStepKey } from '../steps/step.ts'
import type { StepTracker } from '../steps/step-tracker.ts'

export interface Progress {
  /** How many steps of the slice occurred, in order. */
  readonly count: number
  /**
   * Whether the code has ended the path to the failure: the last step was reached, or a reached step
   * no longer causes its successor. Otherwise the run has merely missed that path.
   */
  readonly isConclusive: boolean
  /** A clause that names the step. */
  readonly reason: string
}

/**
 * @param slice The ids of the steps that suffice for the failure.
 * @param hasRenamings If so, a successor may be missing only because a name was matched wrongly.
 */
export function measureProgress(
  steps: readonly Step[],
  slice: ReadonlySet<number>,
  steered: SteeredRun,
  hasRenamings: boolean,
): Progress {
  const { tracker, unarmed } = steered
  const positions = mapToIndexes(tracker.taken.map(({ id }) => id))
  const caused = new Set(tracker.listInputs().map(({ key }) => key))
  const path = steps.filter(({ id, kind }) => slice.has(id) && kind !== 'boot')
  for (const [count, step] of path.entries()) {
    const stop = (isConclusive: boolean, reason: string) => ({ count, isConclusive, reason })
    const position = positions.get(step.id)
    if (position === undefined) {
      const cause = steps[step.cause - 1]
      const isUncaused = !caused.has(toStepKey(step)) || unarmed.has(step)
      // Code that differs from its very first step says nothing about the bug.
      return cause && positions.has(cause.id) && isUncaused && count > 0 && !hasRenamings
        ? stop(true, `${describeStep(cause)} no longer leads to ${describeStep(step)}`)
        : stop(false, `${describeStep(step)} is no longer reached`)
    }
    const misplaced = steered.findMisplacedFault(step, tracker.taken[position]!.at)
    if (misplaced)
      return stop(
        false,
        `${describeStep(step)} and the ${misplaced.fault.type} of that node have changed their order`,
      )
    const overtaken = path
      .slice(0, count)
      .find((earlier) => isOrdered(earlier, step) && positions.get(earlier.id)! > position)
    if (overtaken)
      return stop(false, `${describeStep(step)} now precedes ${describeStep(overtaken)}`)
  }
  const reason = `its last step, ${describeStep(path.at(-1) ?? steps.at(-1)!)}, is reached and passes`
  return { count: path.length, isConclusive: true, reason }
}

/** Steering cannot order the steps of one instant, jobs, or the messages of a node to itself. */
function isOrdered(earlier: Step, later: Step): boolean {
  const isLocal = (step: Step) => needsCause(step) && step.from === step.node
  return earlier.node === later.node || (earlier.at < later.at && ![earlier, later].some(isLocal))
}

/**
 * Finds a saved name that the code no longer uses, and the new name of what the same step now sends
 * to the same node, or of the timer that it sets.
 */
export function findRenaming(
  { steps, losses }: StepList,
  tracker: StepTracker,
  known: ReadonlySet<string>,
): [old: StepName, name: string] | undefined {
  const inputs = tracker.listInputs()
  const isInUse = ({ kind, node, name }: StepName) => {
    const { on, timeout, isExternal } = tracker.getInstance(node).spec.definition
    const hasHandler = !isExternal && (kind === 'timeout' ? timeout : on).has(name)
    return hasHandler || inputs.some((input) => input.kind === kind && input.name === name)
  }
  const order = mapToIndexes([...known])
  const listed = sortBy([...steps, ...losses], ({ name }) => order.get(name) ?? 0)
  const pairs = inputs
    .filter(({ name }) => !known.has(name))
    .flatMap((input) =>
      listed
        .filter(
          ({ cause, kind, node }) =>
            cause === input.cause && kind === input.kind && node === input.node,
        )
        .filter((old) => !isInUse(old))
        .map((old) => ({ old, input })),
    )
  // One step may set several timers, which their delays tell apart.
  const hasSameDelay = ({ old, input }: (typeof pairs)[number]) => {
    const { delay } = old as Step
    return input.kind === 'timeout' && delay >= input.delayMin && delay <= input.delayMax
  }
  const pair = pairs.find(hasSameDelay) ?? pairs[0]
  return pair && [pair.old, pair.input.name]
}

function describeStep({ kind, node, from, name, nth }: Step): string {
  switch (kind) {
    case 'boot':
      return `the ${nth > 1 ? 'restart' : 'start'} of ${node}`
    case 'deliver':
      return `'${name}' from ${from} to ${node}`
    case 'timeout':
      return `the timeout '${name}' of ${node}`
    case 'work':
      return `the work ${name && `'${name}' `}of ${node}`
  }
}
