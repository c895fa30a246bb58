// Finds steps of a failing run that suffice for its failure. A slice is run alone: its steps occur at
// their times, among the faults of the nodes, and no other message arrives or timer fires. It counts
// only if each step receives the same message and has the same effects as in the run, and the last ends
// in the same violation.
//
// That alone would let a lease be held for ever, by omitting the timer that ends it. So a slice must
// also fail with the run's other timeouts put back, and with each timer of a fixed delay on time.
// But a timeout that is put back may postpone or cancel such a timer, as a heartbeat extends a lease.
// So a printed slice must also fail when only those timers fire that the omitted steps kept from
// firing, each at the end of its range.
//
// Jobs of `ctx.work` are put back with the timeouts. In the last check, each takes its own time, so
// the steps that delay or cancel a job stay if the failure needs that.
//
// A slice silences nodes at will, whatever the network allows. If silence alone violates the property,
// correct code would fail in it too, and the steps that explain the silence would be left out. The
// slice is then the whole run.

import { isInlineTest } from '../../search/runs/base-plan.ts'
import { getSteeredEventCost, runOverheads } from '../../search/runs/run-costs.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { ValueHash } from '../../simulator/data/value-hash.ts'
import type { States } from '../../simulator/faults/fault.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { dependsOnEnd, SilenceTest } from '../trials/silence.ts'
import type { RecordedSteps } from './record-steps.ts'
import { listLikelyRemovals, removeChunks, removeWithMessages } from './reduce-steps.ts'
import { SliceRun } from './slice-run.ts'
import { needsCause, type Step, toStepKey } from './step.ts'
import { hasChange, hasSameEffects, listDifferingFields, type StepEffects } from './step-effects.ts'

export interface SliceOptions {
  /** The most work, in events. If it runs out, the slice is sufficient but not minimal. */
  readonly budget: number
  /** The fields that the property read at the node of the violation. They must end as in the run. */
  readonly readFields?: readonly string[]
  /**
   * Whether a report prints it. Each step must then have the effects that it has in the run, and the
   * steps that keep a timer from preventing the failure stay.
   */
  readonly isPrinted?: boolean
  /** The search ends once no more than this many steps remain. */
  readonly lengthGoal?: number
  /** The test for this failure, if the caller has one. */
  readonly silence?: SilenceTest
  readonly stop?: () => boolean
}

/**
 * Which timers fire besides those of the slice. `recorded` are those that fire in the whole run, and
 * `prevented` all others.
 */
type OtherTimers = 'none' | 'recorded' | 'recorded and fixed' | 'prevented'

/** How often the slice of async code is sought, each time with the steps that the last one lacked. */
const roundsMax = 3

/**
 * Returns the slice, with all boots; `null` if not even all steps reproduce the violation, or
 * if omitting steps could cause it.
 * @param scenario The variant for the plan, restricted to the violated property.
 */
export function sliceSteps(
  scenario: Scenario,
  recorded: RecordedSteps,
  { budget, lengthGoal = 0, silence, stop, readFields = [], isPrinted = false }: SliceOptions,
): readonly Step[] | null {
  const [violation] = recorded.run.violations
  if (violation === undefined || dependsOnEnd(scenario, violation)) return null
  const checker = new SliceChecker(scenario, recorded, readFields)
  const { steps } = recorded
  if (checker.run(steps, 'none')?.length !== steps.length) return null
  silence ??= new SilenceTest(scenario, recorded.plan, violation, { stop })
  if (!silence.allowsSlicing()) return steps
  // The counterexamples of `verify` may have late timers.
  const guards: OtherTimers[] = [
    checker.run(steps, 'recorded and fixed') ? 'recorded and fixed' : 'recorded',
  ]
  if (isPrinted && checker.run(steps, 'prevented')) guards.unshift('prevented')
  const isStopped = ({ length }: readonly Step[]) =>
    length <= lengthGoal ||
    checker.cost * getSteeredEventCost(scenario) > budget ||
    stop?.() === true
  const required: Step[] = []
  const hasRequired = (some: readonly Step[]) =>
    checker.hasLastStep(some) && required.every((step) => some.includes(step))
  const tryCandidate = (candidate: readonly Step[]) => {
    const taken = hasRequired(candidate) ? checker.run(candidate, 'none') : null
    if (taken === null || !hasRequired(taken)) return null
    const suffices = guards.every((guard) => checker.run(taken, guard) !== null)
    return suffices && (!isPrinted || checker.keepsEffects(taken)) ? taken : null
  }
  // Reading the variables of async code is too slow for each candidate, so only a result is checked.
  for (let round = 0; round < roundsMax; round++) {
    const slice = removeSteps(steps, isStopped, tryCandidate)
    if (!isPrinted || !isInlineTest(scenario) || slice === steps) return slice
    const missing = checker.listMissingSteps(slice)
    if (missing === null) return slice
    if (missing.length === 0) break
    required.push(...missing)
  }
  return null
}

