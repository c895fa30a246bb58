import { UsageError } from '../../simulator/kernel/errors.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { always } from '../../simulator/properties/always.ts'
import { withChangeTracking } from '../../simulator/properties/changes/change-tracking.ts'
import { findRepeatedEntry } from '../../simulator/properties/changes/repeated-entry.ts'
import { each } from '../../simulator/properties/each.ts'

/**
 * A request to a *distributed lock*. A worker sends it to the lock client, a protocol embedded in
 * the same node, which responds once the lock is acquired. Any lock service whose client handles
 * these requests works with the same workers, properties and scenarios.
 */
export type LockRequest =
  | { readonly type: 'lock'; readonly name: string }
  | { readonly type: 'unlock'; readonly name: string }

/** A response from a lock client. */
export type LockAnswer =
  /**
   * The lock was acquired. `token` is a fencing token that increases with each grant, or `null` if
   * the service has none.
   */
  | { readonly type: 'locked'; readonly name: string; readonly token: number | null }
  | { readonly type: 'unlocked'; readonly name: string }
  /** The client can no longer be sure that it holds the lock. */
  | { readonly type: 'lost'; readonly name: string }

/**
 * Converts a lock's name to an absolute path: `orders/42` and `/orders/42` both give `/orders/42`.
 * @throws UsageError if the name is empty or has only slashes.
 */
export function toLockPath(name: string): string {
  const segments = name.split('/').filter((segment) => segment !== '')
  if (segments.length === 0)
    throw new UsageError(`Expected a lock's name such as 'orders' or '/orders/42', got '${name}'.`)
  return `/${segments.join('/')}`
}

/** The error for a `lock` request from a client that holds that lock. */
export function createReentryError(client: string, name: string): UsageError {
  return new UsageError(
    `Expected a ${client} client to unlock '${name}' before it locks it again; the lock is not reentrant.`,
  )
}

/**
 * A write to the resource that the lock protects. `turn` identifies the lock acquisition (critical
 * section).
 */
export interface GuardedWrite {
  readonly type: 'write'
  readonly turn: string
  readonly token: number | null
}

/** The state of the store that the lock protects. Only one worker at a time should write to it. */
export interface GuardedStore {
  /** The highest fencing token seen. */
  highest: number
  /** The `turn` of each accepted write, with consecutive repeats collapsed. */
  turns: string[]
}

/** Options for `guardedStore`. */
export interface GuardedStoreOptions {
  /**
   * Whether to reject writes whose fencing token is below the highest seen.
   * @defaultValue true
   */
  readonly checksTokens?: boolean
}

const storeKind = 'guarded-store'

const definition = defineNode<
  GuardedStore,
  GuardedWrite | { readonly type: 'written' | 'refused' },
  GuardedStoreOptions
>(storeKind, {
  initial: () => ({ highest: 0, turns: [] }),
  persistent: ['highest', 'turns'],
  on: {
    write(state, { turn, token }, ctx) {
      const { checksTokens = true } = ctx.options
      if (checksTokens && token !== null && token < state.highest) {
        ctx.note('a write of an old holder is refused')
        ctx.reply({ type: 'refused' })
        return
      }
      state.highest = Math.max(state.highest, token ?? 0)
      if (state.turns.at(-1) !== turn) state.turns.push(turn)
      ctx.reply({ type: 'written' })
    },
  },
})

/**
 * The store that workers write to while holding a lock. It uses fencing tokens to reject writes
 * from earlier holders (Burrows 2006, §2.4).
 */
export const guardedStore = withOptionChecks(definition, 'guardedStore()', {
  checksTokens: is.boolean(),
})

/**
 * Critical sections do not interleave at the store: no write from an earlier holder follows one
 * from a later holder.
 */
export const mutualExclusionAtStore = withChangeTracking(
  always(
    'mutual exclusion at the store',
    guardedStore,
    each(({ turns }: GuardedStore, { id }: { readonly id: NodeId }) => {
      const repeatedIndex = findRepeatedEntry(turns)
      return (
        repeatedIndex < 0 ||
        `${id} accepted a write of ${turns[repeatedIndex]} after one of ${turns[repeatedIndex - 1]}`
      )
    }),
  ),
  { [storeKind]: ({ turns }: GuardedStore) => turns },
)
