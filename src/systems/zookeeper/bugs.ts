import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** ZooKeeper with one rule broken, by the names that the option `bug` of servers and of the lock recipe takes. */
export const zookeeperBugs = {
  'serves-who-has-seen-more': {
    id: 'Z10',
    brokenRule: 'A server takes a client that has seen a later transaction than the server has.',
    violates: 'ordered sequential consistency',
    rules: { mayServe: () => true },
  },
  'shows-before-it-tells': {
    id: 'Z11',
    brokenRule: 'A change can be read before those who watch for it have been told.',
    violates: 'notification before change',
    rules: { tellsFirst: () => false },
  },
  'hears-the-old-server': {
    id: 'Z13',
    brokenRule: 'What a client asked of a server that it has left is done when it comes.',
    violates: 'FIFO client order',
    rules: { isAt: () => true },
  },
  'does-not-know-its-own-place': {
    id: 'Z14',
    brokenRule: 'A client whose answer was lost queues up again, as it does not know its own znode.',
    violates: 'every worker has its turns',
    rules: { isOwn: (child, _guid, created) => child === created },
  },
  'keeps-its-place-without-its-session': {
    id: 'Z15',
    brokenRule: 'In a new session a client takes the znode of its old one for its own, which goes soon.',
    violates: 'mutual exclusion at the store',
    rules: { keepsPlace: () => true },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of ZooKeeper's servers and lock recipe. */
export type ZookeeperBug = keyof typeof zookeeperBugs

export const selectRules = createRuleSelector(rules, zookeeperBugs)
