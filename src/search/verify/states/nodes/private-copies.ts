/**
 * In the model checker, a handler runs on copies of its state and message. An object is "shared" if
 * other nodes, the options or a constant can reach it too. A run would show a mutation of such an
 * object to all of them, which the copies cannot model, so it is refused.
 */
import { cloneGraph } from '../../../../simulator/data/clone.ts'
import { identical } from '../../../../simulator/data/equal.ts'
import { findUnsupported } from '../../../../simulator/data/validate.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import type { AnyMessage, NodeId } from '../../../../simulator/node/context.ts'
import { createMessageError } from '../../../../simulator/simulation/isolation/object-contents.ts'
import type { Envelope, LocalState } from './local-state.ts'
import type { Sharing, SharingAnalysis } from './sharing.ts'

/**
 * Copies a state or a message, and appends the copies of its shared objects to `copies`. `merged`
 * maps objects to replacements, which are used instead of copies.
 */
export function copyWithShared<Value extends object>(
  value: Value,
  { shared }: Sharing,
  copies: object[],
  { clone }: SharingAnalysis,
  merged?: ReadonlyMap<object, object>,
): Value {
  if (shared === undefined) return clone(value)
  const originals = [value, ...shared]
  const all = merged === undefined ? clone(originals) : cloneGraph(originals, merged).copy
  for (let index = 1; index < all.length; index++) copies.push(all[index]!)
  return all[0] as Value
}

/**
 * @param shared The copies of the shared objects of the state, then those of the message.
 * @throws UsageError if the handler has mutated an object that the node does not own.
 */
export function checkSharedObjects(
  id: NodeId,
  kind: string,
  before: LocalState,
  envelope: Envelope | undefined,
  shared: readonly object[],
): void {
  if (shared.length === 0) return
  const originals = [...(before.shared ?? []), ...(envelope?.shared ?? [])]
  const mutated = originals.findLast((original, index) => !identical(original, shared[index]))
  if (mutated === undefined) return
  const roots = { state: before.state, message: envelope?.message }
  const found = findUnsupported(roots, (part) => (part === mutated ? 'shared' : null))
  throw new UsageError(
    `Expected the handlers of '${kind}' to mutate only objects that the node owns when they are verified, but ${id} mutated ${found?.path}, which is shared: it is part of a message that the sender or other recipients can reach too, or of the options, or a constant. In a run, others would see that change. Send or store a copy, such as [...list] or { ...entry }.`,
  )
}

/**
 * Checks the messages of a step against their copies, which it then releases.
 * @throws UsageError if the handler has mutated one after sending it.
 */
export function checkSentMessages(sender: NodeId, copies: Map<AnyMessage, AnyMessage>): void {
  for (const [message, copy] of copies)
    if (!identical(message, copy)) throw createMessageError(sender, message, copy)
  copies.clear()
}
