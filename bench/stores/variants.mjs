import {
  createAdapter,
  createChangingAdapter,
  createRingAdapter,
  createWalAdapter,
} from './adapter.mjs'
import { createLockingStore } from './locking-store.mjs'
import { createRegisterStore } from './register-store.mjs'

/** The variants whose names start with `right` have no bug. */
const stores = [
  {
    createAdapter,
    tolerates: { crashes: true },
    names: [
      'follower-read',
      'deposed-read',
      'ack-overwritten',
      'vote-forgotten',
      'any-log-wins',
      'retry-twice',
      'no-fsync',
      'early-read',
      'longest-log-wins',
      'old-leader-accepted',
      'no-term-match',
      'always-truncates',
      'append-unsaved',
      'cas-before-log',
      'commits-alone',
      'matches-at-reply',
      'right',
      'right-forwarding',
    ],
  },
  {
    createAdapter: createWalAdapter,
    tolerates: { crashes: true },
    names: [
      'torn-tail',
      'commit-before-snapshot',
      'sessions-on-leader',
      'snapshot-merged',
      'appends-to-torn-tail',
      'index-before-data',
      'log-rewritten-in-place',
      'sessions-unsaved',
      'ids-reused',
      'empty-log-votes',
      'right-wal',
    ],
  },
  {
    createAdapter: createChangingAdapter,
    tolerates: { crashes: true },
    names: [
      'overlapping-changes',
      'members-from-flags',
      'stale-change-kept',
      'change-before-commit',
      'removed-leader-counts',
      'fixed-majority',
      'change-not-revoked',
      'joiner-counts',
      'removed-server-erased',
      'members-unsaved',
      'members-not-installed',
      'right-members',
      'right-list',
      'right-keeps-leader',
      'right-local',
      'right-direct',
    ],
  },
  {
    createAdapter: (name) => createRingAdapter(name, 3),
    tolerates: { crashes: true },
    names: ['pending-forgotten', 'joiner-counts-itself', 'right-ring', 'right-exits'],
  },
  {
    createAdapter: (name) => createRingAdapter(name, 1),
    tolerates: { crashes: true },
    names: [
      'refused-copy-acked',
      'join-unfenced',
      'late-copy-overwrites',
      'old-copies-kept',
      'change-expires',
      'sent-keys-skipped',
      'right-shards',
      'right-gives-up',
    ],
  },
  {
    createAdapter: createRegisterStore,
    tolerates: { duplicates: false },
    names: ['kept-ballot', 'right-registers'],
  },
  { createAdapter: createLockingStore, tolerates: {}, names: ['stuck-key', 'right-locking'] },
]

export const variants = stores.flatMap(({ names }) => names)

export function loadVariant(name) {
  const store = stores.find(({ names }) => names.includes(name))
  if (store === undefined) throw new Error(`Expected one of ${variants}, got ${name}.`)
  return { adapter: store.createAdapter(name), tolerates: store.tolerates }
}
