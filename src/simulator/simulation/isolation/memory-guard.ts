// Detects a property whose memory keeps an object of a node, such as its list. That object changes
// with the node, so the property would compare the present with itself. Only a property may change
// its memory, so the memory must be the same at each call as it was after the call before.

import { isObject } from '../../data/kind.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Property, WatchedNodes } from '../../properties/property.ts'
import type { TraceMonitor } from '../../properties/trace-monitor.ts'
import { type Contents, estimateCost, findPath, hasChanged, readGraph } from './object-contents.ts'

/** For one property in one run, in the units of `estimateCost`: some hundreds of calls. */
const costMax = 20_000

const hooks = ['changed', 'onOutput', 'onSend', 'onDeliver', 'ended'] as const

/**
 * Returns a property whose run throws a `UsageError` if the memory of an `alwaysWithMemory` or a
 * `traceProperty` changes between two of its first calls.
 */
export function withMemoryGuard(property: Property): Property {
  const { name, rule, readsTrace } = property
  if (!readsTrace && !(rule?.type === 'memory' && rule.hasUserMemory)) return property
  return { ...property, monitor: (nodes) => guardMonitor(name, property.monitor(nodes), nodes) }
}

function guardMonitor(name: string, monitor: TraceMonitor, nodes: WatchedNodes): TraceMonitor {
  const { memory } = monitor
  if (!isObject(memory)) return monitor
  // A view of a node is meant to be live.
  const views = new Set<object>(nodes)
  let budget = costMax
  let graph = new Map<object, Contents>()
  for (const hook of hooks) {
    const call: ((...args: never[]) => unknown) | undefined = monitor[hook]?.bind(monitor)
    if (call === undefined) continue
    const guarded = (...args: never[]) => {
      if (budget < 0) return call(...args)
      for (const [object, contents] of graph)
        if (hasChanged(object, contents))
          throw new UsageError(
            `Expected only '${name}' to change its memory, but a node changed ${findPath({ memory }, object)}, which is part of a state or a message. The property cannot compare it with its earlier value. Keep a copy, such as [...list] or structuredClone(value).`,
          )
      const result = call(...args)
      graph = readGraph(memory, (object) => !views.has(object))
      budget -= estimateCost(graph)
      return result
    }
    Object.assign(monitor, { [hook]: guarded })
  }
  return monitor
}
