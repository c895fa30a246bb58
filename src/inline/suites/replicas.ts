import { increment } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import { findCurrentNode } from '../run/incarnation.ts'
import type { NodeHandle, Sim, SimNode } from '../sim-interface.ts'
import type { Adapter, AdapterContext, ProblemName } from './adapter.ts'
import { LogModel } from './log-model.ts'
import { createViolation, type Model } from './model.ts'
import { SyncModel } from './sync-model.ts'

export type RequestKind = 'submit' | 'remove' | 'read'

/** The characters of a read in the timeline. */
const readLength = 200

/** Such an error is no refusal of a request. Other TypeErrors may be, as that of a failed `fetch`. */
const programmingError =
  /^(Reference|Assertion)Error|^TypeError: (Cannot (read|set|destructure) |.* is not (a function|iterable))/

/** The replicas of one run. Requests go through the adapter, and their results to the model. */
export class Replicas {
  readonly model: Model
  /** The latest read of each replica since it started or `forgetReads` was called. */
  readonly reads = new Map<string, readonly string[]>()
  /** Why the latest request of each kind that failed did so. */
  readonly errors = new Map<RequestKind, string>()
  private readonly sim: Sim
  private readonly adapter: Adapter<unknown>
  private readonly isConsensus: boolean
  private readonly handles = new Map<string, NodeHandle<unknown>>()
  private readonly nodes = new Map<string, SimNode>()
  /** A read counts only if this number of its node has not changed since it began. */
  private readonly readEpochs = new Map<string, number>()
  /** Where and when each item was submitted. */
  private readonly origins = new Map<string, { readonly node: string; readonly at: Micros }>()

  constructor(
    sim: Sim,
    problem: ProblemName,
    adapter: Adapter<unknown>,
    nodes: readonly string[],
    delayMax: Micros,
  ) {
    const { start, program, server, ordered = false } = adapter
    this.sim = sim
    this.adapter = adapter
    this.isConsensus = problem === 'consensus'
    this.model = problem === 'sync' ? new SyncModel(ordered) : new LogModel(this.isConsensus)
    const delay = async () => {
      if (delayMax > 0)
        await new Promise((resolve) => setTimeout(resolve, (Math.random() * delayMax) / ms(1)))
    }
    const createContext = ({ name }: SimNode): AdapterContext => ({
      nodes: [...nodes],
      peers: nodes.filter((other) => other !== name),
      delay,
    })
    const startReplica = async (node: SimNode) => {
      this.nodes.set(node.name, node)
      const value = await start!(node, createContext(node))
      if (value === undefined)
        throw refuse('start to return the value that submit and read get', value)
      refuseModelledNode(problem, value)
      return value
    }
    if (typeof server === 'function')
      sim.node('server', (node) => server(node, createContext(node)))
    else if (server !== undefined) sim.node('server', server)
    const spec = program?.({ nodes })
    refuseModelledNode(problem, spec)
    for (const name of nodes)
      this.handles.set(name, spec ? sim.node(name, spec) : sim.node(name, startReplica))
  }

  isUp(name: string): boolean {
    return this.handles.get(name)!.value !== undefined
  }

  /** Discards the reads of the replicas that are down, including those in flight. */
  noteCrashes(): void {
    for (const name of this.handles.keys()) {
      if (this.isUp(name)) continue
      this.model.restart?.(name)
      this.forgetReads(name)
    }
  }

  forgetReads(name: string): void {
    this.reads.delete(name)
    increment(this.readEpochs, name)
  }

  /** Resolves with whether the item was acknowledged. */
  submit(name: string, item: string): Promise<boolean> {
    return this.update(name, 'submit', async () => item)
  }

  /** @param choice Selects one of the items that the replica holds. */
  remove(name: string, choice: number): Promise<boolean> {
    return this.update(name, 'remove', async (value) => {
      const items = this.toItems(await this.adapter.read(value))
      return items.at(-1 - (choice % items.length))
    })
  }

