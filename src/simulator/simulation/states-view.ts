import { snapshot } from '../data/snapshot.ts'
import type { States } from '../faults/fault.ts'
import type { NodeId } from '../node/context.ts'

/** A node instance, or a wrapper around one. */
interface StateHolder {
  readonly state: object
}

/** The hidden key under which a view stores its nodes. */
const holdersKey = Symbol('hosts')

interface StatesView {
  readonly [holdersKey]: readonly StateHolder[]
}

/** Shared getters, by node index. */
const stateGetters: ((this: StatesView) => unknown)[] = []

/**
 * Creates a live view of node states by id. All views share their getters: per-view closures would
 * create hidden classes, which V8 allocates in the old generation, where they would keep the whole
 * run alive through minor collections.
 */
export function createStatesView(
  nodes: readonly NodeId[],
  holders: readonly { readonly state: unknown }[],
): States {
  const view = {}
  Object.defineProperty(view, holdersKey, { value: holders })
  for (const [index, id] of nodes.entries()) {
    stateGetters[index] ??= function state() {
      return this[holdersKey][index]!.state
    }
    Object.defineProperty(view, id, { enumerable: true, get: stateGetters[index] })
  }
  return view
}

/** Like {@link createStatesView}, but each state is read as an immutable snapshot. */
export function createSnapshotsView(
  nodes: readonly NodeId[],
  holders: readonly StateHolder[],
): States {
  return createStatesView(
    nodes,
    holders.map((holder) => new LatestSnapshot(holder)),
  )
}

class LatestSnapshot implements StateHolder {
  private readonly holder: StateHolder
  private previous: object | undefined

  constructor(holder: StateHolder) {
    this.holder = holder
  }

  get state(): object {
    this.previous = snapshot(this.holder.state, this.previous)
    return this.previous
  }
}
