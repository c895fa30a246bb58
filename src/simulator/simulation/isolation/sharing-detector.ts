/**
 * Detects the mutation of an object that several parties can reach. It only reads, so the run and
 * its hash are unchanged.
 *
 * A message is copied when it is sent, and compared with the copy when it is delivered. Between
 * events, a scan compares every object in the nodes' states with its contents at the previous scan,
 * or when it was last sent. A changed object is an error if two nodes hold it, or if it belongs to
 * the options or the workload. So a node may mutate a message that it alone holds. Scans are paid
 * for by a budget that grows with each event, so they become rarer as the states grow.
 */
import { cloneGraph } from '../../data/clone.ts'
import { identical } from '../../data/equal.ts'
import type { UsageError } from '../../kernel/errors.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import {
  type Contents,
  createMessageError,
  createSharingError,
  findPath,
  hasChanged,
  readGraph,
} from './object-contents.ts'

// In the units of `estimateCost`.
const initialScanBudget = 1_000
const scanBudgetPerEvent = 1

/** After this cost of events and sent messages, the rest of the run is not checked. */
const workMax = 50_000

interface SentMessage {
  readonly sender: string
  readonly copy: AnyMessage
  undelivered: number
}

export class SharingDetector {
  private error: UsageError | null = null
  private readonly instances: readonly NodeInstance[]
  /** The objects of options, workloads and node lists. */
  private readonly inputs: ReadonlyMap<object, Contents>
  private readonly contents: Map<object, Contents>
  private readonly sent = new Map<AnyMessage, SentMessage>()
  /** The objects that a generator has sent or received, with their message and their contents. */
  private readonly generatorObjects = new Map<object, readonly [AnyMessage, Contents]>()
  private scanBudget = initialScanBudget
  private work = 0
  private isActive = true

  constructor(instances: readonly NodeInstance[]) {
    this.instances = instances
    this.inputs = readGraph(
      this.listModelledNodes().flatMap(({ ctx }) => [ctx.options, ctx.operations, ctx.nodes]),
    )
    this.contents = new Map(this.inputs)
  }

  onEvent(): void {
    this.scanBudget += scanBudgetPerEvent
    if (this.scanBudget > 0) this.scan()
    this.spend(1)
  }

  onSend(sender: NodeInstance, message: AnyMessage): void {
    if (!this.isActive || sender.spec.definition.isReal) return
    const graph = readGraph(message)
    this.spend(estimateCost(graph))
    // Sending forgets earlier changes, so first check whether another node saw them.
    if (this.scanBudget > -initialScanBudget && this.listChanged(graph).length > 0) this.scan()
    for (const [object, contents] of graph) this.contents.set(object, contents)
    if (sender.generator !== null) this.watchGeneratorObjects(message, graph)
    const earlier = this.sent.get(message)
    if (earlier !== undefined && earlier.undelivered > 0) earlier.undelivered++
    else
      this.sent.set(message, { sender: sender.id, copy: cloneGraph(message).copy, undelivered: 1 })
  }

  onDeliver(index: number, message: AnyMessage): void {
    const sent = this.sent.get(message)
    if (!this.isActive || sent === undefined) return
    sent.undelivered--
    if (!identical(message, sent.copy))
      this.error ??= createMessageError(sent.sender, message, sent.copy)
    else if (this.instances[index]!.generator !== null)
      this.watchGeneratorObjects(message, readGraph(message))
  }

  /**
   * Returns the error for the first mutation found. No scan can tell whether a generator's
   * variables still hold an object, so its mutation counts only if `dependsOnSharing()`.
   */
  findMutation(dependsOnSharing: () => boolean): UsageError | null {
    this.scan()
    if (this.error !== null) return this.error
    for (const [object, [message, contents]] of this.generatorObjects)
      if (hasChanged(object, contents)) {
        if (!dependsOnSharing()) break
        return createSharingError(
          `${findPath({ message }, object) ?? 'a part'} of '${message.type}' was mutated after ${this.sent.get(message)!.sender} sent it, and the run differs if messages are copied`,
        )
      }
    return null
  }

  private spend(cost: number): void {
    this.work += cost
    if (this.work > workMax) this.scan()
    this.isActive &&= this.work <= workMax && this.error === null
  }

  private watchGeneratorObjects(message: AnyMessage, graph: Map<object, Contents>): void {
    for (const [object, contents] of graph)
      if (!this.generatorObjects.has(object)) this.generatorObjects.set(object, [message, contents])
  }

  private listChanged(graph: Map<object, Contents>): object[] {
    const changed: object[] = []
    for (const [object, contents] of graph)
      if (hasChanged(object, this.contents.get(object) ?? contents, contents)) changed.push(object)
    return changed
  }

  /** Real code keeps its memory outside its state, and sends only copies. */
  private listModelledNodes(): NodeInstance[] {
    return this.instances.filter(({ spec }) => !spec.definition.isReal)
  }

  private scan(): void {
    if (!this.isActive) return
    const nodes = this.listModelledNodes()
    const graphs = nodes.map(({ state }) => readGraph(state))
    const holders = new Map<object, NodeInstance>()
    for (const [index, graph] of graphs.entries()) {
      this.scanBudget -= estimateCost(graph)
      const node = nodes[index]!
      for (const object of this.listChanged(graph)) {
        const other = holders.get(object)
        holders.set(object, node)
        if (other === undefined && !this.inputs.has(object)) continue
        const owner = other
          ? `${findPath({ state: other.state }, object)} of ${other.id}`
          : 'a part of the options, ctx.operations or ctx.nodes'
        this.error ??= createSharingError(
          `${findPath({ state: node.state }, object)} of ${node.id} is the same object as ${owner}, and was mutated`,
          object,
        )
        return
      }
    }
    for (const graph of graphs)
      for (const [object, contents] of graph) this.contents.set(object, contents)
  }
}

/** One for each object, and for every 16 keys and values. */
function estimateCost(graph: ReadonlyMap<object, Contents>): number {
  let cost = graph.size
  for (const { length } of graph.values()) cost += length >> 4
  return cost
}
