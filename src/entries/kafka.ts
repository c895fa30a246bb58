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

export type { KafkaBroker } from '../catalogue/systems/kafka/broker/state.ts'
export { type KafkaBug, kafkaBugs } from '../catalogue/systems/kafka/bugs.ts'
export {
  type KafkaAdmin,
  type KafkaAdminOptions,
  type KafkaCommand,
  kafkaAdmin,
} from '../catalogue/systems/kafka/clients/admin.ts'
export type { KafkaClientOptions } from '../catalogue/systems/kafka/clients/calls.ts'
export {
  type KafkaConsumer,
  type KafkaConsumerOptions,
  kafkaConsumer,
} from '../catalogue/systems/kafka/clients/consumer.ts'
export {
  type KafkaPipeline,
  type KafkaProcessor,
  type KafkaProcessorOptions,
  kafkaProcessor,
} from '../catalogue/systems/kafka/clients/processor.ts'
export {
  type KafkaProducer,
  type KafkaProducerOptions,
  kafkaProducer,
  type PlannedRecord,
} from '../catalogue/systems/kafka/clients/producer.ts'
export type { KafkaReadingOptions } from '../catalogue/systems/kafka/clients/reader.ts'
export {
  type KafkaTransactionalProducer,
  type KafkaTransactionalProducerOptions,
  kafkaTransactionalProducer,
  type PlannedTransaction,
} from '../catalogue/systems/kafka/clients/transactional-producer.ts'
export { kafkaCluster } from '../catalogue/systems/kafka/cluster.ts'
export type { KafkaController } from '../catalogue/systems/kafka/controller/state.ts'
export {
  type IsrModelOptions,
  isrModel,
  strongIsr,
  weakIsr,
} from '../catalogue/systems/kafka/isr-model/isr-model.ts'
export type { IsrModel } from '../catalogue/systems/kafka/isr-model/steps.ts'
export { kafka, kafkaBroker, kafkaController } from '../catalogue/systems/kafka/kafka.ts'
export type { KafkaRecord } from '../catalogue/systems/kafka/log/log.ts'
export type { KafkaApplicationMessage } from '../catalogue/systems/kafka/messages.ts'
export type { PartitionState } from '../catalogue/systems/kafka/metadata.ts'
export type { KafkaOptions, TopicOptions } from '../catalogue/systems/kafka/options.ts'
export {
  oneOwnerForEachPartition,
  readConsistency,
  readersEndWithLatestValues,
} from '../catalogue/systems/kafka/properties/consumers.ts'
export {
  atomicTransactions,
  exactlyOnce,
  producerOrder,
} from '../catalogue/systems/kafka/properties/histories.ts'
export {
  everySendReturns,
  everyTransactionEnds,
  groupsConverge,
  partitionsRecover,
} from '../catalogue/systems/kafka/properties/progress.ts'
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
} from '../catalogue/systems/kafka/properties/replication.ts'
export type {
  Acks,
  ConsumedRecord,
  GroupProtocol,
  KafkaError,
} from '../catalogue/systems/kafka/requests.ts'
export type { ReplicationVariant } from '../catalogue/systems/kafka/rules.ts'
