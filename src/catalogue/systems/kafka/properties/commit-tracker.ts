import { indexById } from '../../../../protocols/problems/node-lists.ts'
import { getOrCreate } from '../../../../simulator/data/collections.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import type { NodeKind } from '../../../../simulator/node/context.ts'
import {
  type CheckResult,
  type ConfiguredNodeView,
  filterByKind,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../../../../simulator/properties/property.ts'
import type { TraceMonitor } from '../../../../simulator/properties/trace-monitor.ts'
import type { KafkaBroker } from '../broker/state.ts'
import type { KafkaController } from '../controller/state.ts'
import type { GroupRecord } from '../coordinators/state.ts'
import { kafkaBroker, kafkaController } from '../kafka.ts'
import { type Entry, read } from '../log/log.ts'
import type { Message } from '../messages.ts'
import { applyEntry, createEmptyImage } from '../metadata.ts'
import type { Settings } from '../options.ts'
import { isInternal } from '../partitions.ts'

const emptyList: readonly never[] = []

/**
 * The global record of everything committed in a run, which no single node has. All properties of a
 * run share one instance.
 */
export class CommitTracker {
  readonly brokers: ReadonlyMap<string, NodeView<KafkaBroker>>
  /** The cluster state that results from the committed `metadata` entries. */
  readonly image = createEmptyImage()
  readonly metadata: Entry[] = []
  readonly groups = new Map<string, GroupRecord>()
  /** The consumer that was last assigned each partition, by group and partition. */
  readonly owners = new Map<string, NodeView>()
  /** By partition and offset: the first entry seen below a leader's watermark. */
  private readonly committedLogs = new Map<string, Entry[]>()
  /**
   * By node: its state and partition access count (`visits`) at the last observation, and the
   * partitions that had changed.
   */
  private readonly lastObserved: { state: unknown; count: number; partitions: readonly string[] }[]

  constructor(nodes: WatchedNodes) {
    this.brokers = indexById(filterByKind(nodes, kafkaBroker))
    this.lastObserved = nodes.map(() => ({ state: null, count: 0, partitions: emptyList }))
  }

  committed(partition: string): readonly Entry[] {
    return this.committedLogs.get(partition) ?? emptyList
  }

  /**
   * Records a node's new commits and returns the partitions that may have changed. Returns the same
   * array until something changes again.
   */
  observe({ kind, index, state }: WatchedNodes[number]): readonly string[] {
    const previous = this.lastObserved[index]!
    if (kind === kafkaController.kind) {
      const { log, highWatermark } = state as KafkaController
      if (highWatermark > this.metadata.length)
        previous.partitions = log.entries
          .slice(this.metadata.length, highWatermark)
          .flatMap((entry) => this.commitMetadata(entry))
    } else if (kind === kafkaBroker.kind) {
      const broker = state as KafkaBroker
      const visits = previous.state === state ? broker.visits - previous.count : -1
      if (visits === 0) return previous.partitions
      previous.state = state
      previous.count = broker.visits
      // After exactly one access only that partition (`visited`) can have changed; otherwise any
      // may have.
      previous.partitions = visits === 1 ? [broker.visited] : Object.keys(this.image.partitions)
      for (const partition of previous.partitions) this.commitRecords(broker, partition)
    }
    return previous.partitions
  }

  private commitMetadata(entry: Entry): string[] {
    this.metadata.push(entry)
    return Object.keys(applyEntry(this.image, entry).partitions)
  }

  private commitRecords({ logs, replicas }: KafkaBroker, partition: string): void {
    if (replicas[partition]?.role.type !== 'leader') return
    const log = logs[partition]!
    const committed = this.committedLogs.get(partition) ?? []
    if (log.highWatermark <= committed.length) return
    this.committedLogs.set(partition, committed)
    for (const entry of read(log, committed.length, log.highWatermark, log.highWatermark)) {
      committed[entry.offset] = entry
      if (isInternal(partition) && entry.key?.startsWith('group '))
        this.groups.set(entry.key.slice('group '.length), entry.value as GroupRecord)
    }
  }
}

/**
 * The tracker of each run, keyed by the run's first broker. The list of nodes cannot be the key: a
 * property of consumers that are embedded in other nodes gets a longer list.
 */
const trackers = new WeakMap<object, CommitTracker>()

/**
 * A property's callbacks for one run. Each returns `true`, a violation message, or `null` if there
 * was nothing to check.
 */
export interface PropertyChecks {
  /** Called when a partition may have changed on this broker or controller. */
  readonly partition?: (partition: string, node: NodeView) => CheckResult | null
  /** Called when a node of one of the extra kinds has changed. */
  readonly node?: (node: NodeView) => CheckResult | null
  /** Called for each message that any node sends. */
  readonly send?: (message: Message, sender: WatchedNodes[number], to: string) => CheckResult | null
  readonly end?: () => CheckResult | null
}

/** Builds a safety property that compares nodes with the committed history. */
export function createCommitProperty(
  name: string,
  extraKinds: readonly NodeKind<unknown>[],
  createChecks: (tracker: CommitTracker, nodes: WatchedNodes) => PropertyChecks,
): Property {
  const kinds = extraKinds.map(({ kind }) => kind)
  return {
    name,
    type: 'always',
    kinds: [...new Set([kafkaBroker.kind, kafkaController.kind, ...kinds])],
    optionalKinds: kinds,
    monitor(nodes): TraceMonitor {
      const run = filterByKind(nodes, kafkaBroker)[0] ?? nodes
      const tracker = getOrCreate(trackers, run, () => new CommitTracker(nodes))
      const { partition: checkPartition, node: checkNode, send, end } = createChecks(tracker, nodes)
      const nodesById = new Map(send && nodes.map((node) => [node.id, node]))
      const lastChecked = nodes.map((): readonly string[] => emptyList)
      // How many checks had something to check, so that a vacuously true property can be reported.
      let exercised = 0
      const toViolation = (result: CheckResult | null) => {
        if (result === null) return null
        exercised++
        return toViolationMessage(result)
      }
      return {
        changed(view) {
          const node = view as WatchedNodes[number]
          const { index } = node
          const partitions = tracker.observe(node)
          let message =
            checkNode !== undefined && kinds.includes(node.kind)
              ? toViolation(checkNode(node))
              : null
          if (checkPartition === undefined || partitions === lastChecked[index]) return message
          lastChecked[index] = partitions
          for (const partition of partitions)
            message ??= toViolation(checkPartition(partition, node))
          return message
        },
        ...(send && {
          onSend({ from, to, message }) {
            const sender = nodesById.get(from)!
            // A handler's messages are reported before its change of state.
            tracker.observe(sender)
            return toViolation(send(message as Message, sender, to))
          },
        }),
        ended: () => toViolation(end?.() ?? null),
        exercised: () => exercised,
      }
    },
  }
}

/** Like `createCommitProperty`, for checks that include `send`. */
export function createMessageProperty(...args: Parameters<typeof createCommitProperty>): Property {
  return { ...createCommitProperty(...args), readsTrace: true }
}

/** The options with which a broker or controller runs. */
export const getSettings = (node: NodeView): Settings =>
  (node as ConfiguredNodeView<unknown, Settings>).options

export function formatEntry({ kind, value, offset, epoch }: Entry): string {
  return `${kind === 'data' ? formatValue(value) : `the ${kind} entry`} (offset ${offset}, epoch ${epoch})`
}
