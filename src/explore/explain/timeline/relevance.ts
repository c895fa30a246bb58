// Scores how much each step (an event with its effects) helps a reader to see the cause of a
// failure. The main term is closeness: the required steps have closeness 1, and each step passes a
// share of its own to the steps that it depends on. Bonuses go to what a person debugging would
// look for: the values that the violation names, steps unlike any other in the run, data that is
// lost or goes backwards, and new behaviour after a fault. The weights were tuned by reading
// explanations of planted bugs. They decide only what is shown besides the required steps (see
// `required-steps.ts`). The causal slice is a minimal set of events that reproduces the violation.

import { getChangePath } from '../../../simulator/trace/state-changes.ts'
import { append } from '../effect-recorder.ts'
import type { Dependency } from './dependencies.ts'
import { Keywords } from './keywords.ts'
import type { Findings, StepReason } from './required-steps.ts'
import { generalizePath, hasEffect, type Step, type StepGraph } from './steps.ts'
import { createWatchTest } from './watched-fields.ts'

/** What each trait adds to a step's score. Steps have one shape if they differ only in values. */
const bonuses = {
  inSlice: 0.45,
  rareShape: 0.25,
  /** It calls `ctx.note`. */
  note: 0.15,
  /** Its node has a required step, or is named by the violation. */
  centralNode: 0.25,
  /** It changes a field that the property reads. */
  watchedField: 0.3,
  /** It lowers a number or shortens a list. */
  regression: 0.3,
  afterFault: 0.35,
  /** Its shape is new or rare, and it follows the first necessary fault. */
  novelty: 0.5,
  fault: 1,
  /** A Node.js program met an error or a timeout. */
  anomaly: 0.4,
}
/** The closeness that a step outside the causal slice needs to be shown at all. */
const closenessOutsideSliceMin = 0.7
/** The initial closeness of the steps that a liveness failure may be waiting for. */
const stuckCloseness = 0.7
/** The number of steps that get the `afterFault` bonus for each fault. */
const stepsAfterFault = 3
/** A shape that occurs at most this often in a run is not routine. */
const rareCountMax = 4
/** Before the first necessary fault the system still works, so closeness counts for less. */
const beforeFaultFactor = 0.7

/** How much each step, and each detail of a step, deserves to be shown. */
export interface Relevance {
  /**
   * Without the bonus for keywords (values that the violation names). Has no entry for a step that
   * is not worth a line.
   */
  readonly scores: ReadonlyMap<Step, number>
  /** The scored steps, other than faults, that the violation is known not to need. */
  readonly outsideSlice: ReadonlySet<Step>
  readonly keywords: Keywords
  /** Scores one of a step's changes or reads against the others. */
  scoreDetail(text: string): number
}

