// Ranks the steps of a failing run, for excerpts that have no room for every kind of step. A step's
// distance is the length of the shortest path to it from a step that shows the failure. Paths lead
// from a step to what it acted on: the sending of its message, the writes of the fields that it
// read, and the setting of its timer. One such link has a length of about 1.

import { appendTo, increment, sortBy } from '../../../simulator/data/collections.ts'
import { type Findings, findRequiredSteps, type StepReason } from './anchors.ts'
import { involvesAny } from './named-values.ts'
import {
  createSliceTest,
  hasEffect,
  isIdleTimer,
  isRoutine,
  listChangedPaths,
  type Step,
  type StepGraph,
  WriterIndex,
} from './steps.ts'

export interface Relevance {
  /** The steps without which a timeline would be incomplete. */
  readonly required: ReadonlyMap<Step, readonly StepReason[]>
  /** Has every step. */
  readonly distances: ReadonlyMap<Step, number>
}

/** The distance of a step that nothing connects to the failure. */
export const distanceMax = 20

const linkLengths = {
  sender: 0.5,
  writer: 1,
  timer: 2,
  /** From a step to the loss of a message that it sent, or to its delivery. */
  loss: 1.5,
  delivery: 2.5,
  /** To the previous step of a node whose reads are unknown, or are known. */
  previousOpaque: 1,
  previous: 3,
}

/** The distances at which paths start, besides 0 for the steps that show the failure. */
const startDistances = {
  fault: 2,
  value: 1,
  mention: 2.2,
  operation: 2.5,
  cause: 4,
}

/** Added on entering a step that the failure does not need, or that concerns another instance. */
const detours = { unneeded: 1.5, unrelated: 6 }

/** A value that more steps mention is followed only through the changes that involve it. */
const mentionsMax = 20

type Links = Map<Step, (readonly [target: Step, length: number])[]>

export function rankSteps(graph: StepGraph, findings: Findings): Relevance {
  const { slice, subject, values } = findings
  const writers = new WriterIndex()
  const links = linkSteps(graph, writers)
  const required = findRequiredSteps(graph, writers, findings)
  const isInSlice = createSliceTest(graph, slice)
  const lastOperationStep = graph.steps.findLast((step) =>
    required.get(step)?.includes('operation'),
  )
  const mentions = new Set(
    [...values.values()].filter(({ length }) => length <= mentionsMax).flat(),
  )
  const getDetour = (step: Step) => {
    if (subject?.unrelated.has(step)) return detours.unrelated
    if (mentions.has(step)) return 0
    const isSuppressible = step.event.kind === 'deliver' || step.event.kind === 'timeout'
    return slice !== undefined && isSuppressible && !isInSlice(step) && !isRoutine(step)
      ? detours.unneeded
      : 0
  }
  const findStart = (step: Step) => {
    const reasons = required.get(step) ?? []
    // Of the operations in conflict, the last has the result that needs an explanation.
    if (reasons.includes('operation'))
      return step === lastOperationStep ? 0 : startDistances.operation
    if (reasons.some((reason) => reason !== 'fault')) return 0
    const isFault =
      (reasons.length > 0 && step.event.kind !== 'timeout') || step.description?.isAnomaly
    return (
      getDetour(step) +
      Math.min(
        isFault ? startDistances.fault : Infinity,
        step.changes.some((change) => involvesAny(change, values))
          ? startDistances.value
          : Infinity,
        mentions.has(step) ? startDistances.mention : Infinity,
        isInSlice(step) ? startDistances.cause : Infinity,
      )
    )
  }
  const distances = new Map(
    graph.steps.map((step) => [step, Math.min(distanceMax, findStart(step))]),
  )
  // A set visits an item again if it is added again.
  const changed = new Set(sortBy(graph.steps, (step) => distances.get(step)!))
  for (const step of changed) {
    changed.delete(step)
    for (const [target, length] of links.get(step) ?? []) {
      const distance = distances.get(step)! + length + getDetour(target)
      if (distance >= distances.get(target)!) continue
      distances.set(target, distance)
      changed.add(target)
    }
  }
  return { required, distances }
}

/** Links each step to its causes and effects, and adds it to `writers`. */
function linkSteps({ steps, byEvent }: StepGraph, writers: WriterIndex): Links {
  const links: Links = new Map()
  const link = (from: Step | undefined, to: Step | undefined, length: number) => {
    if (from !== undefined && to !== undefined) appendTo(links, from, [to, length] as const)
  }
  const previousSteps = new Map<string, Step>()
  for (const step of steps) {
    const { event, timerFired, origin, reads, firstDelivery, description } = step
    const { node, kind, cause } = event
    const sender = byEvent.get(origin?.step ?? -1)
    link(step, sender, kind === 'lost' ? linkLengths.loss : linkLengths.sender)
    link(sender, step, kind === 'lost' ? linkLengths.loss : linkLengths.delivery)
    link(step, byEvent.get(timerFired?.step ?? cause ?? -1), linkLengths.timer)
    if (firstDelivery && hasEffect(firstDelivery))
      link(
        step,
        firstDelivery,
        firstDelivery.origin === origin ? linkLengths.sender : linkLengths.previous,
      )
    for (const index of description?.dependsOn ?? [])
      link(step, byEvent.get(index), linkLengths.sender)
    for (const path of [...(reads?.keys() ?? []), ...listChangedPaths(step)])
      link(step, writers.find(node, path), linkLengths.writer)
    if (node === null || ['lost', 'held', 'violation'].includes(kind)) continue
    const previous = previousSteps.get(node)
    link(
      step,
      previous,
      reads === undefined && !step.children.some(({ kind }) => kind === 'invoke')
        ? linkLengths.previousOpaque
        : linkLengths.previous,
    )
    // Polling does not put distance between the steps before and after it.
    if (!isIdleTimer(step) && !isRoutine(step)) previousSteps.set(node, step)
    writers.add(step)
  }
  return links
}

/** A candidate for a line of a report. */
export interface Ranked {
  readonly distance: number
  /** Equal for lines that differ only in their values. */
  readonly shape: string
}

/** Each line of a shape makes the next one count as this much further away. */
const repetitionDistance = 0.75

/**
 * Sorts lines from the most relevant, so that heartbeats and polls do not fill a page.
 * Among equals, later lines come first.
 */
export function sortByRelevance<Line extends Ranked>(lines: readonly Line[]): Line[] {
  const counts = new Map<string, number>()
  const ranked = sortBy(lines.toReversed(), ({ distance }) => distance).map((line) => ({
    line,
    rank: line.distance + repetitionDistance * (increment(counts, line.shape) - 1),
  }))
  return sortBy(ranked, ({ rank }) => rank).map(({ line }) => line)
}

/** Returns the least distance of some steps. */
export function findDistance(
  { distances }: Relevance,
  steps: readonly (Step | undefined)[],
): number {
  return steps.reduce(
    (least, step) => Math.min(least, (step && distances.get(step)) ?? least),
    distanceMax,
  )
}
