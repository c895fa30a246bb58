// Finds the steps that the short timeline of a failure must show. A step is one event together with
// its effects: its `children` are its operations, notes and outputs, its `origin` is the sending of
// its message, and its `scriptEntries` are the injected faults and delays behind it. Only a Node.js
// program's steps have a `description`: its runtime's own account of the event.

import { getClientName, type History } from '../../../simulator/checkers/history.ts'
import { appendTo, countBy, groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { PropertyReads } from '../field-reads.ts'
import { findPendingOperations } from '../history-evidence.ts'
import { listEnclosingPaths, type Read } from '../read-tracker.ts'
import {
  generalizePath,
  getRequest,
  hasEffect,
  isFaulty,
  isMachineCall,
  listChangedPaths,
  type Step,
  type StepGraph,
  WriterIndex,
} from './steps.ts'
import type { Subject } from './subject.ts'

/**
 * Why the timeline shows a step.
 * - `cause`: the violation does not recur without its effects.
 * - `fault`: it is a fault, or a lost, delayed or duplicated message or timer.
 * - `operation`: it invokes or completes an operation that the history checker objects to.
 * - `property`: it wrote a field, or emitted an output or a message, that the property read.
 * - `stuck`: it shows what a liveness failure waits for or repeats.
 * - `value`: it involves a value that the failure names, such as the one that is missing.
 * - `violation`: it is the violation, or the event that revealed it.
 */
export type StepReason =
  'cause' | 'fault' | 'operation' | 'property' | 'stuck' | 'value' | 'violation'

/** What is known about a failure before its steps are chosen. */
export interface Findings {
  /** The values that the failure names, and the steps that mention each. */
  readonly values: ReadonlyMap<string, readonly Step[]>
  /** The key or protocol instance that the failure is about, if there are others. */
  readonly subject: Subject | null
  readonly isLiveness: boolean
  /** See `Violation`. */
  readonly thrownBy: string | undefined
  readonly history: History
  /** The indexes in the history of the operations that its checker objects to. */
  readonly offendingOperations: readonly number[]
  /** See `HistoryEvidence.cited`. These include the requests that a suite's finding names. */
  readonly citedOperations: readonly number[]
  /** The plan's entries, such as `fault#2`, without which the property holds. */
  readonly necessary: ReadonlySet<string>
  /** The entries that are no faults: they set the timing within its range, or shorten the run. */
  readonly harmless: ReadonlySet<string>
  /** The events that suffice for the violation, with the same messages, if they are known. */
  readonly slice: ReadonlySet<number> | undefined
  readonly propertyReads: PropertyReads
}

/** A property may read every node's whole log. Only the latest of those writes are required. */
const propertyWritersMax = 4
/** The most pending operations, and the most retries, to require for a liveness failure. */
const stuckStepsMax = 3
/** A step that occurs this often without progress is a retry. */
const retriesMin = 3

/** Finds the steps without which the timeline would be incomplete. */
export function findRequiredSteps(graph: StepGraph, findings: Findings): Map<Step, StepReason[]> {
  const { steps, byEvent, operations } = graph
  const { necessary, offendingOperations, propertyReads, isLiveness, history } = findings
  const required = new Map<Step, StepReason[]>()
  const add = (step: Step | undefined, reason: StepReason) => {
    if (step !== undefined && !required.get(step)?.includes(reason))
      appendTo(required, step, reason)
  }
  const violation = steps.find(({ event }) => event.kind === 'violation')
  add(violation, 'violation')
  if (!isLiveness) add(byEvent.get(violation?.event.cause ?? -1), 'violation')

  const crashed = new Set<string | null>()
  for (const step of steps) {
    const { kind, node } = step.event
    const isNecessary = step.scriptEntries.some((entry) => necessary.has(entry))
    if (isNecessary && kind === 'crash') crashed.add(node)
    if (isNecessary || (kind === 'boot' && crashed.delete(node))) add(step, 'fault')
  }

  for (const index of [...offendingOperations, ...findings.citedOperations])
    for (const { step } of operations.get(index) ?? []) {
      add(step, 'operation')
      // The step that sent the response decided the result.
      const isResponse = step.children.some(({ kind }) => kind === 'return')
      if (isResponse && step.sender?.description?.isRoutine !== true) add(step.sender, 'operation')
    }

  // Prefer the fields whose values stand out among similar ones that the property read.
  const outliers = findOutliers(propertyReads)
  const fields = outliers.length > 0 ? outliers : listFieldsRead(propertyReads)
  // A liveness failure lacks a value, if it names one, and not the progress that a list shows.
  const isProgress = ({ changes }: Step) =>
    isLiveness && (findings.values.size > 0 || changes.every(({ kind }) => kind === 'add'))
  const writers = new WriterIndex()
  for (const step of steps) writers.add(step)
  const readWriters = fields
    .flatMap(({ node, path }) => writers.find(node, path) ?? [])
    .filter((step) => !isProgress(step))
  const isInSlice = ({ event }: Step) =>
    findings.slice?.has(event.index) !== false || event.kind === 'crash'
  const checked = propertyReads.events.flatMap((index) => byEvent.get(index) ?? [])
  const latestFirst = sortBy(new Set([...readWriters, ...checked]), ({ event }) => -event.index)
  const related = latestFirst.filter(
    (step) => isInSlice(step) && !findings.subject?.unrelated.has(step),
  )
  for (const step of related.slice(0, propertyWritersMax)) add(step, 'property')

  if (!isLiveness) return required
  for (const step of steps.filter(({ description }) => description?.isUnresolved?.()))
    add(step, 'stuck')
  for (const index of findPendingOperations(history).slice(0, stuckStepsMax))
    add(operations.get(index)?.[0]?.step, 'stuck')
  for (const [step] of findRetries(steps, findings).slice(0, stuckStepsMax)) add(step, 'stuck')
  return required
}

/** If the property reads no state, the stuck node is the client that has waited longest. */
export function listStuckNodes({ propertyReads, history }: Findings): readonly string[] {
  const oldest = history[Math.min(...findPendingOperations(history))]
  const { last, stuckNodes } = propertyReads
  return oldest && last.size === 0 ? [getClientName(oldest.process)] : stuckNodes
}

/** Returns a test of whether a step is at a stuck node, or handles its message. */
export function createStuckTest(findings: Findings): (step: Step) => boolean {
  const nodes = listStuckNodes(findings)
  return ({ event }) => nodes.some((node) => node === event.node || node === event.peer)
}

/**
 * Finds the deliveries that recur unchanged until the end of the run, after the last change of what
 * the property reads. Those of stuck nodes come first, then those that their recipient ignores, above
 * all from a fault's victim, then the rarest, because heartbeats recur too.
 */
export function findRetries(steps: readonly Step[], findings: Findings): Step[][] {
  const isWatched = createWatchTest(findings.propertyReads)
  const isStuck = createStuckTest(findings)
  const { stuckNodes } = findings.propertyReads
  const mayBeStuck = ({ event }: Step) =>
    stuckNodes.length === 0 || stuckNodes.includes(event.node!)
  const start = steps.findLastIndex(
    (step) =>
      step.event.kind === 'heal' || (mayBeStuck(step) && listChangedPaths(step).some(isWatched)),
  )
  const isHeartbeat = createHeartbeatTest(steps, findings)
  const isPolling = createPollingTest(steps.slice(start + 1))
  const isCandidate = (step: Step) =>
    step.event.kind === 'deliver' &&
    step.description?.isRoutine !== true &&
    !isHeartbeat(step) &&
    !isPolling(step)
  const groups = groupBy(steps.slice(start + 1).filter(isCandidate), identifyDelivery)
  const end = steps.at(-1)?.event.at ?? 0
  const retries = [...groups.values()]
    .filter((group) => isRecurring(group, end) && (stuckNodes.length === 0 || isStuck(group[0]!)))
    .sort((a, b) => Number(hasEffect(a[0]!)) - Number(hasEffect(b[0]!)) || a.length - b.length)
  const victims = new Set(
    steps.filter((step) => isFaulty(step, findings.harmless)).map(({ event }) => event.node),
  )
  const isIgnoredVictim = (step: Step) => victims.has(step.event.peer) && !hasEffect(step)
  const victimsFirst = sortBy(retries, ([step]) => Number(!isIgnoredVictim(step!)))
  return sortBy(victimsFirst, ([step]) => Number(!isStuck(step!)))
}

/**
 * Returns a test of whether a message already recurred on several links while the run made progress.
 * Unless a node is known to be stuck, such a message says nothing about the failure.
 */
export function createHeartbeatTest(
  steps: readonly Step[],
  findings: Findings,
): (step: Step) => boolean {
  if (listStuckNodes(findings).length > 0) return () => false
  const isWatched = createWatchTest(findings.propertyReads)
  const lastProgress = steps.findLastIndex((step) => listChangedPaths(step).some(isWatched))
  const deliveries = steps
    .slice(0, lastProgress + 1)
    .filter(({ event }) => event.kind === 'deliver')
  const series = groupBy(deliveries, identifyDelivery)
  const linkCounts = countBy(
    [...series.values()].filter(({ length }) => length >= retriesMin),
    ([step]) => step!.content,
  )
  return ({ content }) => (linkCounts.get(content) ?? 0) > 1
}

/** Returns a test of whether a delivery is a request that a service keeps serving, or a reply to it. */
function createPollingTest(steps: readonly Step[]): (step: Step) => boolean {
  // A client may ask a follower first.
  const identify = ({ event, content }: Step) => `${event.peer} ${content}`
  const end = steps.at(-1)?.event.at ?? 0
  const requests = groupBy(
    steps.flatMap((step) => getRequest(step) ?? []),
    identify,
  )
  const isServed = (step: Step) => {
    const served = requests.get(identify(step))
    return served !== undefined && isRecurring(served, end)
  }
  return (step) => {
    const { sender, event } = step
    if (isServed(step)) return true
    return sender?.event.peer === event.node && (isMachineCall(sender) || isServed(sender))
  }
}

function identifyDelivery({ event, content }: Step): string {
  return `${event.peer} ${event.node} ${content}`
}

/** Whether a series of similar steps goes on until about the time `end`. */
export function isRecurring(series: readonly Step[], end: Micros): boolean {
  const [first, last] = [series[0]!.event.at, series.at(-1)!.event.at]
  return series.length >= retriesMin && end - last <= (last - first) / 2
}

/** A field that a property read in the evaluation that failed. */
export interface FieldRead extends Read {
  readonly node: string
  readonly path: string
}

/** An outlier needs this many fields like it, and at most this share of them may have its value. */
const siblingsMin = 6
const outlierShareMax = 1 / siblingsMin

/** Lists the fields that a property read in its last evaluation. */
function listFieldsRead({ last }: PropertyReads): FieldRead[] {
  return [...last].flatMap(([node, reads]) =>
    [...reads].map(([path, read]) => ({ node, path, ...read })),
  )
}

/**
 * Finds the fields whose value stands out among fields like them, such as the one transaction of
 * forty that is still `"prepared"`, or else the fields on which nodes disagree. Where a property
 * reads a whole table, these are what it objects to.
 */
export function findOutliers(reads: PropertyReads): FieldRead[] {
  const fields = listFieldsRead(reads).filter(
    ({ value }) => typeof value !== 'number' && !isObject(value),
  )
  const groups = groupBy(fields, ({ path }) => generalizePath(path))
  const outliers = [...groups.values()].flatMap((siblings) => {
    const rare = sortBy(
      [...groupBy(siblings, ({ value }) => value).values()].filter(
        ({ length }) => length <= siblings.length * outlierShareMax,
      ),
      ({ length }) => length,
    )
    // Where most values are rare, as with ids, none stands out.
    return rare.flat().length <= siblings.length / 3 ? (rare[0] ?? []) : []
  })
  return outliers.length > 0 ? outliers : findDisagreements(reads)
}

function findDisagreements(reads: PropertyReads): FieldRead[] {
  // Two lists that differ in one item disagree at every later index.
  const fields = listFieldsRead(reads).filter(
    ({ path, value }) => !isObject(value) && !path.endsWith(']'),
  )
  return [...groupBy(fields, ({ path }) => path).values()]
    .filter((all) => all.some(({ text }) => text !== all[0]!.text))
    .flat()
}

/** Returns a test of whether the property reads a field, at any node. */
export function createWatchTest({ ever: allReads }: PropertyReads): (field: string) => boolean {
  const paths = [...allReads.values()].flatMap((reads) => [...reads.keys()].map(generalizePath))
  const enclosing = new Set(paths.flatMap((path) => listEnclosingPaths(path).slice(1)))
  const leaves = new Set(paths.filter((path) => !enclosing.has(path)))
  return (field) => {
    const path = generalizePath(field)
    return enclosing.has(path) || listEnclosingPaths(path).some((outer) => leaves.has(outer))
  }
}
