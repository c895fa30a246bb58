import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs. Each overrides one of the protocol's `rules`, and `violates` names the property
 * that then fails. Select one with the `bug` option of servers and of the lock recipe.
 */
export const zookeeperBugs = {
  'serves-who-has-seen-more': {
    id: 'Z10',
    brokenRule: 'A server accepts a client that has seen a later transaction than the server has.',
    violates: 'ordered sequential consistency',
    rules: { mayServe: () => true },
  },
  'shows-before-it-tells': {
    id: 'Z11',
    brokenRule: 'A change can be read before its watchers are notified.',
    violates: 'notification before change',
    rules: { tellsFirst: () => false },
  },
  'hears-the-old-server': {
    id: 'Z13',
    brokenRule: 'A request is executed although its session has moved to another server.',
    violates: 'FIFO client order',
    rules: { isAt: () => true },
  },
  'does-not-know-its-own-place': {
    id: 'Z14',
    brokenRule:
      'A client that lost the response to its create does not recognize its znode and queues again.',
    violates: 'every worker has its turns',
    rules: { isOwn: (child, _guid, created) => child === created },
  },
  'keeps-its-place-without-its-session': {
    id: 'Z15',
    brokenRule:
      'In a new session, a client keeps using the znode of its old session, which is about to be deleted.',
    violates: 'mutual exclusion at the store',
    rules: { keepsPlace: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of ZooKeeper's servers and lock recipe. */
export type ZookeeperBug = keyof typeof zookeeperBugs

export const selectRules = createRuleSelector(rules, zookeeperBugs)
