import {
  type Answer,
  type NodeView,
  ofKind,
  type Property,
  violation,
  type WatchedNodes,
} from '../../../checkers/property.ts'
import { formatValue } from '../../../data/format.ts'
import type { NodeKind } from '../../../node/context.ts'
import type { KafkaBroker } from '../broker/state.ts'
import type { KafkaController } from '../controller/state.ts'
import type { GroupRecord } from '../coordinators/state.ts'
import { kafkaBroker, kafkaController } from '../kafka.ts'
import { type Entry, read } from '../log/log.ts'
import { applyEntry, emptyImage } from '../metadata.ts'
import { isInternal } from '../partitions.ts'

const nothing: readonly never[] = []

/** All that was ever committed in a run, which no node knows. Properties share it, so that it is written once. */
export class Ledger {
  readonly brokers: ReadonlyMap<string, NodeView<KafkaBroker>>
  readonly image = emptyImage()
  readonly metadata: Entry[] = []
  readonly groups = new Map<string, GroupRecord>()
  /** By partition and offset: what first stood below a leader's watermark. */
  readonly #committed = new Map<string, Entry[]>()
  /** By node, how far it had come when it was last seen, and the partitions that were new then. */
  readonly #seen: { state: unknown; count: number; partitions: readonly string[] }[]

  constructor(nodes: WatchedNodes) {
    this.brokers = new Map(ofKind(nodes, kafkaBroker).map((node) => [node.id, node]))
    this.#seen = nodes.map(() => ({ state: null, count: 0, partitions: nothing }))
  }

  committed(partition: string): readonly Entry[] {
    return this.#committed.get(partition) ?? nothing
  }

  /** Takes in a node. The partitions of which something may have changed with it; the same list until something changes again. */
  see({ kind, index, state }: WatchedNodes[number]): readonly string[] {
    const seen = this.#seen[index]!
    if (kind === kafkaController.kind) {
      const { log, highWatermark } = state as KafkaController
      if (highWatermark > this.metadata.length)
        seen.partitions = log.entries
          .slice(this.metadata.length, highWatermark)
          .flatMap((entry) => this.#decide(entry))
    } else if (kind === kafkaBroker.kind) {
      const broker = state as KafkaBroker
      const visits = seen.state === state ? broker.visits - seen.count : -1
      if (visits === 0) return seen.partitions
      seen.state = state
      seen.count = broker.visits
      seen.partitions = visits === 1 ? [broker.visited] : Object.keys(this.image.partitions)
      for (const partition of seen.partitions) this.#commit(broker, partition)
    }
    return seen.partitions
  }

  #decide(entry: Entry): string[] {
    this.metadata.push(entry)
    return Object.keys(applyEntry(this.image, entry).partitions)
  }

  #commit({ logs, replicas }: KafkaBroker, partition: string): void {
    if (replicas[partition]?.role.type !== 'leader') return
    const log = logs[partition]!
    const committed = this.#committed.get(partition) ?? []
    if (log.highWatermark <= committed.length) return
    this.#committed.set(partition, committed)
    for (const entry of read(log, committed.length, log.highWatermark, log.highWatermark)) {
      committed[entry.offset] = entry
      if (isInternal(partition) && entry.key?.startsWith('group '))
        this.groups.set(entry.key.slice('group '.length), entry.value as GroupRecord)
    }
  }
}

const ledgers = new WeakMap<WatchedNodes, Ledger>()

/** What a property asks in one run; `null` says that nothing was at risk. */
interface Questions {
  /** Something of a partition may have changed, at that broker or controller. */
  readonly partition?: (partition: string, node: NodeView) => Answer | null
  /** A node of the further kinds has changed. */
  readonly node?: (node: NodeView) => Answer | null
  readonly end?: () => Answer | null
}

/** A safety property that compares nodes with what was committed. */
export function byLedger(
  name: string,
  further: readonly NodeKind<unknown>[],
  begin: (ledger: Ledger, nodes: WatchedNodes) => Questions,
): Property {
  const kinds = further.map(({ kind }) => kind)
  return {
    name,
    type: 'always',
    kinds: [...new Set([kafkaBroker.kind, kafkaController.kind, ...kinds])],
    optionalKinds: kinds,
    monitor(nodes) {
      const ledger = ledgers.get(nodes) ?? new Ledger(nodes)
      ledgers.set(nodes, ledger)
      const { partition: ofPartition, node: ofNode, end } = begin(ledger, nodes)
      const judged = nodes.map((): readonly string[] => nothing)
      let exercised = 0
      const wrong = (answer: Answer | null) => {
        if (answer === null) return null
        exercised++
        return violation(answer)
      }
      return {
        changed({ index }) {
          const node = nodes[index]!
          const partitions = ledger.see(node)
          if (ofPartition === undefined)
            return ofNode !== undefined && kinds.includes(node.kind) ? wrong(ofNode(node)) : null
          if (partitions === judged[index]) return null
          judged[index] = partitions
          let sentence: string | null = null
          for (const partition of partitions) sentence ??= wrong(ofPartition(partition, node))
          return sentence
        },
        ended: () => wrong(end?.() ?? null),
        exercised: () => exercised,
      }
    },
  }
}

export function shown({ kind, value, offset, epoch }: Entry): string {
  return `${kind === 'data' ? formatValue(value) : `the ${kind} entry`} (offset ${offset}, epoch ${epoch})`
}
