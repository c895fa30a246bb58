import type { SystemCluster } from '../../problems/system-cluster.ts'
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

/**
 * Creates a Kafka cluster: the nodes of `kafka(options)` and their properties. Clients find the
 * brokers by name, so `client` (the options to pass to them) is empty. An unclean election may lose
 * committed records, so if a topic allows one, `safety` covers only the controllers and the
 * consumer groups.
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
    : [...kafkaInvariants, readConsistency]
  return {
    nodes,
    servers: Object.keys(nodes),
    client: {},
    safety: [...replication, oneOwnerForEachPartition],
    liveness: [partitionsRecover],
  }
}
