import type { Tolerance } from '../../../protocols/conformance/fault-profiles.ts'
import { findCurrentNode } from '../../../real-code/inline/node/incarnation.ts'
import type { NodeHandle, Sim, SimNode } from '../../../real-code/inline/sim-interface.ts'
import { increment } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { Adapter, ProblemName } from './adapter.ts'
import { OpenRequests } from './hanging-requests.ts'
import { LogModel } from './log-model.ts'
import { createViolation, type Model } from './model.ts'
import {
  declareReplicas,
  isProgrammingError,
  type Origin,
  refuseResult,
  refuseSharedMemory,
} from './replica-nodes.ts'
import { SyncModel } from './sync-model.ts'
import { type ReplicaRequest, type RequestKind, UpdateEffects } from './update-effects.ts'

/** The characters of a read in the timeline. */
const readLength = 200

/** A replica that refuses fewer reads in a row may still be looking for its leader. */
const lastingRefusalsMin = 10

/** Whether a request has found no server or has timed out, which is no refusal by the server. */
function isUnanswered(error: unknown): boolean {
  const { name, code, cause } = Object(error)
  return /ECONNREFUSED|ENOTFOUND|TIMED?OUT|ABORT|CANCEL/i.test(`${name} ${code} ${cause?.code}`)
}

/** The replicas of one run. Requests go through the adapter, and their results to the model. */
export class Replicas {
  readonly model: Model
  /** The latest read of each replica since it started or `forgetReads` was called. */
  readonly reads = new Map<string, readonly string[]>()
  /** Why the latest request of each kind that failed did so. */
  readonly errors = new Map<RequestKind, string>()
  readonly openRequests: OpenRequests<ReplicaRequest>
  private readonly effects = new UpdateEffects()
  private readonly sim: Sim
  private readonly adapter: Adapter<unknown>
  private readonly isConsensus: boolean
  private readonly isLog: boolean
  private readonly handles: ReadonlyMap<string, NodeHandle<unknown>>
  private readonly nodes: ReadonlyMap<string, SimNode>
  /** A read counts only if this number of its node has not changed since it began. */
  private readonly readEpochs = new Map<string, number>()
  /** How many reads each replica has refused in its current epoch. */
  private readonly refusalCounts = new Map<string, number>()
  /** The first error that `read` has thrown on a replica from `start`. */
  private firstReadError: { readonly thrown: unknown } | undefined
  /** Where and when each item was submitted. */
  private readonly origins = new Map<string, Origin>()

  constructor(
    sim: Sim,
    problem: ProblemName,
    adapter: Adapter<unknown>,
    nodes: readonly string[],
    delayMax: Micros,
    tolerates: Tolerance,
  ) {
    const { program, ordered = false } = adapter
    this.sim = sim
    this.openRequests = new OpenRequests(tolerates)
    this.adapter = adapter
    this.isConsensus = problem === 'consensus'
    this.isLog = problem === 'replicated-log'
    this.model = problem === 'sync' ? new SyncModel(ordered) : new LogModel(this.isConsensus)
    let spec: NodeSpec | undefined
    const getProgram = () => (spec ??= program?.({ nodes }))
    const declared = declareReplicas(sim, problem, adapter, nodes, delayMax, getProgram)
    this.handles = declared.handles
    this.nodes = declared.nodes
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
    this.refusalCounts.delete(name)
    increment(this.readEpochs, name)
  }

  /**
   * Returns those of the replicas that must answer reads: all, or the leader of a log whose
   * followers all keep refusing. If some followers answer, one that refuses has not recovered.
   */
  listReadable(names: readonly string[]): readonly string[] {
    const willing = names.filter((name) => (this.refusalCounts.get(name) ?? 0) < lastingRefusalsMin)
    return this.isLog && willing.length === 1 ? willing : names
  }

