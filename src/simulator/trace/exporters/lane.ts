import type { TraceEvent } from '../journal.ts'

/**
 * The lane (a diagram's timeline for one node) for events that belong to no node: faults,
 * violations and network actions.
 */
export const environmentLane = '(world)'

/**
 * Returns the lane in which an event is drawn. Messages that are lost, held (delayed by a fault) or
 * duplicated belong to the environment.
 */
export function getLane({ kind, node }: TraceEvent): string {
  return kind === 'lost' || kind === 'held' || kind === 'duplicate'
    ? environmentLane
    : (node ?? environmentLane)
}
