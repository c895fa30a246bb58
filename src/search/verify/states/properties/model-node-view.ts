import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import { createFieldExposer } from '../../../../simulator/properties/guards/node-view-fields.ts'
import { nodeViewGuard } from '../../../../simulator/properties/guards/node-view-guard.ts'
import { requireTime } from '../nodes/clock.ts'

/** The node being observed, and whether the property has read any other node. */
export interface NodeReads {
  readonly observedNode: number
  hasReadOthers: boolean
}

/** Stands for a clock in the copy of a node, if no time passes. Computing with it is refused. */
class MissingTime {
  [Symbol.toPrimitive](): Micros {
    return requireTime(undefined)
  }
}

const missingTime = new MissingTime() as unknown as Micros

/** A node as the model checker shows it to properties. */
export class ModelNodeView {
  static {
    Object.setPrototypeOf(ModelNodeView.prototype, nodeViewGuard)
  }

  readonly id: string
  readonly index: number
  readonly kind: string
  readonly options: unknown
  /** The model checker has no membership changes or permanent faults. */
  readonly isThere = true
  readonly isHealthy = true
  // These are `#private`, so that a copy of the view lacks them.
  readonly #reads: NodeReads | undefined
  #isUp = false
  #state: unknown = null
  #time: Micros | undefined = undefined
  #isBeingCopied = false

  constructor(index: number, id: string, { kind, options }: NodeSpec, reads?: NodeReads) {
    this.#reads = reads
    this.index = index
    this.id = id
    this.kind = kind
    this.options = options
    exposeFields(this)
  }

  get up(): boolean {
    this.#recordRead()
    return this.#isUp
  }

  get state(): unknown {
    this.#recordRead()
    return this.#state
  }

  /**
   * Only a copy, such as `{ ...node }`, reads this field, and then both clocks. It may never use
   * them, so unlike any other reader it is not refused at once if they are missing.
   */
  get hasClock(): boolean {
    this.#isBeingCopied = true
    return this.#time !== undefined
  }

  get now(): Micros {
    this.#recordRead()
    return this.#isBeingCopied ? (this.#time ?? missingTime) : requireTime(this.#time)
  }

  get steadyNow(): Micros {
    const { now } = this
    this.#isBeingCopied = false
    return now
  }

  update(up: boolean, state: unknown, time: Micros | undefined): void {
    this.#time = time
    this.#isUp = up
    this.#state = state
  }

  #recordRead(): void {
    const reads = this.#reads
    if (reads !== undefined && this.index !== reads.observedNode) reads.hasReadOthers = true
  }
}

const exposeFields = createFieldExposer(ModelNodeView.prototype)
