import { type Mutants, withBug } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of memcache. Pass a key as the `bug` option of the affected
 * node. `rules` overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const cachingBugs = {
  'stores-without-a-token': {
    id: 'CC1',
    brokenRule: 'A cache stores a set whose token is no longer valid.',
    violates: 'no stale set',
    rules: { acceptsSet: () => true },
  },
  'leases-to-every-miss': {
    id: 'CC3',
    brokenRule: 'A cache gives a token to everybody who misses.',
    violates: 'one fill at a time',
    rules: { grantsLease: () => true },
  },
  'deletes-before-writing': {
    id: 'CC4',
    brokenRule: 'A web server clears the cache before it writes to the database.',
    violates: 'readers see the last write',
    rules: { stepsOfWrite: () => ['delete', 'write'] },
  },
  'leaves-invalidation-to-writers': {
    id: 'CC5',
    brokenRule:
      'A replica database leaves its caches to writers, who clear them before replication has got there.',
    violates: 'readers see the last write',
    rules: { invalidates: (isReplica) => !isReplica },
  },
  'adds-without-hold-off': {
    id: 'CC6',
    brokenRule: 'A cold cache takes an add right after a delete.',
    violates: 'readers see the last write',
    rules: { acceptsAdd: () => true },
  },
} as const satisfies Mutants<Rules>

/** The name of a planted bug of caching. */
export type CachingBug = keyof typeof cachingBugs

/** Replaces the `bug` name in the settings by the resulting rules. */
export function withRules<Settings extends { readonly bug: CachingBug | null }>({
  bug,
  ...settings
}: Settings): Omit<Settings, 'bug'> & {
  rules: Rules
} {
  return { ...settings, rules: withBug(rules, cachingBugs, bug ?? undefined) }
}
