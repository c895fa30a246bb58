/**
 * `lightcone/kafka`: Kafka's brokers and controllers, with clients, properties, earlier variants
 * and planted bugs.
 *
 * - `isrModel` is an abstract model of the in-sync replica (ISR) protocol. `weakIsr` checks that
 *   the replicas in a leader's ISR have all records below its high watermark, and `strongIsr` the
 *   same of the controller's ISR.
 * - `replicationQuorumSuperset` checks that the high watermark waits for the controller's whole
 *   ISR, and `fetchOffsetsAreTrue` that followers have the records that their leader believes they
 *   fetched.
 * - `oneControllerAnEpoch` checks that no two controllers are active in one epoch.
 * - `kafkaProcessor` runs a consume-transform-produce loop, which a `KafkaPipeline` configures. A
 *   `PlannedRecord` is a record with its send time.
 */

export type { KafkaBroker } from '../systems/kafka/broker/state.ts'
export { type KafkaBug, kafkaBugs } from '../systems/kafka/bugs.ts'
export {
  type KafkaAdmin,
  type KafkaAdminOptions,
  type KafkaCommand,
  kafkaAdmin,
} from '../systems/kafka/clients/admin.ts'
export type { KafkaClientOptions } from '../systems/kafka/clients/calls.ts'
export {
  type KafkaConsumer,
  type KafkaConsumerOptions,
  kafkaConsumer,
} from '../systems/kafka/clients/consumer.ts'
export {
  type KafkaPipeline,
  type KafkaProcessor,
  type KafkaProcessorOptions,
  kafkaProcessor,
} from '../systems/kafka/clients/processor.ts'
export {
  type KafkaProducer,
  type KafkaProducerOptions,
  kafkaProducer,
  type PlannedRecord,
} from '../systems/kafka/clients/producer.ts'
export type { KafkaReadingOptions } from '../systems/kafka/clients/reader.ts'
export {
  type KafkaTransactionalProducer,
  type KafkaTransactionalProducerOptions,
  kafkaTransactionalProducer,
} from '../systems/kafka/clients/transactional-producer.ts'
export { kafkaCluster } from '../systems/kafka/cluster.ts'
export type { KafkaController } from '../systems/kafka/controller/state.ts'
export {
  type IsrModelOptions,
  isrModel,
  strongIsr,
  weakIsr,
} from '../systems/kafka/isr-model/isr-model.ts'
export type { IsrModel } from '../systems/kafka/isr-model/steps.ts'
export { kafka, kafkaBroker, kafkaController } from '../systems/kafka/kafka.ts'
export type { KafkaRecord } from '../systems/kafka/log/log.ts'
export type { KafkaApplicationMessage } from '../systems/kafka/messages.ts'
export type { PartitionState } from '../systems/kafka/metadata.ts'
export type { KafkaOptions, TopicOptions } from '../systems/kafka/options.ts'
export {
  oneOwnerForEachPartition,
  readConsistency,
  readersEndWithLatestValues,
} from '../systems/kafka/properties/consumers.ts'
export {
  atomicTransactions,
  exactlyOnce,
  producerOrder,
} from '../systems/kafka/properties/histories.ts'
export {
  everySendReturns,
  everyTransactionEnds,
  groupsConverge,
  partitionsRecover,
} from '../systems/kafka/properties/progress.ts'
export {
  fetchOffsetsAreTrue,
  kafkaInvariants,
  kafkaSafety,
  leaderCandidateCompleteness,
  leaderCompleteness,
  logMatching,
  metadataLogMatching,
  noLossOfCommittedRecords,
  oneControllerAnEpoch,
  replicationQuorumSuperset,
} from '../systems/kafka/properties/replication.ts'
export type { Acks, ConsumedRecord, GroupProtocol, KafkaError } from '../systems/kafka/requests.ts'
export type { ReplicationVariant } from '../systems/kafka/rules.ts'
