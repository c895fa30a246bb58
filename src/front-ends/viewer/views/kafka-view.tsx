import type { KafkaBroker } from '../../../catalogue/systems/kafka/broker/state.ts'
import type { Member } from '../../../catalogue/systems/kafka/clients/member.ts'
import type { KafkaController } from '../../../catalogue/systems/kafka/controller/state.ts'
import type { Entry } from '../../../catalogue/systems/kafka/log/log.ts'
import type { PartitionState } from '../../../catalogue/systems/kafka/metadata.ts'
import { isInternal } from '../../../catalogue/systems/kafka/partitions.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { type LogBox, LogBoxes, type LogRow } from './shared/log-boxes.tsx'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

const consumerKinds = ['kafka-consumer', 'kafka-processor']

/**
 * Kafka: each partition's replicas, its in-sync set and the consumer assignments. The style `open`
 * marks a cell as pending.
 */
export default {
  title: 'Partitions of Kafka',
  kinds: ['kafka-broker', 'kafka-controller', ...consumerKinds],
  getStatus(node) {
    if ('role' in node) {
      const isEmphasized = node.role.type === 'leader'
      return {
        role: isEmphasized ? 'active' : node.role.type,
        epoch: String(node.epoch),
        isEmphasized,
      }
    }
    if ('positions' in node) return { role: `reads ${Object.keys(node.positions).length}` }
    const led = Object.values(node.replicas).filter(({ role }) => role.type === 'leader')
    return {
      role:
        node.brokerEpoch === null
          ? 'registering'
          : led.length > 0
            ? `leads ${led.length}`
            : 'follows',
      epoch: led.map(({ metadata }) => metadata.leaderEpoch).join(', '),
      isEmphasized: led.length > 0,
    }
  },
  Panel({ nodes }) {
    const brokers = nodes.filter(({ kind }) => kind === 'kafka-broker')
    const [latest] = brokers
      .map(({ state }) => state as KafkaBroker)
      .sort((a, b) => b.metadataOffset - a.metadataOffset)
    const partitions = Object.entries(latest?.image.partitions ?? {})
    const consumers = nodes.filter(({ kind }) => consumerKinds.includes(kind))
    return (
      <>
        {partitions
          .filter(([partition]) => !isInternal(partition))
          .slice(0, maxLogs)
          .map(([partition, metadata], index) => (
            <LogBoxes
              key={partition}
              rows={brokers.flatMap((broker) => createLogRow(broker, partition, metadata))}
              explanation={
                index > 0
                  ? partition
                  : `${partition}. A box is a record, by its leader epoch, or a commit ✓ or abort ✗; those below the high watermark (HW) are filled.`
              }
            />
          ))}
        <StateGrid
          headings={['Partition', 'Leader', 'Epoch', 'In sync', 'Eligible']}
          rows={partitions.map(([id, { leader, leaderEpoch, isr, elr, minIsr, replicas }]) => ({
            id,
            cells: [
              leader ?? ['none', 'bad'],
              leaderEpoch,
              [
                isr.join(' '),
                isr.length < minIsr ? 'bad' : isr.length < replicas.length ? 'open' : 'good',
              ],
              elr.join(' '),
            ],
          }))}
        />
        {consumers.length > 0 && (
          <StateGrid
            headings={['Consumer', 'Group', 'Generation', 'Owns', 'At']}
            rows={consumers.map(createConsumerRow)}
          />
        )}
      </>
    )
  },
} satisfies ProtocolView<KafkaBroker | KafkaController | Member>

/** Number of partitions whose logs are drawn. */
const maxLogs = 8

const markerSymbols: Partial<Record<Entry['kind'], string>> = { commit: '✓', abort: '✗' }

/** For a broker that is down, shows only the flushed records. */
function createLogRow(
  { id, up, state }: ViewedNode,
  partition: string,
  { isr }: PartitionState,
): LogRow[] {
  const { logs, replicas } = state as KafkaBroker
  const log = logs[partition]
  if (log === undefined) return []
  const replica = replicas[partition]
  const [end, watermark] = up
    ? [log.endOffset, log.highWatermark]
    : [log.flushedOffset, log.flushedWatermark]
  const first = log.start.offset
  const boxes = new Array<LogBox | null>(end - first)
  for (const { offset, epoch, kind, key, value } of log.entries
    .filter(({ offset }) => offset < end)
    .slice(-100))
    if (kind !== 'cleaned')
      boxes[offset - first] = {
        text: markerSymbols[kind],
        epoch,
        isCommitted: offset < watermark,
        title: `offset ${offset}, epoch ${epoch}: ${kind === 'data' ? `${key === null ? '' : `${key} = `}${shortJson(value, 120)}` : kind}`,
      }
  const role =
    replica?.role.type === 'leader' ? 'leader' : isr.includes(id) ? 'in sync' : 'out of sync'
  const note = replica === undefined ? 'offline' : `${role}, e${replica.metadata.leaderEpoch}`
  return [{ id, up, note: `${note}, HW ${watermark}`, first, boxes }]
}

/** A consumer's assignment, as it sees it. */
function createConsumerRow({ id, up, state }: ViewedNode): GridRow {
  const { membership, positions } = state as Member
  const offsets = Object.values(positions).map((position) => position?.offset ?? '?')
  return {
    id,
    up,
    cells: [
      membership?.group ?? '',
      membership?.generation ?? '',
      Object.keys(positions).join(' '),
      offsets.join(' '),
    ],
  }
}
