import { type Mutants, withBug } from '../../../protocols/problems/planted-bug.ts'
import { admission } from './log/producers.ts'
import { type ReplicationVariant, type Rules, replicationVariants, rules } from './rules.ts'

/**
 * Deliberate bugs that show what the properties catch. Each overrides some of the protocol's
 * `rules`, and `violates` names the property that then fails. Pass K17 and K18 to the `bug` option
 * of consumers, and the others to that of the cluster. ISR is the set of in-sync replicas; ELR is
 * the set of eligible leader replicas (KIP-966).
 */
export const kafkaBugs = {
  'truncates-to-its-watermark': {
    id: 'K1',
    brokenRule: 'A new follower truncates to its own high watermark.',
    violates: 'leader completeness',
    rules: { truncation: 'toWatermark' },
  },
  'asks-for-one-epoch': {
    id: 'K2',
    brokenRule:
      'A follower asks once where its last epoch ends, instead of repeating until it finds a common epoch.',
    violates: 'log matching',
    rules: { truncation: 'askOnce' },
  },
  'counts-followers-of-other-epochs': {
    id: 'K3',
    brokenRule: 'The watermark counts followers that are still in another leader epoch.',
    violates: 'leader candidate completeness',
    // K3 and K11 predate divergence checks on every fetch, which would mask them.
    rules: { truncation: 'askUntilCommon', fencesWatermark: false },
  },
  'joins-at-the-watermark': {
    id: 'K5',
    brokenRule:
      "A follower joins the ISR at the watermark, before it has reached the start of the leader's epoch.",
    violates: 'leader candidate completeness',
    rules: { joinsFromEpochStart: false },
  },
  'goes-by-the-old-isr': {
    id: 'K6',
    brokenRule: 'While an AlterPartition is pending, the watermark is computed from the old ISR.',
    violates: 'replication quorum superset',
    rules: { maximalIsr: (isr) => isr },
  },
  'trusts-the-last-replica-standing': {
    id: 'K7',
    brokenRule:
      'The last member of the ISR stays the only candidate after it has lost the tail of its log.',
    violates: 'no loss of committed records',
    rules: { hasEligibleLeaders: false },
  },
  'takes-the-watermark-first': {
    id: 'K9',
    brokenRule: "A follower adopts the leader's watermark before it truncates.",
    violates: 'read consistency',
    rules: { truncatesBeforeWatermark: false },
  },
  'counts-a-diverging-fetch': {
    id: 'K10',
    brokenRule: 'The leader counts the offset of a fetch that it answers with a diverging epoch.',
    violates: 'leader completeness',
    rules: { countsDivergingFetch: true },
  },
  'truncates-for-new-leaders-only': {
    id: 'K11',
    brokenRule: 'A follower truncates when the leader changes, not at every epoch.',
    violates: 'log matching',
    rules: { truncation: 'askUntilCommon', truncatesUnderSameLeader: false },
  },
  'checks-no-sequences': {
    id: 'K13',
    brokenRule: 'A broker appends a batch without checking its sequence number.',
    violates: 'intact logs',
    rules: { admission: () => 'next' },
  },
  'remembers-one-batch': {
    id: 'K13b',
    brokenRule: 'A broker remembers one batch of a producer that has five in flight.',
    violates: 'intact logs',
    // The last argument is the number of batches remembered for deduplication.
    rules: { admission: (producers, stamp) => admission(producers, stamp, 1) },
  },
  'hands-out-the-old-epoch': {
    id: 'K14',
    brokenRule: 'A new producer of a transactional id gets the epoch of the old one.',
    violates: 'atomic transactions',
    rules: { fencesProducers: false },
  },
  'reads-up-to-the-watermark': {
    id: 'K15',
    brokenRule: 'read_committed stops at the high watermark, not at the last stable offset.',
    violates: 'intact logs',
    rules: { lastStableOffset: (_producers, highWatermark) => highWatermark },
  },
  'believes-every-generation': {
    id: 'K17',
    brokenRule: 'The assignor trusts claims of owned partitions from any generation.',
    violates: 'one owner for each partition',
    rules: { believesClaim: () => true },
  },
  'moves-in-one-round': {
    id: 'K18',
    brokenRule:
      'A partition is taken from one member and given to another in one cooperative round.',
    violates: 'one owner for each partition',
    rules: { movesInTwoRounds: false },
  },
  'assigns-before-revocation': {
    id: 'K19',
    brokenRule: 'A partition is handed out before its owner has confirmed the revocation.',
    violates: 'one owner for each partition',
    rules: { awaitsRevocation: false },
  },
  'drops-tombstones-at-once': {
    id: 'K21',
    brokenRule: 'Compaction drops a tombstone before its retention is over.',
    violates: 'readers end with the latest values',
    rules: { deleteHorizon: (now) => now },
  },
  'trusts-a-late-registration': {
    id: 'K22',
    brokenRule:
      'A late registration of a dead incarnation takes a complete replica out of the ELR for good.',
    violates: 'no loss of committed records',
    rules: { awaitsDisplaced: false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Kafka. */
export type KafkaBug = keyof typeof kafkaBugs

/** Bugs that are planted in consumers, because a consumer runs the assignor in classic groups. */
export const assignorBugs: readonly string[] = [
  'believes-every-generation',
  'moves-in-one-round',
] satisfies KafkaBug[]

/** Returns the rules of a replication variant with the named bug planted. */
export function selectKafkaRules(
  bug: KafkaBug | undefined,
  variant: ReplicationVariant = 'kip-966',
): Rules {
  return withBug<Rules>({ ...rules, ...replicationVariants[variant] }, kafkaBugs, bug)
}
