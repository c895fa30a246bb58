/** For each test file, the exported properties that it makes fail. The list is model-labelled. */
export const testedElsewhere: Readonly<Record<string, string>> = {
  'simulator/properties/always': 'alwaysStep alwaysWithMemory sometimes',
  'simulator/properties/eventually': 'eventuallyAlways',
  'product/exhaustive/checkpoint-lease': 'oneTurnAtATime',
  'product/exhaustive/kafka': 'strongIsr weakIsr',
  'protocols/problems/atomic-commit': 'commitAgreement commitIfAllVotedYes noReversal',
  'protocols/problems/authenticated-messages': 'onlySentIsAccepted',
  'protocols/problems/commit-progress': 'allDecideAfterRepair',
  'protocols/problems/consensus': 'everyoneDecides validity',
  'protocols/swarm-tests': 'followersKeepEntries readsAreConfirmed',
  'protocols/problems/ledger': 'moneyConserved',
  protocols: `acceptorPromisesKept commitIndexGrows everyServerCatchesUp latestConfigurationIsUsed
    leadersAreMembers leadersHaveVotes majoritiesCommit matchIndexIsTrue multiPaxosPromisesKept
    multiPaxosStatesAgree noReadQuorumIsStale nobodyIsDeposed paxosPromisesKept raftStatesAgree
    storesGoForwards votesAreForCurrentLogs votesAreKept viewstampedStatesAgree`,
  'catalogue/protocols/chain-replication/properties': 'chainCompleteness cleanUpdatesAreCommitted',
  'catalogue/protocols/chain-replication/server': 'inprocessRequests',
  'catalogue/protocols/checkpointing/recovery/properties': 'neededMessagesAreKept',
  'catalogue/protocols/checkpointing/streams/properties': 'checkpointsAreConsistent',
  'protocols/consistent-hashing/store-properties': 'everyKeyOnItsReplicas',
  'catalogue/protocols/primary-backup/properties': 'backupCompleteness onlyThePrimaryWrites',
  'protocols/raft/properties/properties': 'leaderAppendOnly',
  'catalogue/protocols/scheduling/resource-manager': 'capacityNeverExceeded',
  'protocols/two-phase-commit/invariants':
    'abortsAreJustified onlyFailedSitesAreExcluded promisesAreLogged',
  'catalogue/protocols/viewstamped-replication/properties':
    'oneLogPerView preparedOperationsAreKept viewCompleteness',
  'scenarios/caching': 'writersReadTheirWrites',
  'simulator/simulation/reactions/effect-feed': 'messageLimit traceProperty',
  'catalogue/systems/chubby/properties': 'leasesAreNeverShortened oneMasterAtATime',
  'catalogue/systems/cluster-properties': 'resultsAreComplete',
  'catalogue/systems/hdfs/client': 'everyBlockRegainsItsFactor everyRequestIsAnswered safeModeEnds',
  'catalogue/systems/hdfs/properties': 'flushedRecordsAreDurable oneLeaseHolder',
  'catalogue/systems/kafka/clients': 'exactlyOnce',
  'catalogue/systems/kafka/cluster':
    'everySendReturns everyTransactionEnds groupsConverge partitionsRecover',
  'catalogue/systems/kafka/controller': 'fetchOffsetsAreTrue metadataLogMatching',
  'catalogue/systems/search/cluster': 'answeredWithin',
  'catalogue/systems/zookeeper/properties': 'oneLiveSessionPerLock',
  'catalogue/systems/zookeeper/zab/invariants': 'acknowledgedIsLogged epochPromisesAreKept',
  'catalogue/systems/zookeeper/zab/properties': `committedLogDurability globalPrimaryOrder integrity leadership
    localPrimaryOrder monotonicRead primaryIntegrity processConsistency`,
  'protocols/problems/workloads/lock-properties': 'fencingTokensIncrease oneHolderAtATime',
}
