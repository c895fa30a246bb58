import { getOrCreate } from '../../data/collections.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { AnyMessage, Context, Synced } from '../context.ts'
import type { NodeDefinition, NodeSpec, PartDescriptor, PartInstance } from '../definition.ts'
import { functionWatcher } from '../function-watcher.ts'
import { getPersistentState, listModifiedPersistentFields } from '../persistent-state.ts'
import { serviceWatcher } from '../service.ts'
import { checkResult, type NodeInput, step } from '../step.ts'
import {
  decodeTimerKey,
  PartContext,
  type PartMessage,
  type PartOwner,
  PartPrefix,
  withAsker,
} from './part-context.ts'
import { getTaskQueue, setRunningPart } from './task-queue.ts'

/** The field of a parent's state that holds nested protocols, by protocol name and instance id. */
export interface ParentState {
  parts: Record<string, Record<string, PartInstance>>
}

/** The parent's type-erased callbacks for a nested protocol. */
interface ParentHandlers {
  /** Computes an instance's options. `given` is the argument that it was created with. */
  readonly options: (options: unknown, id: string, given: unknown) => unknown
  /**
   * Called when the protocol replies to a request from the parent. `about` is the correlation value
   * that came with the request.
   */
  readonly answered?: (
    state: unknown,
    reply: AnyMessage,
    ctx: Context,
    about: unknown,
    id: string,
  ) => void
  /** Called after each event that the protocol handles. */
  readonly changed?: (state: unknown, part: unknown, ctx: Context, id: string) => void
  /** Called when a message arrives for an unknown instance. */
  readonly missing?: (state: unknown, id: string, ctx: Context) => void
}

/**
 * Manages the lifecycle and event dispatch of the instances of one nested protocol (a "part", such
 * as Raft inside a broker).
 */
export class PartKind implements PartDescriptor, PartOwner {
  /** The protocol's name within the node. */
  readonly name: string
  readonly prefix: PartPrefix
  readonly definition: NodeDefinition
  /** The ids of the instances that exist from the start. */
  readonly initial: readonly string[]
  private readonly node: (options: unknown) => NodeSpec
  private readonly handlers: ParentHandlers
  /** Resolved options, by the parent's options and then by instance id and creation argument. */
  private readonly optionsCache = new WeakMap<object, Map<string, unknown>>()

  /** @param node The protocol's node factory, used to resolve its options. */
  constructor(
    name: string,
    definition: NodeDefinition,
    node: (options: unknown) => NodeSpec,
    initial: readonly string[],
    handlers: ParentHandlers,
  ) {
    this.name = name
    this.prefix = new PartPrefix(name, [...definition.on.keys(), ...definition.timeout.keys()])
    this.definition = definition
    this.node = node
    this.initial = initial
    this.handlers = handlers
  }

  /** Returns the instances in a parent's state, by id. */
  of(state: unknown): Record<string, PartInstance> {
    const instances = (state as Partial<ParentState> | undefined)?.parts?.[this.name]
    if (instances === undefined)
      throw new UsageError(
        `Expected the state of a node that has '${this.name}' among its parts, got one without; list it there: defineNode('…', { parts: [${this.name}], … }).`,
      )
    return instances
  }

  /** Creates an instance in its initial state. `given` is its creation argument. */
  createInitial(id: string, given: unknown, options: unknown, self: string): PartInstance {
    const state = this.definition.initial(this.resolveOptions(id, given, options), self)
    return given === undefined ? { state } : { state, given }
  }

  /** Returns an instance reduced to the fields that survive a crash. */
  kept(id: string, { state, given }: PartInstance, options: unknown): PartInstance {
    const spec = { definition: this.definition, options: this.resolveOptions(id, given, options) }
    return { state: getPersistentState(spec, state), ...(given !== undefined && { given }) }
  }

  /** Rebuilds an instance from its persisted fields after a crash. */
  revived(
    id: string,
    { state, given }: PartInstance,
    options: unknown,
    self: string,
  ): PartInstance {
    const instance = this.createInitial(id, given, options, self)
    Object.assign(instance.state, state)
    this.definition.holding?.revive(instance.state, this.resolveOptions(id, given, options), self)
    return instance
  }

  /** Lists an instance's persistent fields that differ from their initial values. */
  inUse(id: string, { state, given }: PartInstance, options: unknown, self: string): string[] {
    return listModifiedPersistentFields(
      { definition: this.definition, options: this.resolveOptions(id, given, options) },
      state,
      self,
    )
  }

  boot(parentState: unknown, ctx: Context, id: string): void {
    this.runLocalEvent(parentState, ctx, id, { type: 'boot' })
  }

  /**
   * Delivers a message from the same protocol on another node. A caller's `asker` says where a
   * request came from: that protocol (`part`), the parent node (`holder`) or any `other` node.
   */
  deliver(
    parentState: unknown,
    { part: id = '', message, caller }: PartMessage,
    ctx: Context,
  ): void {
    const origin = caller ?? withAsker(ctx.caller, 'part')
    if (this.of(parentState)[id] !== undefined) {
      this.handle(parentState, ctx, id, message, origin)
      return
    }
    // A disconnect notice must not create an instance.
    if (message.type === 'disconnected') return
    this.checkCallback(parentState, ctx, this.handlers.missing?.(parentState, id, ctx))
    // No instance is listening, so close the connection.
    if (ctx.connection !== '' && this.of(parentState)[id] === undefined) ctx.close(ctx.connection)
    // Queued, so that a newly created instance boots first.
    getTaskQueue(ctx, this.name).push(() => this.handle(parentState, ctx, id, message, origin))
  }