export function computeRelevance(
  graph: StepGraph,
  dependencies: ReadonlyMap<Step, readonly Dependency[]>,
  required: ReadonlyMap<Step, readonly StepReason[]>,
  // The facts gathered about the failure, such as the state that the property read.
  findings: Findings,
): Relevance {
  const { steps } = graph
  const { slice, isLiveness } = findings
  const closeness = new Map<Step, number>(
    isLiveness ? listLastSteps(steps).map((step) => [step, stuckCloseness]) : [],
  )
  for (const step of required.keys()) closeness.set(step, 1)
  const keywords = new Keywords(steps, required, findings)
  // A check at the end of the run has no event that revealed it, so start from what it names.
  if (steps.at(-1)?.event.cause === null && findings.offendingOperations.length === 0)
    for (const step of steps) {
      const named = step.children.length > 0 ? keywords.scoreStep(step) : 0
      if (named > (closeness.get(step) ?? 0)) closeness.set(step, named)
    }
  const isInSlice = createSliceTest(graph, slice)
  for (const step of steps.toReversed())
    for (const { step: earlier, weight } of dependencies.get(step) ?? []) {
      // Routine steps of a Node.js program, such as a TCP handshake, pass on all their closeness.
      const passed =
        (closeness.get(step) ?? 0) *
        (step.description?.isRoutine ? 1 : required.has(step) ? Math.sqrt(weight) : weight)
      if (passed > (closeness.get(earlier) ?? 0)) closeness.set(earlier, passed)
    }

  const centralNodes = findCentralNodes(required, findings.message)
  const changesWatched = createWatchTest(findings.propertyReads)
  const checkedEvents = new Set(findings.propertyReads.events)
  const afterFault = findStepsAfterFaults(steps)
  const shapes = new Map<string, Step[]>()
  for (const step of steps) append(shapes, step.shape, step)
  // Rare or new behaviour after a necessary fault is recovery code, where most bugs are. If
  // the bug is an omission, the violation does not need these steps, so the slice lacks them.
  const firstFault = steps.find(
    (step) => step.event.at > 0 && required.get(step)?.includes('fault'),
  )
  const faultIndex = firstFault?.event.index ?? Number.POSITIVE_INFINITY
  const isNovel = (step: Step) => {
    const similar = shapes.get(step.shape)!
    const isFirst = similar[0] === step
    return (
      step.event.index > faultIndex &&
      hasEffect(step) &&
      (isFirst || similar.length <= rareCountMax)
    )
  }
  const hasFaults = steps.some(({ event, fault }) => event.kind === 'fault' || fault !== null)
  const scores = new Map<Step, number>()
  const outsideSlice = new Set<Step>()
  for (const step of steps) {
    // `scriptEntries` are the injected faults and delays behind the step, and `children` its
    // operations, notes and outputs. Only a Node.js program's steps have a `description`: its
    // runtime's own account of the event.
    const { event, changes, scriptEntries, description } = step
    const stepCloseness = closeness.get(step) ?? 0
    const isFault = ['fault', 'crash'].includes(event.kind) || isRestart(step)
    const isIdleStart = event.kind === 'boot' && !isFault && !hasEffect(step)
    const isIdleTimer = event.kind === 'timeout' && !hasEffect(step) && step.timersSet.length > 0
    const isBeforeFault = firstFault !== undefined && event.index < faultIndex
    const isCentral = slice === undefined || isInSlice(step) || isFault || scriptEntries.length > 0
    const isCandidate =
      isCentral ||
      isNovel(step) ||
      stepCloseness >= closenessOutsideSliceMin ||
      (keywords.scoreStep(step) >= 0.5 && (changes.length > 0 || event.kind === 'lost')) ||
      (event.kind === 'lost' && isInSlice(graph.byEvent.get(step.origin?.step ?? -1)))
    const isRoutine = description?.isRoutine === true && step.children.length === 0
    const healsNothing = event.kind === 'heal' && !hasFaults
    if (!required.has(step) && (!isCandidate || isIdleStart || isRoutine || healsNothing)) continue
    if (!isCentral) outsideSlice.add(step)
    scores.set(
      step,
      stepCloseness *
        (isIdleTimer && !isLiveness ? 0.5 : 1) *
        (isBeforeFault ? beforeFaultFactor : 1) +
        bonuses.inSlice * Number(isInSlice(step)) * (0.5 + 0.5 * Math.sqrt(stepCloseness)) +
        bonuses.note * Number(step.children.some(({ kind }) => kind === 'note')) +
        bonuses.anomaly * Number(description?.isAnomaly === true) +
        bonuses.centralNode * Number(centralNodes.has(event.node)) +
        bonuses.rareShape / Math.sqrt(shapes.get(step.shape)!.length) +
        bonuses.watchedField *
          Number(changes.some(changesWatched) || checkedEvents.has(event.index)) +
        bonuses.regression * Number(changes.some(isRegression)) +
        bonuses.novelty * Number(isNovel(step)) +
        bonuses.afterFault * Number(afterFault.has(step)) +
        bonuses.fault * Number(['fault', 'crash', 'heal', 'fault-end'].includes(event.kind)),
    )
  }
  const scoreRarity = createRarityScorer(steps)
  const scoreDetail = (text: string) =>
    1.5 * Number(changesWatched(text)) +
    keywords.scoreText(text) +
    scoreRarity(text) +
    // A handler that reads a time compares it with the clock.
    Number(/: \d{7,}$/.test(text) && !text.includes('→')) +
    0.5 * Number(isRegression(text)) +
    // Roles, phases and flags say more than counters, and those more than timestamps.
    0.7 * Number(/(: |→ )("[^"]*"|true|false)$/.test(text)) -
    1.5 * Number(/→ \d{5,}$/.test(text))
  return { scores, outsideSlice, keywords, scoreDetail }
}

/** Scores a change or a read from 0 to 1: a field that most steps touch is bookkeeping. */
function createRarityScorer(steps: readonly Step[]): (text: string) => number {
  const counts = new Map<string, number>()
  for (const { changes, reads } of steps)
    for (const path of new Set([...changes.map(getChangePath), ...(reads?.keys() ?? [])]))
      counts.set(generalizePath(path), (counts.get(generalizePath(path)) ?? 0) + 1)
  return (text) => 1 / Math.sqrt(Math.sqrt(counts.get(generalizePath(getChangePath(text))) ?? 1))
}

/** Finds the nodes of the required steps, those that faults hit, and those that the message names. */
function findCentralNodes(required: ReadonlyMap<Step, unknown>, message: string): Set<unknown> {
  return new Set([
    ...[...required.keys()].map(
      ({ event }) => event.node ?? (event.detail as { node?: string } | null)?.node,
    ),
    ...message.split(/[^\w-]+/),
  ])
}

/** A step counts as part of the slice if it is in it, or sent a message or set a timer that is. */
export function createSliceTest(
  { steps, byEvent }: StepGraph,
  slice: ReadonlySet<number> | undefined,
): (step: Step | undefined) => boolean {
  const members = new Set<Step | undefined>()
  for (const step of steps) {
    const { index, kind, cause } = step.event
    if (slice?.has(index) !== true) continue
    members.add(step)
    const source = byEvent.get(step.timerFired?.step ?? cause ?? -1)
    const isPreviousTick =
      kind === 'timeout' && source?.timerFired?.label === step.timerFired?.label
    const isStartTimer = kind === 'timeout' && source?.event.kind === 'boot'
    if (source !== undefined && !isPreviousTick && !isStartTimer) members.add(source)
  }
  return (step) => members.has(step)
}

function isRestart({ event }: Step): boolean {
  return event.kind === 'boot' && (event.at > 0 || event.detail === 'added')
}

/** Whether a change lowers a number or removes the end of a list. */
function isRegression(change: string): boolean {
  const [, before, after] = /: (\d+) → (\d+)$/.exec(change) ?? []
  return Number(after) < Number(before) || / removed|…\]: /.test(change)
}

