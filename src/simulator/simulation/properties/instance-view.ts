import type { Micros } from '../../kernel/time.ts'
import type { DirtyTracker } from '../../node/instance/dirty-tracker.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { clockReads } from '../../properties/guards/clock-reads.ts'
import { createFieldExposer } from '../../properties/guards/node-view-fields.ts'
import { nodeViewGuard } from '../../properties/guards/node-view-guard.ts'
import type { ClockReading } from '../../properties/property.ts'
import type { SubscriberGroup } from './subscriber-groups.ts'

/** The view of a node that properties get, with its subscribers. */
export class InstanceView {
  static {
    Object.setPrototypeOf(InstanceView.prototype, nodeViewGuard)
  }

  readonly id: string
  readonly index: number
  readonly kind: string
  readonly instance: NodeInstance
  groups: readonly SubscriberGroup[] = []
  /** One dirty tracker for each group. */
  trackers: readonly DirtyTracker[] = []
  private readonly checker: { isClockRead: boolean }

  constructor(instance: NodeInstance, checker: { isClockRead: boolean }) {
    this.checker = checker
    this.instance = instance
    this.id = instance.id
    this.index = instance.index
    this.kind = instance.spec.kind
    exposeFields(this)
  }

  get up(): boolean {
    return this.instance.up
  }

  /** Whether the node is currently a member of the cluster. */
  get isThere(): boolean {
    return this.instance.isMember
  }

  get isHealthy(): boolean {
    return this.instance.isHealthy
  }

  get state(): unknown {
    return this.instance.state
  }

  get options(): unknown {
    return this.instance.spec.options
  }

  get now(): Micros {
    this.recordClockRead()
    return this.instance.localNow
  }

  get steadyNow(): Micros {
    this.recordClockRead()
    return this.instance.environment.steadyNow(this.instance)
  }

  private recordClockRead(): void {
    clockReads.count++
    this.checker.isClockRead = true
  }

  inspectClock(): ClockReading {
    const { environment, clock } = this.instance
    return {
      steadyNow: environment.steadyNow(this.instance),
      uptime: clock?.readMonotonic(environment.now) ?? environment.now,
      driftMax: clock?.driftMax ?? 0,
    }
  }

  get tracksChanges(): boolean {
    return this.instance.tracking?.tracksState === true
  }

  trackChanges(): void {
    this.instance.trackChanges()
  }
}

const exposeFields = /* @__PURE__ */ createFieldExposer(InstanceView.prototype)
