// Code often keeps its state in the variables of a closure, which the node's value does not show.
// For failure explanations, this compares those variables before and after an event. Both
// snapshots are needed, because other nodes may share a variable of the test body.

import { types } from 'node:util'
import type { Change } from '../../../simulator/data/change.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { listCapturedVariables } from './hidden-values.ts'
import { ObjectSnapshot } from './object-snapshot.ts'
import { listSnapshotChanges } from './snapshot-changes.ts'

/** Reading variables is slow. After this many reads, only changes within their objects are seen. */
const readsMax = 600
/** In objects. */
const workMax = 500_000

export class ClosureState {
  /** The node's `Incarnation`, which the functions that we give to the node capture. */
  owner: unknown
  /** The node's value, whose changes are listed apart. */
  private value: unknown
  private readonly functions = new Map<string, object>()
  private variables = new Map<string, unknown>()
  private readCount = 0
  private work = 0
  private before: { snapshot: ObjectSnapshot; variables: Map<string, unknown> } | null = null

  get isLastRead(): boolean {
    return this.readCount === readsMax && this.variables.size > 0
  }

  /** Follows the variables that a function can see, instead of those of the last one in its role. */
  watch(role: 'start' | 'handler' | 'method', closure: object): void {
    this.functions.set(role, closure)
  }

  /** Follows the variables of the node's value, if it is a function or a record of them. */
  noteValue(value: unknown): void {
    if (types.isProxy(value)) return
    this.value = value
    const fields =
      isObject(value) && classify(value) === 'record'
        ? Object.values(Object.getOwnPropertyDescriptors(value)).map((field) => field.value)
        : [value]
    const method = fields.find((field) => typeof field === 'function' && !types.isProxy(field))
    // The variables of a mock itself are those of the test runner.
    const closure = method?.getMockImplementation ? method.getMockImplementation() : method
    if (closure) this.watch('method', closure)
  }

  /** Reads the variables again, so that the next snapshot has what was assigned to them. */
  read(): void {
    if (this.work > workMax || this.readCount++ >= readsMax) return
    this.variables = this.listCurrent()
  }

  listCurrent(): Map<string, unknown> {
    const isExcluded = (value: unknown) =>
      isObject(value) && (value === this.owner || value === this.value)
    return new Map(
      [...this.functions.values()]
        .flatMap((closure) => listCapturedVariables(closure, true))
        // Vitest turns imports into variables.
        .filter(([name, value]) => !name.startsWith('__vi') && !isExcluded(value)),
    )
  }

  /** Call it before an event. Returns its cost, in objects. */
  remember(): number {
    const { variables, work } = this
    this.before = work > workMax ? null : { snapshot: this.takeSnapshot(), variables }
    return this.work - work
  }

  /** Call it after the event. A variable that was not followed throughout has not changed. */
  listChanges(compared: Set<unknown>): Change[] {
    const { before, variables } = this
    if (before === null) return []
    this.before = null
    return listSnapshotChanges(before.snapshot, this.takeSnapshot(), compared).filter(
      ({ path: [name] }) => before.variables.has(name as string) && variables.has(name as string),
    )
  }

  private takeSnapshot(): ObjectSnapshot {
    const snapshot = new ObjectSnapshot(this.variables)
    this.work += snapshot.work
    return snapshot
  }
}

/** The parts of an `Incarnation` that have its functions. */
interface RunningNode {
  readonly messageHandler: object | null
  readonly result: { readonly value: unknown } | null
}

/** Reads the variables of a node once, in a run that has not followed them. */
export function readVariables(node: RunningNode, start: unknown): Map<string, unknown> {
  const state = new ClosureState()
  state.owner = node
  if (typeof start === 'function') state.watch('start', start)
  if (node.messageHandler !== null) state.watch('handler', node.messageHandler)
  state.noteValue(node.result?.value)
  return state.listCurrent()
}
