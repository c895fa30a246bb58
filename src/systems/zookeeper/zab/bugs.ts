import { createRuleSelector, type Mutant } from '../../../problems/planted-bug.ts'
import { isAfter, lastZxidOf, zxidAt } from './history.ts'
import { type Rules, rules } from './rules.ts'

/** Zab with one rule broken, by the names that `zab({ bug })` takes. */
export const zabBugs = {
  'tells-what-it-applied': {
    id: 'Z1',
    brokenRule:
      'A server that goes on after an election tells the last transaction that it has delivered, not the last in its history.',
    violates: 'prefix consistency',
    rules: {
      lastZxid: (server) =>
        server.lastCommitted > 0 ? zxidAt(server, server.lastCommitted) : lastZxidOf(server),
    },
  },
  'acknowledges-before-it-logs': {
    id: 'Z2',
    brokenRule:
      'A follower acknowledges its new leader before the transactions that it was sent are in its history.',
    violates: 'leader log completeness',
    rules: { logsAtOnce: () => false },
  },
  'acknowledges-before-its-disk-does': {
    id: 'Z3',
    brokenRule:
      'A follower acknowledges its new leader while the transactions that it was sent wait for its disk.',
    violates: 'leader log completeness',
    rules: { waitsForDisk: (sent) => sent === 'diff' },
  },
  'proposes-to-who-acknowledged': {
    id: 'Z5',
    brokenRule: 'Proposals go to those who have acknowledged NEWLEADER, not to all to whom it was sent.',
    violates: 'total order',
    rules: { hearsProposals: ({ acknowledged }) => acknowledged !== null },
  },
  'never-truncates-within-its-range': {
    id: 'Z6',
    brokenRule:
      'A follower keeps transactions that its leader does not have, unless they come after all that the leader has.',
    violates: 'prefix consistency',
    rules: {
      commonZxid(log, lastZxid) {
        const last = lastZxidOf(log)
        return isAfter(lastZxid, last) ? last : lastZxid
      },
    },
  },
  'writes-on-after-it-has-left': {
    id: 'Z7',
    brokenRule:
      'What a leader proposed and waits for the disk is written even if the follower has another leader by then.',
    violates: 'prefix consistency',
    rules: { waitsForDisk: (sent) => sent === 'proposal', stopsWriting: () => false },
  },
  'compares-zxids-before-epochs': {
    id: 'Z9',
    brokenRule: 'The history with the greater zxid counts as more recent, whatever epoch its server was in.',
    violates: 'leader log completeness',
    rules: {
      isMoreRecent: (one, other) =>
        isAfter(one.lastZxid, other.lastZxid) ||
        (!isAfter(other.lastZxid, one.lastZxid) && one.currentEpoch > other.currentEpoch),
    },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of Zab. */
export type ZabBug = keyof typeof zabBugs

export const selectRules = createRuleSelector(rules, zabBugs, 'zab({ bug })')
