import { always } from '../../checkers/always.ts'
import type { Property } from '../../checkers/property.ts'
import { checkpointingReplica } from './replica.ts'

/**
 * No two replicas take a checkpoint at the same time. `isTaking` marks a checkpoint in progress,
 * and `executed` is the number of its lease.
 */
export const oneCheckpointAtATime: Property = always(
  'one checkpoint at a time',
  checkpointingReplica,
  (_states, nodes) => {
    const busy = nodes.filter(({ state }) => state.isTaking)
    return (
      busy.length < 2 ||
      busy.map(({ id, state }) => `${id} takes one under lease ${state.executed}`).join(', and ')
    )
  },
)
