import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId, NodeKind } from '../../node/context.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { type ClusterView, createClusterViews } from '../../node/instance/cluster-view.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type EventList, entryKinds } from './event-list.ts'

/** Tracks which nodes are in the cluster, about to join, or removed. */
export class Membership {
  private readonly scenario: Scenario
  private readonly instances: readonly NodeInstance[]
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  /** The request id of each pending join, by node index. */
  private readonly pendingJoins = new Map<number, number>()
  /** For each removed node, whether its disk is kept. */
  private readonly removed = new Map<number, boolean>()
  private lastRequestId = 0
  /**
   * By node index, the cluster view (the members that it knows of) for a node that boots now;
   * `null` after a change, until next needed.
   */
  private cachedViews: readonly (ClusterView | null)[] | null = null
  /** Whether every declared node has been a member from the start. */
  private isStatic: boolean

  constructor(
    scenario: Scenario,
    instances: readonly NodeInstance[],
    eventList: EventList,
    recorder: RunRecorder,
  ) {
    this.scenario = scenario
    this.instances = instances
    this.eventList = eventList
    this.recorder = recorder
    this.isStatic = instances.every(({ isMember }) => isMember)
  }

  getDeclaration(node: NodeId): NodeSpec {
    return this.scenario.nodes[node]!
  }

  /** Gives a booting node the current cluster view. */
  updateView(instance: NodeInstance): void {
    if (this.isStatic) return
    this.cachedViews ??= this.computeViews()
    instance.ctx.setClusterView(this.cachedViews[instance.index]!)
  }

  /**
   * Schedules a node to join after `delay` µs. Returns its index, or −1 if it is already a member
   * or pending.
   */
  requestJoin(requester: NodeInstance, { index, isMember }: NodeInstance, delay: Micros): number {
    if (isMember || this.pendingJoins.has(index)) return -1
    const { eventList, recorder } = this
    const requestId = ++this.lastRequestId
    this.pendingJoins.set(index, requestId)
    eventList.add(
      eventList.now + delay,
      entryKinds.addNode,
      index,
      requester.index,
      requestId,
      recorder.currentEntry,
      null,
    )
    return index
  }

  /**
   * Returns the first node of a kind that has never joined; `null` if none is left.
   * @throws UsageError if the scenario declares no node of that kind with `later()`, which makes it
   *   absent at the start.
   */
  findUnused(from: NodeInstance, { kind }: NodeKind<unknown>): NodeInstance | null {
    const { nodes } = this.scenario
    const isJoinable = (id: string) => nodes[id]!.isLater === true && nodes[id]!.kind === kind
    for (const instance of this.instances) {
      const { id, index, isMember } = instance
      if (!isMember && !this.removed.has(index) && !this.pendingJoins.has(index) && isJoinable(id))
        return instance
    }
    // A shrunk run may have omitted the declared nodes, which is not an error.
    if (!Object.keys(nodes).some(isJoinable))
      throw new UsageError(
        `Expected the scenario to declare nodes of the kind '${kind}' that can join, as ${from.id} calls ctx.addNode(${kind}); write nodes: { …, ...cluster(9, later(${kind}()), 'w') }.`,
      )
    return null
  }

  /** Schedules a node's removal after the current event. */
  requestRemoval(requester: NodeInstance, { index }: NodeInstance, keepsDisk: boolean): void {
    const { eventList, recorder } = this
    eventList.add(
      eventList.now,
      entryKinds.removeNode,
      index,
      requester.index,
      keepsDisk ? 1 : 0,
      recorder.currentEntry,
      null,
    )
  }

  /** Whether a join request is still valid; the node may have been added or removed meanwhile. */
  isJoinPending(index: number, requestId: number): boolean {
    return this.pendingJoins.get(index) === requestId
  }

  /**
   * Adds a node. One that rejoins has its old disk if that was kept, and otherwise an empty one.
   */
  join(instance: NodeInstance): void {
    const { index } = instance
    const keepsDisk = this.removed.get(index)
    // Reset the state as after a crash; `wipe` also erases the disk.
    if (keepsDisk === true) instance.crash()
    else if (keepsDisk === false) instance.wipe()
    this.removed.delete(index)
    instance.isMember = true
    this.markChanged(index)
  }

  /** Removes a node, or cancels its pending join. */
  leave(instance: NodeInstance, keepsDisk: boolean): void {
    if (instance.isMember) this.removed.set(instance.index, keepsDisk)
    instance.leave()
    this.markChanged(instance.index)
  }

  private markChanged(index: number): void {
    this.pendingJoins.delete(index)
    this.cachedViews = null
    this.isStatic = false
  }

  private computeViews(): (ClusterView | null)[] {
    const present = this.instances.filter(({ isMember }) => isMember)
    const ids = present.map(({ id }) => id)
    const views = createClusterViews(ids, this.scenario.nodes)
    const viewsByIndex = new Array<ClusterView | null>(this.instances.length).fill(null)
    for (const [position, { index }] of present.entries()) viewsByIndex[index] = views[position]!
    return viewsByIndex
  }
}