  /** Does not wait for earlier reads, which a fault may have left waiting for ever. */
  async read(name: string): Promise<void> {
    const epoch = this.readEpochs.get(name)
    // A program is read over the network, where errors are normal.
    const mayFail = this.adapter.program !== undefined
    let result: unknown
    const observe = () => {
      if (epoch !== this.readEpochs.get(name)) return
      const items = this.toItems(result)
      const { describer } = findCurrentNode()!
      // Most reads are routine, and left out of the timeline.
      if (describer !== undefined && !equal(items, this.reads.get(name) ?? []))
        describer.addEffect(`${name} has ${abbreviate(items, readLength)}`)
      const unknown = items.findIndex((item) => !this.model.has(item))
      if (unknown >= 0)
        throw createViolation(
          'validity',
          `${name} has ${shortJson(items[unknown])}, which was never submitted. If that is the library's own entry, leave it out in read.`,
        )
      if (!mayFail) this.refuseSharedMemory(name, items)
      this.model.observe(name, items)
      this.forgetReads(name)
      this.reads.set(name, items)
    }
    await this.request(name, 'read', async (value) => {
      try {
        result = await this.adapter.read(value)
      } catch (error) {
        if (mayFail) throw error
        return findCurrentNode()!.fail(error)
      }
      try {
        observe()
      } catch (violation) {
        findCurrentNode()!.fail(violation)
      }
    })
  }

  /** Replicas that share a module's store converge under any fault, even if they never send. */
  private refuseSharedMemory(name: string, items: readonly string[]): void {
    const { run } = findCurrentNode()!
    const receivedAt = run.receivedAt.get(name) ?? -1
    for (const item of items) {
      const { node, at } = this.origins.get(item)!
      if (node !== name && receivedAt < at)
        throw run.refuse(
          new UsageError(
            `${name} has ${item}, but has received nothing since that was submitted to ${node}, so the replicas share memory. Give each its own store and the simulated network, or run it as a program.`,
          ),
        )
    }
  }

  private async update(
    name: string,
    f: 'submit' | 'remove',
    chooseItem: (value: unknown) => Promise<string | undefined>,
  ): Promise<boolean> {
    let acknowledge: (() => void) | undefined
    const hasReturned = await this.request(name, f, async (value) => {
      const item = await chooseItem(value)
      if (item === undefined) return
      const { describer, instance } = findCurrentNode()!
      describer?.addEffect(`calls ${f} with ${item}`)
      if (f === 'submit') this.origins.set(item, { node: name, at: instance.environment.now })
      const onAcknowledged = this.model[f]!(item)
      await (this.nodes.get(name) ?? this.sim).record(
        { f, value: item, ...(this.adapter.program && { at: name }) },
        async () => {
          if ((await this.adapter[f]!(value, item)) === false) throw new Error('it returned false')
        },
      )
      acknowledge = onAcknowledged
    })
    if (!hasReturned || acknowledge === undefined) return false
    acknowledge()
    return true
  }

  /** Runs a task on a replica that is up, or for a program on the client. Returns whether it did. */
  private async request(
    name: string,
    kind: RequestKind,
    task: (value: unknown) => Promise<void>,
  ): Promise<boolean> {
    if (!this.isUp(name)) return false
    try {
      if (this.adapter.program !== undefined) await task(name)
      else
        await this.handles.get(name)!.run((value) => {
          const { describer } = findCurrentNode()!
          describer?.setEventCause(`${name} handles a ${kind}`, null)
          describer?.markAsWakeUp()
          return task(value)
        })
      return true
    } catch (error) {
      if (programmingError.test(String(error))) findCurrentNode()!.fail(error)
      this.errors.set(kind, `on ${name}: ${error}`)
      return false
    }
  }

  private toItems(result: unknown): string[] {
    if (this.isConsensus) return result === undefined || result === null ? [] : [result as string]
    if (typeof result === 'object' && result !== null && Symbol.iterator in result)
      return [...(result as string[])]
    throw refuse('read to return a list of items', result)
  }
}

function refuse(expected: string, got: unknown): UsageError {
  return findCurrentNode()!.run.refuse(
    new UsageError(`Expected the adapter's ${expected}, got ${shortJson(got)}.`),
  )
}

const alternativesForModelledNodes: Readonly<Record<ProblemName, string>> = {
  sync: 'scenario from lightcone, with properties of your own',
  'replicated-log': 'replicatedLogSuite from lightcone/conformance',
  consensus: 'consensusSuite from lightcone/conformance',
}

/** An adapter's functions cannot send a message to a handler, generator or external node. */
function refuseModelledNode(problem: ProblemName, replica: unknown): void {
  const definition = (replica as Partial<NodeSpec> | null | undefined)?.definition
  if (!(definition?.on instanceof Map) || definition.isReal) return
  throw findCurrentNode()!.run.refuse(
    new UsageError(
      `Expected the replicas of checkConformance() to be async code or programs, got a node made by defineNode, defineProgram or external. For those, use ${alternativesForModelledNodes[problem]}.`,
    ),
  )
}
