/** For each test file, the exported properties that it makes fail. The list is model-labelled. */
export const testedElsewhere: Readonly<Record<string, string>> = {
  'simulator/checkers/always': 'alwaysStep alwaysWithMemory sometimes',
  'simulator/checkers/eventually': 'eventuallyAlways',
  'exhaustive/checkpoint-lease': 'oneTurnAtATime',
  'exhaustive/kafka': 'strongIsr weakIsr',
  'problems/atomic-commit': 'commitAgreement commitIfAllVotedYes noReversal',
  'problems/authenticated-messages': 'onlySentIsAccepted',
  'problems/commit-progress': 'allDecideAfterRepair',
  'problems/consensus': 'everyoneDecides validity',
  'swarm-tests': 'followersKeepEntries readsAreConfirmed',
  'problems/ledger': 'moneyConserved',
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
  'problems/workloads/lock-properties': 'fencingTokensIncrease oneHolderAtATime',
}