/** @param tryCandidate Returns those of the steps that occur, or `null` if they do not suffice. */
function removeSteps(
  steps: readonly Step[],
  shouldStop: (slice: readonly Step[]) => boolean,
  tryCandidate: (candidate: readonly Step[]) => readonly Step[] | null,
): readonly Step[] {
  let slice = steps
  const rejected = new Set<string>()
  const tryWithout = (removed: readonly Step[]) => {
    const candidate = removeWithMessages(slice, removed)
    const key = candidate.map(({ id }) => id).join()
    const taken = rejected.has(key) ? null : tryCandidate(candidate)
    if (taken === null) rejected.add(key)
    else slice = taken
    return taken !== null
  }
  const isStopped = () => shouldStop(slice)
  const list = () => slice.filter(({ kind }) => kind !== 'boot')
  // A step whose messages or jobs are needed is needed too, so only the others are tried.
  const listLeaves = () => {
    const senders = new Set(slice.flatMap((step) => (needsCause(step) ? step.cause : [])))
    return list().filter(({ id }) => !senders.has(id))
  }
  if (!isStopped()) listLikelyRemovals(slice).some(tryWithout)
  removeChunks({ list, tryWithout, stop: isStopped })
  for (let length = Infinity; slice.length < length;) {
    length = slice.length
    removeChunks({ list: listLeaves, tryWithout, stop: isStopped }, 1)
    // Steps that can only go together are often adjacent at their node.
    for (const node of new Set(slice.map((step) => step.node))) {
      const listOwn = () => list().filter((step) => step.node === node)
      removeChunks({ list: listOwn, tryWithout, stop: isStopped })
    }
  }
  return slice
}

/**
 * Removes from a linearizability violation what changes when unrelated operations are left out:
 * positions in the history, and the states that earlier operations leave.
 */
