import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { KafkaClientOptions } from './clients/calls.ts'
import { kafka } from './kafka.ts'
import type { KafkaOptions } from './options.ts'
import { oneOwnerForEachPartition, readConsistency } from './properties/consumers.ts'
import { partitionsRecover } from './properties/progress.ts'
import {
  kafkaInvariants,
  metadataLogMatching,
  oneControllerAnEpoch,
} from './properties/replication.ts'
import { responsesMatchTheLog } from './properties/responses/responses.ts'
import {
  brokersFollowTheMetadata,
  metadataChangesAreLegal,
} from './properties/rules/metadata-changes.ts'
import { controllersFollowKRaft } from './properties/rules/quorum.ts'
import { replicasFollowTheProtocol } from './properties/rules/replicas.ts'

/**
 * Creates a Kafka cluster: the nodes of `kafka(options)` and their properties. Clients find the
 * brokers by name, so `client` (the options to pass to them) is empty. An unclean election may lose
 * committed records, so if a topic allows one, `safety` covers only the metadata and the
 * ownership of partitions in consumer groups.
 * @throws UsageError if an option is invalid.
 */
export function kafkaCluster<
  const Brokers extends number = 3,
  const Controllers extends number = 1,
>(
  options: KafkaOptions<Brokers, Controllers>,
): Omit<SystemCluster<KafkaClientOptions>, 'nodes'> & {
  readonly nodes: ReturnType<typeof kafka<Brokers, Controllers>>
} {
  const nodes = kafka(options)
  const mayLoseRecords = Object.values(options.topics).some((topic) => topic?.uncleanLeaderElection)
  const replication = mayLoseRecords
    ? [metadataLogMatching, oneControllerAnEpoch]
    : [...kafkaInvariants, readConsistency, responsesMatchTheLog]
  // Earlier versions of replication have other rules.
  const rules =
    (options.replication ?? 'kip-966') === 'kip-966'
      ? [metadataChangesAreLegal, ...(mayLoseRecords ? [] : [replicasFollowTheProtocol])]
      : []
  return {
    nodes,
    servers: Object.keys(nodes),
    client: {},
    safety: shippedList('kafka safety', [
      ...replication,
      ...rules,
      controllersFollowKRaft,
      brokersFollowTheMetadata,
      oneOwnerForEachPartition,
    ]),
    liveness: [partitionsRecover],
  }
}
