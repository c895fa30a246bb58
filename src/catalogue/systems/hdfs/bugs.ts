import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Deliberate bugs, selected with the `bug` option of `hdfsCluster`. Each overrides one of the
 * protocol's `rules`, and `violates` names the property that then fails.
 */
export const hdfsBugs = {
  'trusts-reports-of-an-old-pipeline': {
    id: 'HD1',
    brokenRule:
      'Replicas that were reported with an old generation stamp count as good when the block is committed.',
    violates: 'a closed file reads back',
    rules: { trustsOldReportsAtCommit: () => true },
  },
  'keeps-the-generation-stamp': {
    id: 'HD2',
    brokenRule:
      'A recovered pipeline keeps its generation stamp, so the replica that dropped out still looks current.',
    violates: 'replicas of a complete block agree',
    rules: { stampOfRecovery: (current) => current },
  },
  'deletes-before-all-have-reported': {
    id: 'HD3',
    brokenRule:
      'After a failover, surplus replicas are deleted before every holder has sent a fresh report.',
    violates: 'no block loses its last replica',
    rules: { mayDelete: () => true },
  },
  'journals-for-an-old-epoch': {
    id: 'HD5',
    brokenRule: 'A JournalNode accepts edits from a lower epoch than it has promised.',
    violates: 'single writer',
    rules: { admitsEpoch: () => true },
  },
  'takes-over-without-catching-up': {
    id: 'HD6',
    brokenRule:
      'The Standby becomes Active before it has replayed all edits that a majority holds.',
    violates: 'no acknowledged namespace change lost',
    rules: { catchesUp: () => false },
  },
  'recovers-to-the-longest-replica': {
    id: 'HD8',
    brokenRule:
      'The recovery of a block settles on the longest unfinished replica, not the shortest.',
    violates: 'replicas of a complete block agree',
    rules: { recoveredLength: (lengths) => Math.max(...lengths) },
  },
  'counts-replicas-but-not-racks': {
    id: 'HD10',
    brokenRule: 'A block with enough replicas is left alone though all are on one rack.',
    violates: 'survives the loss of any one rack',
    rules: { racksNeeded: () => 1 },
  },
  'skips-safe-mode': {
    id: 'HD11',
    brokenRule: 'Safe mode ends at once, so blocks that are not yet reported are re-replicated.',
    violates: 'no replication before the threshold',
    rules: { startsInSafeMode: () => false },
  },
  'closes-without-syncing': {
    id: 'HD12',
    brokenRule: 'The recovery of a lease closes the file without syncing the edit.',
    violates: 'no acknowledged namespace change lost',
    rules: { syncsRecoveredFile: () => false },
  },
  'waits-for-dead-replicas': {
    id: 'HD13',
    brokenRule:
      'Block recovery waits for dead nodes, so a new recovery id always supersedes it before it ends.',
    violates: 'every file gets closed',
    rules: { takesPartInRecovery: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of HDFS. */
export type HdfsBug = keyof typeof hdfsBugs
