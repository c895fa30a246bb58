import { getOrCreate } from '../../data/collections.ts'
import type { Fields } from '../../data/kind.ts'
import { type Path, pickFields, type Versions } from '../../storage/snapshot.ts'
import type { CollectionVersion } from '../../storage/tracking/collection-history.ts'
import { EntryRegistry } from '../../storage/tracking/entry-registry.ts'
import {
  flushGeneratorLogs,
  type LogBinding,
  LongLogs,
  trackGeneratorLogs,
} from '../../storage/tracking/long-logs.ts'
import { holdsLongCollection, readObjectGraph } from '../../storage/tracking/state-search.ts'
import { StateTracker } from '../../storage/tracking/state-tracker.ts'
import { type Binding, withProxies } from '../../storage/tracking/tracked-collection.ts'
import type { NodeId } from '../context.ts'
import type { NodeSpec } from '../definition.ts'
import { createState } from '../step.ts'
import { LogSampler } from './undeclared-logs.ts'

/** What change tracking reads of a node. */
interface TrackedNode {
  readonly id: NodeId
  readonly spec: NodeSpec
  readonly state: Fields
  readonly environment: object
  /** `null` unless its persistent fields are snapshotted after each handler. */
  readonly durableSnapshot: object | null
}

/** The persistent fields are searched for long collections once per this many snapshots. */
const searchInterval = 32
/** After a tracker has stopped, up to this many requests for another are ignored. */
const backOffMax = 128

/** By environment, so one per run. */
const registries = new WeakMap<object, EntryRegistry>()

/**
 * Tracks the writes to a node's long collections, so that snapshots and properties need not read
 * them in full. It changes only the cost of a run; a copy of a simulation starts without it.
 */
export class ChangeTracking {
  readonly logSampler = new LogSampler()
  private readonly node: TrackedNode
  private readonly logs = new LongLogs()
  private tracker: StateTracker | null = null
  /** Whether `tracker` was created with the persistent fields and the declared logs. */
  private servesSnapshots = false
  private generatorLogs: readonly LogBinding[] = []
  private snapshotCount = 0
  private backOff = 0
  private requestsToIgnore = 0

  constructor(node: TrackedNode) {
    this.node = node
  }

  /** Whether handlers must be called through {@link runHandler}. */
  get isActive(): boolean {
    return this.tracker !== null || this.logs.bindings.length > 0
  }

  /** Whether collections that the definition does not declare are tracked too. */
  get tracksState(): boolean {
    return this.tracker !== null
  }

  /** Starts tracking every long collection of the state, unless that has failed recently. */
  requestStateTracking(): void {
    const { spec, state, environment, durableSnapshot } = this.node
    this.dropObsoleteTracker()
    // Generators and real programs keep references in variables, where no scan can find them.
    if (this.tracker !== null || spec.definition.run !== null || spec.definition.isReal) return
    if (this.requestsToIgnore-- > 0) return
    const registry = getOrCreate(registries, environment, () => new EntryRegistry())
    // A handler can also reach these through `ctx.options`, and compare them by identity.
    for (const object of readObjectGraph([spec.options]).objects) registry.forbidTracking(object)
    this.servesSnapshots = durableSnapshot !== null
    this.tracker = new StateTracker(state, registry, {
      persistent: this.servesSnapshots ? this.listPersistent() : [],
      logs: this.servesSnapshots ? this.listLogs() : [],
    })
    this.dropObsoleteTracker()
  }

  /** Called before a generator starts. Returns the collections that it must see as proxies. */
  prepareGenerator(): readonly Binding[] {
    for (const { collection } of this.generatorLogs) collection.release()
    const { id, spec, state } = this.node
    const persistent = this.listPersistent()
    this.generatorLogs =
      spec.definition.isReal || persistent.length === 0
        ? []
        : trackGeneratorLogs(state, persistent, this.listLogs(), createState(spec, id))
    return this.generatorLogs
  }

  runHandler(handler: () => void, message: object | null): void {
    this.dropObsoleteTracker()
    this.logs.releaseMoved(this.node.state)
    const { bindings } = this.logs
    if (this.tracker === null) withProxies(bindings, handler)
    else this.tracker.run(() => withProxies(bindings, handler), message)
  }

  /** Returns the current versions of the tracked collections, for a snapshot. */
  getVersions(): Versions {
    if (++this.snapshotCount % searchInterval === 0) {
      this.search()
      if (this.logSampler.isDue(this.snapshotCount)) this.sampleLogs()
    }
    if (!this.isActive && this.generatorLogs.length === 0) return null
    this.dropObsoleteTracker()
    this.logs.releaseMoved(this.node.state)
    const versions = new Map<object, CollectionVersion>()
    flushGeneratorLogs(this.node.state, this.generatorLogs)
    for (const { collection } of this.logs.bindings) collection.flush()
    for (const bindings of [this.generatorLogs, this.logs.bindings, this.tracker?.bindings ?? []])
      for (const { collection } of bindings)
        if (collection.isCurrent) versions.set(collection.target, collection.version)
    return versions
  }

  private search(): void {
    const { spec, state } = this.node
    if (spec.definition.run !== null) return
    this.dropObsoleteTracker()
    this.logs.releaseMoved(state)
    this.logs.search(state, this.listLogs())
    if (
      this.tracker === null &&
      holdsLongCollection(pickFields(state, this.listPersistent()), (log) => this.logs.has(log))
    )
      this.requestStateTracking()
  }

  /** Only the author of a definition can declare its logs, and nested protocols declare their own. */
  private sampleLogs(): void {
    const { spec, state } = this.node
    const { kind, isUserKind, holding } = spec.definition
    if (!isUserKind) return
    const fields = this.listPersistent().filter((field) => holding === null || field !== 'parts')
    this.logSampler.sample(kind, pickFields(state, fields), this.listLogs(), this.snapshotCount)
  }

  /** A tracker is obsolete once it has stopped, or a restart or a tool has replaced the state. */
  private dropObsoleteTracker(): void {
    const { tracker, node } = this
    if (tracker === null) return
    if (tracker.isStopped) {
      this.backOff = Math.min(2 * this.backOff + 1, backOffMax)
      this.requestsToIgnore = this.backOff
    } else if (
      tracker.state === node.state &&
      (this.servesSnapshots || node.durableSnapshot === null)
    )
      return
    tracker.stop()
    this.tracker = null
  }

  private listPersistent(): readonly string[] {
    const { definition, options } = this.node.spec
    return definition.persistent(options)
  }

  /** The paths of the persistent collections whose entries are declared immutable. */
  private listLogs(): Path[] {
    const { logs, entries } = this.node.spec.definition
    const persistent = this.listPersistent()
    return [...logs, ...entries.map((field) => [field])].filter(([field]) =>
      persistent.includes(field!),
    )
  }
}
