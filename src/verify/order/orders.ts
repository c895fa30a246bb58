import type { Search } from '../search.ts'
import { BreadthFirst } from './breadth-first.ts'
import { Deepening } from './deepening.ts'
import { DepthFirst } from './depth-first.ts'
import type { Order } from './order.ts'
import type { OrderName } from './order-names.ts'
import { RandomWalk } from './random-walk.ts'

/** The seed and number of random walks, for the model checker's `random` order. */
export interface WalkOptions {
  readonly seed: string
  readonly count: number
}

/** The maximum length of a walk if depth is unbounded. */
const defaultWalkLength = 1_000

const orders = {
  breadth: (_search: Search, limit: number) => new BreadthFirst(limit),
  depth: (_search: Search, limit: number) => new DepthFirst(limit),
  deepening: (search: Search, limit: number) => new Deepening(search, limit),
  random: (_search: Search, limit: number, { seed, count }: WalkOptions) =>
    new RandomWalk(seed, limit === Number.POSITIVE_INFINITY ? defaultWalkLength : limit, count),
} as const satisfies Record<OrderName, (search: Search, limit: number, walks: WalkOptions) => Order>

/** Creates the named search order. `depth` bounds the number of steps. */
export function createOrder(
  name: OrderName,
  search: Search,
  depth: number | undefined,
  walks: WalkOptions,
): Order {
  return orders[name](search, depth ?? Number.POSITIVE_INFINITY, walks)
}
