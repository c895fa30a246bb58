import { createRuleSelector, type Mutants } from '../../../../protocols/problems/planted-bug.ts'
import { isAfter, lastLoggedZxid, zxidAt } from './history.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs, selected with `zab({ bug })`. Each overrides some of the protocol's `rules`, and
 * `violates` names the property that then fails.
 */
export const zabBugs = {
  'tells-what-it-applied': {
    id: 'Z1',
    brokenRule:
      'After an election, a server reports its last delivered transaction instead of the last one in its history.',
    violates: 'prefix consistency',
    rules: {
      lastZxid: (server) =>
        server.lastCommitted > 0 ? zxidAt(server, server.lastCommitted) : lastLoggedZxid(server),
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
      'A follower acknowledges its new leader before the transactions that it was sent are on disk.',
    violates: 'leader log completeness',
    rules: { waitsForDisk: (messageType) => messageType === 'diff' },
  },
  'proposes-to-who-acknowledged': {
    id: 'Z5',
    brokenRule:
      'Proposals go only to followers that have acknowledged NEWLEADER, not to all that were sent it.',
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
        const last = lastLoggedZxid(log)
        return isAfter(lastZxid, last) ? last : lastZxid
      },
    },
  },
  'writes-on-after-it-has-left': {
    id: 'Z7',
    brokenRule:
      'A proposal that is queued for the disk is still written after the follower has switched leaders.',
    violates: 'prefix consistency',
    rules: { waitsForDisk: (messageType) => messageType === 'proposal', stopsWriting: () => false },
  },
  'compares-zxids-before-epochs': {
    id: 'Z9',
    brokenRule: 'Histories are compared by zxid before the current epoch of their servers.',
    violates: 'leader log completeness',
    rules: {
      isMoreRecent: (a, b) =>
        isAfter(a.lastZxid, b.lastZxid) ||
        (!isAfter(b.lastZxid, a.lastZxid) && a.currentEpoch > b.currentEpoch),
    },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Zab. */
export type ZabBug = keyof typeof zabBugs

export const selectRules = createRuleSelector(rules, zabBugs, 'zab({ bug })')