  /**
   * Call it at the end of a run. `poll` reads all replicas once.
   * @throws an earlier error of `read` if followers do answer reads, since it was then no refusal.
   */
  async checkReadErrors(names: readonly string[], poll: () => Promise<unknown>): Promise<void> {
    if (this.firstReadError === undefined || this.listReadable(names).length === 1) return
    // A deposed leader answers until it hears of its successor.
    for (let count = 0; count < lastingRefusalsMin; count++) await poll()
    if (!names.some((name) => this.refusalCounts.has(name))) throw this.firstReadError.thrown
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
    const isProgram = this.adapter.program !== undefined
    const noteEffects = this.effects.beginRead(name, this.openRequests.list())
    let result: unknown
    const observe = () => {
      if (epoch !== this.readEpochs.get(name)) return
      const items = this.toItems(result)
      const { describer, instance } = findCurrentNode()!
      // Most reads are routine, and left out of the timeline.
      if (describer !== undefined && !equal(items, this.reads.get(name) ?? []))
        describer.addEffect(`${name} has ${abbreviate(items, readLength)}`)
      const unknown = items.findIndex((item) => !this.model.has(item))
      if (unknown >= 0)
        throw createViolation(
          'validity',
          `${name} has ${shortJson(items[unknown])}, which was never submitted. If that is the library's own entry, leave it out in read.`,
        )
      if (!isProgram)
        for (const item of items) refuseSharedMemory(name, item, this.origins.get(item)!)
      this.model.observe(name, items)
      noteEffects(items, instance.environment.now)
      this.forgetReads(name)
      this.reads.set(name, items)
    }
    await this.request(name, 'read', async (value) => {
      try {
        result = await this.adapter.read(value)
      } catch (error) {
        // A program is read over the network, where errors are normal.
        if (!isProgram) {
          const mayBeRefusal = this.isLog && !/^(Range|Syntax|Type)Error/.test(String(error))
          if (!mayBeRefusal) return findCurrentNode()!.fail(error)
          this.firstReadError ??= { thrown: error }
        }
        if (epoch === this.readEpochs.get(name) && !isUnanswered(error))
          increment(this.refusalCounts, name)
        throw error
      }
      try {
        observe()
      } catch (violation) {
        findCurrentNode()!.fail(violation)
      }
    })
  }

  private async update(
    name: string,
    f: 'submit' | 'remove',
    chooseItem: (value: unknown) => Promise<string | undefined>,
  ): Promise<boolean> {
    let acknowledge: (() => void) | undefined
    const hasReturned = await this.request(name, f, async (value, request) => {
      const item = await chooseItem(value)
      if (item === undefined) return
      const { describer, instance } = findCurrentNode()!
      describer?.addEffect(`calls ${f} with ${item}`)
      const { now } = instance.environment
      if (f === 'submit') this.origins.set(item, { node: name, at: now })
      this.effects.noteCall(request, item, now)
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
    task: (value: unknown, request: ReplicaRequest) => Promise<void>,
  ): Promise<boolean> {
    if (!this.isUp(name)) return false
    const request = { server: name, kind, calledAt: findCurrentNode()!.instance.environment.now }
    this.openRequests.add(request)
    try {
      if (this.adapter.program !== undefined) await task(name, request)
      else
        await this.handles.get(name)!.run((value) => {
          const { describer } = findCurrentNode()!
          describer?.setEventCause(`${name} handles a ${kind}`, null)
          describer?.markAsWakeUp()
          return task(value, request)
        })
      return true
    } catch (error) {
      if (isProgrammingError(error)) findCurrentNode()!.fail(error)
      this.errors.set(kind, `on ${name}: ${error}`)
      return false
    } finally {
      this.openRequests.delete(request)
    }
  }

  private toItems(result: unknown): string[] {
    if (this.isConsensus) return result === undefined || result === null ? [] : [result as string]
    if (typeof result === 'object' && result !== null && Symbol.iterator in result)
      return [...(result as string[])]
    throw refuseResult('read to return a list of items', result)
  }
}