/** The last step of each shape at each node: what a stuck system repeats, or did last. */
function listLastSteps(steps: readonly Step[]): Step[] {
  const candidates = steps.filter((step) => step.event.kind !== 'boot')
  const last = new Map(candidates.map((step) => [`${step.event.node} ${step.shape}`, step]))
  return [...last.values()].sort((a, b) => a.event.index - b.event.index).slice(-12)
}

/** Finds a node's first effective steps after it restarts or resumes, and the first lost messages. */
function findStepsAfterFaults(steps: readonly Step[]): Set<Step> {
  const found = new Set<Step>()
  const remaining = new Map<string | null, number>()
  let remainingLosses = 0
  for (const step of steps) {
    const { kind, node, detail } = step.event
    if (kind === 'fault' || kind === 'crash') remainingLosses = stepsAfterFault
    if (kind === 'lost' && remainingLosses-- > 0) found.add(step)
    if (isRestart(step)) remaining.set(node, stepsAfterFault)
    else if (kind === 'fault' || kind === 'fault-end')
      remaining.set((detail as { node?: string }).node ?? null, stepsAfterFault)
    else if (node !== null && hasEffect(step) && (remaining.get(node) ?? 0) > 0) {
      remaining.set(node, remaining.get(node)! - 1)
      found.add(step)
    }
  }
  return found
}
