import type { Search } from '../search.ts'
import { BreadthFirst } from './breadth-first.ts'
import { Deepening } from './deepening.ts'
import { DepthFirst } from './depth-first.ts'
import type { Order } from './order.ts'
import type { OrderName } from './order-names.ts'
import { RandomWalk } from './random-walk.ts'

/** The seed and number of random walks, for the model checker's `random` order. */
interface WalkOptions {
  readonly seed: string
  readonly count: number
}

/** The maximum length of a walk if depth is unbounded. */
const defaultWalkLength = 1_000

/** Creates the named search order. `depth` bounds the number of steps. */
export function createOrder(
  name: OrderName,
  search: Search,
  depth: number | undefined,
  walks: WalkOptions,
): Order {
  const limit = depth ?? Infinity
  switch (name) {
    case 'breadth':
      return new BreadthFirst(limit)
    case 'depth':
      return new DepthFirst(limit)
    case 'deepening':
      return new Deepening(search, limit)
    case 'random':
      return new RandomWalk(walks.seed, limit === Infinity ? defaultWalkLength : limit, walks.count)
    default:
      return name satisfies never
  }
}
