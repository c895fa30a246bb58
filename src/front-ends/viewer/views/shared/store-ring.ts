import type { StoreNode } from '../../../../protocols/consistent-hashing/store-state.ts'
import { isMember, type View } from '../../../../protocols/consistent-hashing/view.ts'
import { hueCount } from '../../model/hues.ts'
import type { ViewedNode } from './protocol-view.ts'

type Stores = readonly ViewedNode<StoreNode>[]

/** More keys are not named. */
export const namedKeysMax = 8

export function findLatestView(stores: Stores): View | undefined {
  return stores.flatMap(({ state }) => state.view ?? []).sort((a, b) => b.number - a.number)[0]
}

/** The node that joined in a view, if any. */
export function findJoined({ members, base }: View): string | undefined {
  return members.find(({ id }) => base.length > 0 && !isMember(base, id))?.id
}

export function listKeys(stores: Stores): string[] {
  return [...new Set(stores.flatMap(({ state }) => Object.keys(state.cells)))].sort()
}

export function getStoreHue(stores: Stores, id: string): number {
  return (stores.findIndex((node) => node.id === id) % hueCount) + 1
}

/** A point on a circle around the origin. `fraction` runs clockwise from the top. */
export function getRingPoint(fraction: number, radius: number): [x: number, y: number] {
  const angle = fraction * 2 * Math.PI
  return [radius * Math.sin(angle), -radius * Math.cos(angle)]
}

export function createArcPath(from: number, to: number, radius: number): string {
  const end = Math.min(to, from + 0.999)
  const [x0, y0] = getRingPoint(from, radius)
  const [x1, y1] = getRingPoint(end, radius)
  return `M${x0} ${y0} A${radius} ${radius} 0 ${end - from > 0.5 ? 1 : 0} 1 ${x1} ${y1}`
}
