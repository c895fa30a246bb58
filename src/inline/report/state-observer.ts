// Finds what each event of an inline test changes. A node changes its own value and variables. It
// may also change a fake without a call, and the test body may change any node's objects directly.
// Such a change belongs to the event that made it, and its path starts with the name of its owner.

import type { Change } from '../../simulator/data/change.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { ClosureState } from './closure-state.ts'
import { ObjectSnapshot } from './object-snapshot.ts'
import { listSnapshotChanges } from './snapshot-changes.ts'
import { summarizeValue } from './value-summary.ts'

/** After this many objects, only the public fields of a node's value are compared. */
const workMax = 500_000

/** The observers of each run, by its environment. */
const observersByRun = new WeakMap<object, StateObserver[]>()

export class StateObserver {
  readonly variables = new ClosureState()
  private readonly name: string
  private readonly isTest: boolean
  private readonly observers: readonly StateObserver[]
  private isFake = false
  private value: unknown
  private snapshot = new ObjectSnapshot(undefined)
  private work = 0
  private hasReportedLimit = false
  /** The changes of the value during the events of other nodes, except those of the test body. */
  private unreported: Change[] = []

  constructor({ id, environment, spec }: NodeInstance) {
    this.name = id
    this.isTest = spec.definition.isDriver === true
    const observers = getOrCreate(observersByRun, environment, () => [])
    observers.push(this)
    this.observers = observers
  }

  /** Makes a fake's object the value of its node. */
  watchFake(fake: object): void {
    this.isFake = true
    this.value = fake
  }

  noteCrash(): void {
    if (this.isFake) return
    this.value = undefined
    this.snapshot = new ObjectSnapshot(undefined)
    this.unreported = []
  }

  beginEvent(): void {
    this.variables.read()
    this.variables.remember()
    if (!this.isTest) return
    for (const other of this.listOthers()) {
      other.variables.remember()
      if (!other.isFake) other.unreported = other.unreported.concat(other.compareValue(new Set()))
    }
  }

  /**
   * Returns the changes of the event, and a remark for each limit that has just been reached.
   * @param value What the node's function has returned.
   */
  endEvent(value: unknown): { changes: Change[]; remarks: string[] } {
    if (!this.isFake) this.value = value
    this.variables.noteValue(this.value)
    this.variables.read()
    const compared = new Set<unknown>()
    const others = this.listOthers()
    const changes = [
      ...this.unreported.splice(0),
      ...this.compareValue(compared),
      ...others.flatMap((other) => other.addName(other.compareValue(compared))),
      ...this.variables.listChanges(compared),
      ...(this.isTest ? others.flatMap(({ variables }) => variables.listChanges(compared)) : []),
    ]
    const remarks: string[] = []
    if (this.variables.isLastRead) remarks.push('(later assignments to variables are not shown)')
    if (this.work > workMax && !this.hasReportedLimit) {
      this.hasReportedLimit = true
      remarks.push('(later changes of nested and private fields are not shown)')
    }
    return { changes, remarks }
  }

  /** Lists the other nodes that this one may change directly. */
  private listOthers(): StateObserver[] {
    return this.observers.filter((other) => other !== this && (this.isTest || other.isFake))
  }

  private addName(changes: readonly Change[]): Change[] {
    return changes.map((change) => ({ ...change, path: [this.name, ...change.path] }))
  }

  /** Lists the changes of the value since the last call. */
  private compareValue(compared: Set<unknown>): Change[] {
    const { value, snapshot: before } = this
    const summarize = () => new ObjectSnapshot(value && summarizeValue(value))
    const isAffordable = this.work <= workMax
    const after = isAffordable ? new ObjectSnapshot(value) : summarize()
    this.work += after.work
    // A summary can be compared only with another.
    this.snapshot = isAffordable && this.work > workMax ? summarize() : after
    return listSnapshotChanges(before, after, compared)
  }
}