function omitHistoryPositions(message: string): string {
  if (!message.startsWith('Not linearizable')) return message
  return message.replace(/, which returned at .*\n.*|#\d+| +\d+–\d*/g, '').replace(/ +/g, ' ')
}

class SliceChecker {
  /** The work so far, in events. */
  cost = 0
  private readonly scenario: Scenario
  private readonly recorded: RecordedSteps
  private readonly recordedKeys: ReadonlySet<string>
  private readonly readFields: readonly string[]
  private readonly violation: Violation
  /** The last step of the node that revealed the violation, if one did. */
  private readonly lastStep: Step | undefined
  /** The hash of each step's message, from the first run, which has all steps. */
  private readonly messageHashes = new Map<Step, number>()
  private readonly hasher = new ValueHash(true)
  /** The effects of the steps in the whole run, by whether it is described. */
  private readonly effects = new Map<boolean, ReadonlyMap<Step, StepEffects>>()

  constructor(scenario: Scenario, recorded: RecordedSteps, readFields: readonly string[]) {
    const { run, steps } = recorded
    this.scenario = { ...scenario, events: Math.min(scenario.events, 4 * run.events + 100) }
    this.recorded = recorded
    this.recordedKeys = new Set(steps.map(toStepKey))
    this.readFields = readFields
    this.violation = run.violations[0]!
    this.lastStep = steps.findLast(({ node }) => node === this.violation.node)
  }

  hasLastStep(steps: readonly Step[]): boolean {
    return this.lastStep === undefined || steps.includes(this.lastStep)
  }

  /** Takes those of the steps that are possible, and returns them if the violation recurs. */
  run(slice: readonly Step[], timers: OtherTimers): Step[] | null {
    const isAlone = timers === 'none'
    const kept = new Set(slice)
    const addsRecorded = timers === 'recorded' || timers === 'recorded and fixed'
    const steps = this.recorded.steps.filter(
      (step) => kept.has(step) || (addsRecorded && step.kind !== 'deliver'),
    )
    const replay = new SliceRun(this.scenario, this.recorded.plan, steps, {
      firesUnlisted: ({ key, delayMin, delayMax }) =>
        !this.recordedKeys.has(key) &&
        (timers === 'prevented' || (timers === 'recorded and fixed' && delayMin === delayMax)),
      completesAllWork: timers === 'prevented',
    })
    try {
      const found = replay.execute(
        this.recorded.run.endedAt,
        (step, message) => !isAlone || this.isSameMessage(step, message),
      )
      const taken = steps.filter((step) => step.kind === 'boot' || replay.reached.has(step))
      if (isAlone && !this.hasSameFields(replay.simulation.states)) return null
      return found && this.hasLastStep(taken) && this.isSameViolation(found, isAlone) ? taken : null
    } catch (error) {
      if (error instanceof UsageError) return null
      throw error
    } finally {
      this.cost += runOverheads.steered + replay.cost
    }
  }

  /** Whether each step of a slice has the effects that it has in the whole run. */
  keepsEffects(slice: readonly Step[]): boolean {
    const whole = this.getWholeEffects(false)
    return [...this.recordEffects(slice, false)].every(([step, effects]) =>
      hasSameEffects(effects, whole.get(step)!),
    )
  }

  /**
   * The same test with the variables of async code. Returns `null` if the slice
   * passes, and otherwise the omitted steps that may explain the differences.
   */
  listMissingSteps(slice: readonly Step[]): Step[] | null {
    const described = [...this.recordEffects(slice, true)]
    const visible = this.getWholeEffects(false)
    const changesVariables = described.some(([step, { changes }]) =>
      changes.some((change) => !hasChange(visible.get(step)!, change)),
    )
    if (!changesVariables) return null
    const whole = this.getWholeEffects(true)
    const differing = described.filter(
      ([step, effects]) => !hasSameEffects(effects, whole.get(step)!),
    )
    if (differing.length === 0) return null
    const omitted = [...whole.keys()].filter((step) => !slice.includes(step))
    return differing.flatMap(([step, effects]) => {
      const fields = listDifferingFields(effects, whole.get(step)!)
      const isWriter = (other: Step) =>
        other.id < step.id &&
        other.node === step.node &&
        whole.get(other)!.changes.some(({ path }) => fields.includes(path[0]))
      return omitted.findLast(isWriter) ?? omitted.find(({ id }) => id === step.cause) ?? []
    })
  }

  private getWholeEffects(isDescribed: boolean): ReadonlyMap<Step, StepEffects> {
    return getOrCreate(this.effects, isDescribed, () =>
      this.recordEffects(this.recorded.steps, isDescribed),
    )
  }

  private recordEffects(steps: readonly Step[], isDescribed: boolean): Map<Step, StepEffects> {
    const effects = new Map<Step, StepEffects>()
    const replay = new SliceRun(this.scenario, this.recorded.plan, steps, {
      onStep: (step, each) => effects.set(step, each),
      isDescribed,
    })
    replay.execute(this.recorded.run.endedAt)
    this.cost += runOverheads.steered + replay.cost
    return effects
  }

  private hasSameFields(states: States): boolean {
    const { node } = this.violation
    const read = (all: States) => this.readFields.map((field) => Object(all[node!])[field])
    return equal(read(states), read(this.recorded.run.states))
  }

  private isSameMessage(step: Step, message: AnyMessage): boolean {
    const hash = this.hasher.hash(message)
    return getOrCreate(this.messageHashes, step, () => hash) === hash
  }

  private isSameViolation(found: Violation, comparesText: boolean): boolean {
    const { violation } = this
    return (
      (['property', 'origin', 'node', 'at'] as const).every(
        (key) => found[key] === violation[key],
      ) &&
      (!comparesText ||
        omitHistoryPositions(found.message) === omitHistoryPositions(violation.message))
    )
  }
}
