import { getOrCreate, sumBy } from '../../data/collections.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Delivery, Output, Send } from '../../node/effects.ts'
import type { DirtyTracker } from '../../node/instance/dirty-tracker.ts'
import {
  type Ending,
  type NodeView,
  type Property,
  undecided,
  type WatchedNodes,
} from '../property.ts'
import type { TraceMonitor } from '../trace-monitor.ts'

/** One of the monitors of a `CombinedMonitor`. It does its property's change detection. */
export class InnerMonitor {
  readonly property: Property
  readonly monitor: TraceMonitor
  /** The prefix of its violation messages; `''` for none. */
  readonly group: string
  /** The number of checks skipped because nothing had changed. They count as passed checks. */
  skippedChecks = 0
  private readonly changeDetectors = new Map<NodeView, DirtyTracker>()

  constructor(property: Property, nodes: WatchedNodes, group = '') {
    this.property = property
    this.monitor = property.monitor(nodes)
    this.group = group
  }

  checkChange(view: NodeView, now: Micros): string | null {
    const { monitor } = this
    if (monitor.isAttentive?.() === false || !this.isDirty(view)) return null
    return prefixWithGroup(this.group, monitor.changed?.(view, now) ?? null)
  }

  /** Whether anything that the property reads of a node or part has changed. */
  private isDirty(view: NodeView): boolean {
    // `news` creates a change detector, whose `of` returns a dirty mask; `reads` selects the
    // relevant bits; `unread` says whether a skipped check counts as passed.
    const { news, reads = -1, unread } = this.property
    if (news === undefined) return true
    const detector = getOrCreate(this.changeDetectors, view, () => news(view.id))
    if ((detector.of(view.state) & reads) !== 0) return true
    if (unread !== 'nothing at risk') this.skippedChecks++
    return false
  }
}

/** Fails if any of its inner monitors fails. Subclasses route the events of nodes to them. */
export abstract class CombinedMonitor {
  /** Set by a subclass only if an inner monitor may need it. */
  onSend?: (send: Send) => string | null
  onDeliver?: (delivery: Delivery) => string | null
  onOutput?: (output: Output) => string | null
  protected readonly inner: InnerMonitor[] = []
  protected healedAt: Micros | null = null
  private violation: { readonly source: InnerMonitor; readonly message: string } | null = null

  started(): void {
    for (const { monitor } of this.inner) monitor.started?.()
  }

  healed(now: Micros): string | null {
    this.healedAt = now
    return this.findViolation(({ monitor }) => monitor.healed?.(now))
  }

  ended(ending: Ending): string | null | typeof undecided {
    let isUndecided = false
    const message = this.findViolation(({ monitor }) => {
      const result = monitor.ended?.(ending)
      isUndecided ||= result === undecided
      return result === undecided ? null : result
    })
    return message ?? (isUndecided ? undecided : null)
  }

  /** Returns the detailed message of the violation that was found. */
  explained(): string {
    const { source, message } = this.violation!
    return (
      prefixWithGroup(source.group, source.monitor.explained?.() ?? message) ||
      `${source.property.name} does not hold`
    )
  }

  /** The number of checks that could have failed. */
  exercised(): number {
    return sumBy(this.inner, ({ monitor, skippedChecks }) => monitor.exercised() + skippedChecks)
  }

  protected hasHook(hook: 'onSend' | 'onDeliver' | 'onOutput'): boolean {
    return this.inner.some(({ monitor }) => monitor[hook] !== undefined)
  }

  /** Calls `check` with each inner monitor until one reports a violation. */
  protected findViolation(
    check: (inner: InnerMonitor) => string | null | undefined,
  ): string | null {
    for (const source of this.inner) {
      const message = check(source) ?? null
      if (message === null) continue
      this.violation = { source, message }
      return prefixWithGroup(source.group, message)
    }
    return null
  }
}

/** Prefixes a violation message with its group's name. */
export function prefixWithGroup(group: string, message: string | null): string | null {
  if (message === null || group === '') return message
  return message === '' ? `false in ${group}` : `${group}: ${message}`
}
