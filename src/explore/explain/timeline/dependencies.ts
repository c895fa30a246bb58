// Finds the earlier steps that each step of a run depends on. A step is one event with its effects,
// and its `origin` is the sending of its message. Only a Node.js program's steps have a
// `description`: its runtime's own account of the event.

import { getChangePath } from '../../../simulator/trace/state-changes.ts'
import { handlerKinds } from '../causal-trace.ts'
import { append } from '../effect-recorder.ts'
import { listEnclosingPaths } from '../read-tracker.ts'
import { hasEffect, type Step, type StepGraph } from './steps.ts'

/** An earlier step that a step depends on. */
export interface Dependency {
  readonly step: Step
  /** The share of its relevance that the dependent step passes on, from 0 to 1. */
  readonly weight: number
}

/** The weight of each kind of earlier step. */
const weights = {
  /** The first delivery of a message that arrives again and has an effect again. */
  firstDelivery: 0.95,
  sender: 0.9,
  /** A cause that a Node.js program's runtime recorded, such as the write of a file now read. */
  described: 0.93,
  /** The previous step of a node whose reads are unknown. */
  programOrder: 0.85,
  /** The last step that wrote a field that this one reads. */
  writerOfRead: 0.8,
  timerSetter: 0.9,
  /** The last step that wrote a field that this one changes. */
  overwrittenWriter: 0.65,
  /** The previous tick of a periodic timer. */
  previousTick: 0.3,
}

/** Remembers which step last wrote each field of each node. */
export class WriterIndex {
  private readonly writers = new Map<string, Step>()
  /** The last writer of anything inside a field. */
  private readonly innerWriters = new Map<string, Step>()

  add(step: Step): void {
    for (const change of step.changes) {
      // A splice, `log[3…]`, counts as a write of the list.
      const [path, ...enclosing] = listEnclosingPaths(
        getChangePath(change).replace(/\[\d+…\]$/, ''),
      )
      this.writers.set(`${step.event.node} ${path}`, step)
      for (const outer of enclosing) this.innerWriters.set(`${step.event.node} ${outer}`, step)
    }
  }

  find(node: string | null, path: string): Step | undefined {
    let latest = this.innerWriters.get(`${node} ${path}`)
    for (const outer of listEnclosingPaths(path)) {
      const writer = this.writers.get(`${node} ${outer}`)
      if (writer !== undefined && writer.event.index > (latest?.event.index ?? -1)) latest = writer
    }
    return latest
  }
}

/** Returns each step's dependencies, and the writers of all fields at the end of the run. */
export function findDependencies({ steps, byEvent }: StepGraph): {
  readonly dependencies: ReadonlyMap<Step, readonly Dependency[]>
  readonly writers: WriterIndex
} {
  const dependencies = new Map<Step, Dependency[]>()
  const writers = new WriterIndex()
  const previousSteps = new Map<string | null, Step>()
  for (const step of steps) {
    const { event, timerFired, origin, reads, changes, firstDelivery } = step
    const { node, kind, cause } = event
    const add = (earlier: Step | undefined, weight: number) => {
      if (earlier !== undefined && earlier !== step)
        append(dependencies, step, { step: earlier, weight })
    }
    const source = byEvent.get(timerFired?.step ?? origin?.step ?? cause ?? -1)
    if (kind === 'violation') add(source, 1)
    else if (kind !== 'timeout') add(source, weights.sender)
    else if (source?.timerFired?.label === timerFired?.label || reads === undefined)
      add(source, weights.previousTick)
    else add(source, weights.timerSetter)
    if (firstDelivery !== undefined && (changes.length > 0 || firstDelivery.origin === origin))
      add(firstDelivery, weights.firstDelivery)
    for (const index of step.description?.dependsOn ?? [])
      add(byEvent.get(index), weights.described)
    const readWriters = new Set([...(reads?.keys() ?? [])].map((path) => writers.find(node, path)))
    // The more a handler reads, the less each field says about its outcome.
    const dilution = Math.max(0.7, 1.04 - 0.04 * readWriters.size)
    for (const writer of readWriters) add(writer, weights.writerOfRead * dilution)
    for (const change of changes)
      add(writers.find(node, getChangePath(change)), weights.overwrittenWriter)
    if (!handlerKinds.has(kind)) continue
    const startsOperation = step.children.some((child) => child.kind === 'invoke')
    const hasHiddenState =
      reads === undefined && (kind !== 'crash' || step.description !== undefined)
    if (hasHiddenState && !startsOperation) add(previousSteps.get(node), weights.programOrder)
    if (hasEffect(step) || kind === 'crash') previousSteps.set(node, step)
    writers.add(step)
  }
  return { dependencies, writers }
}
