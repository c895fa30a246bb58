import { clone } from '../../data/clone.ts'
import { equal } from '../../data/equal.ts'
import { deriveDraw } from '../../kernel/random.ts'
import type { AnyMessage } from '../../node/context.ts'
import { corruptValue, type Leaf, listLeaves } from './corruption.ts'

/** Replacement values are taken from this many recent messages. */
const historyWindow = 64

// Indices of the independent random integers (draws) derived from one seed. The values are
// arbitrary, but changing them changes how existing seeds replay.
const fieldDraw = 31
const replacementDraw = 32
const corruptionDraw = 33

/**
 * Returns a copy of a message with one field replaced by that field's value in another observed
 * message, or by a nearby value if all agree. The result is deterministic in `seed`.
 */
export function tamperWith(
  message: AnyMessage,
  observed: readonly { readonly message: AnyMessage }[],
  seed: number,
): AnyMessage {
  const leaves = listPayloadLeaves(message)
  const leaf = leaves[(deriveDraw(seed, fieldDraw) >>> 0) % Math.max(1, leaves.length)]
  if (leaf === undefined) return clone(message)
  const { key, value } = leaf
  const others = observed
    .slice(-historyWindow)
    .flatMap((other) => listPayloadLeaves(other.message))
    .filter(
      (other) =>
        other.key === key && !equal(other.value, value) && typeof other.value === typeof value,
    )
  const other = others[(deriveDraw(seed, replacementDraw) >>> 0) % Math.max(1, others.length)]
  return leaf.replace(
    other ? other.value : corruptValue(value, deriveDraw(seed, corruptionDraw) >>> 0),
  )
}

/** Lists a message's primitive values, excluding `type` fields at any depth. */
function listPayloadLeaves(message: AnyMessage): Leaf[] {
  return listLeaves(message).filter(({ key }) => key !== 'type')
}
