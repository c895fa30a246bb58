import { always } from '../checkers/always.ts'
import { each } from '../checkers/each.ts'
import type { Property } from '../checkers/property.ts'
import { configured } from '../node/configured.ts'
import type { NodeId } from '../node/context.ts'
import { defineNode } from '../node/define-node.ts'
import * as is from '../options/checks.ts'

/**
 * The problem *distributed lock*: who works under a lock asks its client for it, which is a part of the node, and hears
 * when it has it. A lock service solves it if its client answers these requests; then the same workers, properties and
 * scenarios fit it.
 */
export type LockRequest =
  | { readonly type: 'lock'; readonly name: string }
  | { readonly type: 'unlock'; readonly name: string }

/** What the client of a lock service answers. */
export type LockAnswer =
  /** `token` is greater for each time that the lock was given; `null` where the service has none. */
  | { readonly type: 'locked'; readonly name: string; readonly token: number | null }
  | { readonly type: 'unlocked'; readonly name: string }
  /** It can't be known any more whether the lock is held. */
  | { readonly type: 'lost'; readonly name: string }

/** What a worker does to the thing that the lock protects; `turn` names the time that it had the lock. */
export interface GuardedWrite {
  readonly type: 'write'
  readonly turn: string
  readonly token: number | null
}

/** What locks are for: a store that should hear of one worker at a time. */
export interface GuardedStore {
  /** The greatest token seen. */
  highest: number
  /** Whose writes were taken, each named once for those in a row. */
  turns: string[]
}

/** How a store is set up that workers write to under a lock. */
export interface GuardedStoreOptions {
  /** Refuse writes with a token below the greatest seen; unless told otherwise. */
  readonly checksTokens?: boolean
}

const definition = defineNode<
  GuardedStore,
  GuardedWrite | { readonly type: 'written' | 'refused' },
  GuardedStoreOptions
>('guarded-store', {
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

const checkOptions = is.options<GuardedStoreOptions>({ checksTokens: is.boolean() })

/** The store that workers write to under a lock. It refuses whoever had the lock before another, as tokens tell (Burrows 2006, §2.4). */
export const guardedStore = configured(definition, (options: GuardedStoreOptions) =>
  checkOptions(options, 'guardedStore()'),
)

/** Whoever has the lock is alone with the store: no write of an earlier holder comes after one of a later. */
export const mutualExclusionAtStore: Property = always(
  'mutual exclusion at the store',
  guardedStore,
  each(({ turns }: GuardedStore, { id }: { readonly id: NodeId }) => {
    const again = turns.findIndex((turn, place) => turns.indexOf(turn) < place)
    return again < 0 || `${id} took a write of ${turns[again]} after one of ${turns[again - 1]}`
  }),
)