  /** Delivers another node kind's message, which has no `PartMessage` wrapper, to the singleton. */
  hear(parentState: unknown, message: AnyMessage, ctx: Context): void {
    this.handle(parentState, ctx, '', message, withAsker(ctx.caller, 'other'))
  }

  /** Runs an instance's handler for a message. */
  handle(
    parentState: unknown,
    ctx: Context,
    id: string,
    message: AnyMessage,
    caller: PartContext['caller'],
  ): void {
    if (!this.definition.on.has(message.type)) {
      if (caller.asker === 'part') return
      throw new UsageError(
        `Expected the part '${this.name}' (${this.definition.kind}) to have a handler on.${message.type}, as it received that request; it has ${[...this.definition.on.keys()].join(', ') || 'none'}.`,
      )
    }
    this.run(parentState, ctx, id, caller, { type: 'message', name: message.type, message })
  }

  /** Runs an instance's handler for a timer that has fired. */
  timeout(parentState: unknown, ctx: Context, timeout: string, encodedKey: string): void {
    const [id, key] = decodeTimerKey(encodedKey)
    // The instance's active keyed timers.
    const keyed = key === '' ? undefined : this.of(parentState)[id]?.keyed
    const index = keyed?.findIndex(([name, other]) => name === timeout && other === key) ?? -1
    if (index >= 0) keyed!.splice(index, 1)
    this.runLocalEvent(parentState, ctx, id, { type: 'timeout', name: timeout, key })
  }

  /** Runs an instance's handler for a completed fsync. */
  synced(parentState: unknown, ctx: Context, completion: string, { file, ok }: Synced): void {
    const [, ...path] = file.split('/')
    const id = this.isSingle ? '' : path.shift()!
    this.runLocalEvent(parentState, ctx, id, {
      type: 'synced',
      completion,
      synced: { file: path.join('/'), ok },
    })
  }

  replyToParent(
    parentState: unknown,
    ctx: Context,
    id: string,
    reply: AnyMessage,
    correlation: unknown,
  ): void {
    const { answered } = this.handlers
    if (answered === undefined) return
    getTaskQueue(ctx, this.name).push(() => {
      serviceWatcher?.recordCallback('answered', answered)
      this.checkCallback(parentState, ctx, answered(parentState, reply, ctx, correlation, id))
    })
  }

  /** Cancels the timers of an instance that is being removed. */
  silence(ctx: Context, id: string, { keyed = [] }: PartInstance): void {
    for (const timeout of this.definition.timeout.keys()) ctx.cancel(`${this.name}.${timeout}`, id)
    for (const [timeout, key] of keyed) ctx.cancel(`${this.name}.${timeout}`, `${id} ${key}`)
  }

  /** Whether each node has exactly one instance. */
  get isSingle(): boolean {
    return this.initial.includes('')
  }

  private runLocalEvent(parentState: unknown, ctx: Context, id: string, input: NodeInput): void {
    this.run(parentState, ctx, id, { node: ctx.self, call: 0, asker: 'holder' }, input)
  }

  private run(
    parentState: unknown,
    ctx: Context,
    id: string,
    caller: PartContext['caller'],
    input: NodeInput,
  ): void {
    const instance = this.of(parentState)[id]
    // The instance was removed after this task was queued.
    if (instance === undefined) return
    const options = this.resolveOptions(id, instance.given, ctx.options)
    const watched =
      functionWatcher === null || this.definition.isUserKind
        ? options
        : functionWatcher.watch(options)
    const partCtx = new PartContext(this, id, instance, watched, caller, parentState, ctx)
    setRunningPart(partCtx)
    if (serviceWatcher === null) step(this.definition, instance.state, input, partCtx)
    else this.runWatched(id, options, instance.state, input, partCtx)
    setRunningPart(null)
    const { changed } = this.handlers
    if (changed !== undefined) serviceWatcher?.recordCallback('changed', changed)
    this.checkCallback(parentState, ctx, changed?.(parentState, instance.state, ctx, id))
  }

  /** A method of its own, so that a run without a watcher creates no closure. */
  private runWatched(
    id: string,
    options: unknown,
    state: object,
    input: NodeInput,
    ctx: Context,
  ): void {
    const { name, definition } = this
    const event = { name, id, definition, options, state, input }
    serviceWatcher!.runPart(event, () => step(definition, state, input, ctx))
  }

  /** A callback is a handler of the parent, and its result is ignored too. */
  private checkCallback(parentState: unknown, { self }: Context, result: unknown): void {
    if (result !== undefined)
      checkResult({ ...this.definition, kind: self }, parentState as object, result)
  }

  resolveOptions(id: string, given: unknown, options: unknown): unknown {
    const cache = getOrCreate(this.optionsCache, options as object, () => new Map())
    const key = given === undefined ? id : `${id} ${formatValue(given)}`
    return getOrCreate(
      cache,
      key,
      () => this.node(this.handlers.options(options, id, given)).options,
    )
  }
}
