import type { Micros } from '../../kernel/time.ts'
import type { Output, Send } from '../../node/effects.ts'
import type { NodeView, Property, WatchedNodes } from '../property.ts'
import type { TraceMonitor } from '../trace-property.ts'
import { CombinedMonitor, InnerMonitor } from './combined-monitor.ts'

/**
 * Combines properties of one name and type into one that fails if any of them does. The model
 * checker does not support it.
 */
export function createConjunction(properties: readonly Property[]): Property {
  const { name, type } = properties[0]!
  return {
    name,
    type,
    kinds: [...new Set(properties.flatMap(({ kinds }) => kinds))],
    optionalKinds: properties.flatMap(({ optionalKinds = [] }) => optionalKinds),
    ...(properties.some(({ readsTrace }) => readsTrace) && { readsTrace: true }),
    monitor: (nodes) => new ConjunctionMonitor(properties, nodes),
  }
}

class ConjunctionMonitor extends CombinedMonitor implements TraceMonitor {
  onSend?: (send: Send) => string | null
  onOutput?: (output: Output) => string | null

  constructor(properties: readonly Property[], nodes: WatchedNodes) {
    super()
    for (const property of properties) this.inner.push(new InnerMonitor(property, nodes))
    if (this.hasHook('onSend'))
      this.onSend = (send) => this.findViolation(({ monitor }) => monitor.onSend?.(send))
    if (this.hasHook('onOutput'))
      this.onOutput = (output) => this.findViolation(({ monitor }) => monitor.onOutput?.(output))
  }

  changed(node: NodeView, now: Micros): string | null {
    return this.findViolation((inner) => (reads(inner, node) ? inner.checkChange(node, now) : null))
  }

  /** Called for a change that is not checked now, because it is not yet durable. */
  missed(node: NodeView): void {
    for (const { monitor } of this.inner) monitor.missed?.(node)
  }

  /** Called when a node joins or leaves the cluster. */
  regrouped(node: NodeView, now: Micros): string | null {
    return this.findViolation((inner) =>
      reads(inner, node) ? inner.monitor.regrouped?.(node, now) : null,
    )
  }
}

const reads = ({ property }: InnerMonitor, node: NodeView): boolean =>
  property.kinds.includes((node as WatchedNodes[number]).kind)
