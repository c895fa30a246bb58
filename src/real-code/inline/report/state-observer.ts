// Finds what each event of an inline test changes. A node changes its own value and variables. It
// may also change a fake without a call, and the test body may change any node's objects directly.
// Such a change belongs to the event that made it, and its path starts with the name of its owner.

import type { Change } from '../../../simulator/data/change.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { ClosureState } from './closure-state.ts'
import { copyFields } from './field-copies.ts'
import { ObjectSnapshot } from './object-snapshot.ts'
import { listSnapshotChanges } from './snapshot-changes.ts'
import { summarizeValue } from './value-summary.ts'

/** After this many objects, only the public fields of a node's value are compared. */
const workMax = 500_000

/** After this many objects in a run, nodes are compared only in their own events. */
const foreignWorkMax = 100_000

interface ObservedRun {
  readonly observers: StateObserver[]
  /** The cost of comparing nodes in the events of others, in objects. */
  foreignWork: number
  /** The same for their variables, which must not use up the budget of their values. */
  foreignVariableWork: number
}

/** By environment. */
const runs = new WeakMap<object, ObservedRun>()

export class StateObserver {
  readonly variables = new ClosureState()
  private readonly name: string
  readonly isTest: boolean
  private readonly run: ObservedRun
  /** The other nodes that the current event may change directly. */
  private others: StateObserver[] = []
  isComparing = true
  private isFake = false
  private isDown = false
  private value: unknown
  private snapshot = new ObjectSnapshot(undefined)
  private work = 0
  private hasReportedLimit = false
  /** The changes of the value during the events of other nodes, except those of the test body. */
  private unreported: Change[] = []

  constructor({ id, environment, spec }: NodeInstance) {
    this.name = id
    this.isTest = spec.definition.isDriver === true
    this.run = getOrCreate(runs, environment, () => ({
      observers: [],
      foreignWork: 0,
      foreignVariableWork: 0,
    }))
    this.run.observers.push(this)
  }

  /** Makes a fake's object the value of its node. */
  watchFake(fake: object): void {
    this.isFake = true
    this.value = fake
  }

  noteCrash(): void {
    if (this.isFake) return
    this.isDown = true
    this.value = undefined
    this.snapshot = new ObjectSnapshot(undefined)
    this.unreported = []
  }

  /** Copies the current fields of the node's value, and its variables. */
  readFields(): Record<string, unknown> {
    if (this.isDown) return {}
    const fields = copyFields(this.value)
    const variables = Object.entries(copyFields(this.variables.listCurrent()))
    const others = variables.filter(([name]) => !Object.hasOwn(fields, name))
    return { ...fields, ...Object.fromEntries(others) }
  }

  beginEvent(): void {
    this.isDown = false
    if (!this.isComparing) return
    this.variables.read()
    this.variables.remember()
    const isAffordable = this.run.foreignWork <= foreignWorkMax
    this.others = this.run.observers.filter(
      (other) => isAffordable && other !== this && (this.isTest || other.isFake),
    )
    for (const other of this.others)
      if (!other.isFake)
        other.unreported = other.unreported.concat(this.compareOther(other, new Set()))
    // A direct change that was not seen must not be put down to a call.
    if (this.isFake && !isAffordable) this.compareValue(new Set())
    // The test's own code may change the objects that nodes capture, in any of its events.
    if (this.isTest && this.run.foreignVariableWork <= foreignWorkMax)
      for (const { variables } of this.others)
        this.run.foreignVariableWork += 2 * variables.remember()
  }

  /**
   * Returns the changes of the event, and a remark for each limit that has just been reached.
   * @param value What the node's function has returned.
   */
  endEvent(value: unknown): { changes: Change[]; remarks: string[] } {
    if (!this.isFake) this.value = value
    this.variables.noteValue(this.value)
    if (!this.isComparing) return { changes: [], remarks: [] }
    this.variables.read()
    const compared = new Set<unknown>()
    const { others } = this
    const changes = [
      ...this.unreported.splice(0),
      ...this.compareValue(compared),
      ...others.flatMap((other) => other.addName(this.compareOther(other, compared))),
      ...this.variables.listChanges(compared),
      ...others.flatMap(({ variables }) => variables.listChanges(compared)),
    ]
    const remarks: string[] = []
    if (this.variables.isLastRead) remarks.push('(later assignments to variables are not shown)')
    if (this.work > this.workLimit && !this.hasReportedLimit) {
      this.hasReportedLimit = true
      remarks.push('(later changes of nested and private fields are not shown)')
    }
    return { changes, remarks }
  }

  /** Fakes share one limit. */
  private get workLimit(): number {
    return this.isFake
      ? workMax / this.run.observers.filter(({ isFake }) => isFake).length
      : workMax
  }

  private compareOther(other: StateObserver, compared: Set<unknown>): Change[] {
    this.run.foreignWork += other.snapshot.work
    return other.compareValue(compared)
  }

  private addName(changes: readonly Change[]): Change[] {
    return changes.map((change) => ({ ...change, path: [this.name, ...change.path] }))
  }

  /** Lists the changes of the value since the last call. */
  private compareValue(compared: Set<unknown>): Change[] {
    const { value, snapshot: before } = this
    const summarize = () => new ObjectSnapshot(value && summarizeValue(value))
    const isAffordable = this.work <= this.workLimit
    const after = isAffordable ? new ObjectSnapshot(value) : summarize()
    this.work += after.work
    // A summary can be compared only with another.
    this.snapshot = isAffordable && this.work > this.workLimit ? summarize() : after
    return listSnapshotChanges(before, after, compared)
  }
}
