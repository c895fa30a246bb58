import type { NodeId } from '../../../../simulator/node/context.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { always } from '../../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import { each } from '../../../../simulator/properties/each.ts'
import {
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { balancer } from '../balancer.ts'
import { type Autoscaler, autoscaler } from './autoscaler.ts'

/** The number of starting and serving servers stays between `min` and `max`. */
export function sizeStaysWithin(min: number, max: number): Property {
  is.integer({ min: is.integer()(min, 'min of sizeStaysWithin(min, max)') })(
    max,
    'max of sizeStaysWithin(min, max)',
  )
  return always(
    'the size stays within bounds',
    autoscaler,
    each(
      ({ size }, { id }) =>
        (size >= min && size <= max) || `${id} has ${size} servers, not ${min} to ${max}`,
    ),
  )
}

/**
 * An autoscaler reverses between growing and shrinking at most `turns` times per run. A day with
 * one peak needs one reversal.
 */
export function sizeDoesNotSwing(turns: number): Property {
  is.integer({ min: 0 })(turns, 'turns of sizeDoesNotSwing(turns)')
  return alwaysWithMemory(
    'the size does not swing',
    autoscaler,
    (): Record<NodeId, number[]> => ({}),
    (memory, { size }, { id }) => {
      memory[id] ??= [size]
      // The initial size, the sizes at each reversal, and the latest.
      const sizes = memory[id]
      const last = sizes.at(-1)!
      if (size === last) return true
      if (sizes.length > 1 && size > last === last > sizes.at(-2)!) sizes.pop()
      sizes.push(size)
      return sizes.length - 2 <= turns || `${id} went ${sizes.join(' → ')} servers`
    },
  )
}

/**
 * When a server is removed, none of the autoscaler's balancers lists it or has a request in flight
 * to it.
 */
export const onlyDrainedServersGo = createMemoryProperty<Record<NodeId, number>>(
  'only drained servers go',
  [autoscaler.kind],
  {
    memory: () => ({}),
    observer:
      (nodes) =>
      (checkedRemovals, scaler, { id }) => {
        // `fleet` has each server's phase; a removed server is `spare`.
        const { removals, fleet, balancers } = scaler as Autoscaler
        if (removals === (checkedRemovals[id] ?? 0)) return null
        checkedRemovals[id] = removals
        const balancerIds = new Set(balancers)
        for (const { id: balancerId, state } of filterByKind(nodes, balancer).filter((node) =>
          balancerIds.has(node.id),
        )) {
          const used = [
            ...state.servers,
            ...Object.values(state.attempts).map(({ server }) => server!),
          ]
          const removed = used.find((server) => fleet[server] === 'spare')
          if (removed !== undefined)
            return `${id} removed ${removed}, which ${balancerId} still uses`
        }
        return true
      },
  },
)
