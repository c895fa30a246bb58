import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import { fieldsOf } from '../../storage/snapshot.ts'
import type { AnyMessage, Context, Synced } from '../context.ts'
import type { HeldPart, NodeDefinition, NodeSpec, PartDescriptor } from '../definition.ts'
import { type NodeInput, step } from '../step.ts'
import { fieldsInUse } from '../survivors.ts'
import { agendaOf } from './agenda.ts'
import { ofKey, PartContext, type PartHolder, type PartMessage } from './part-context.ts'

/** The parts of a node's state: by what their kind is called there, and by their own names. */
export interface Holding {
  parts: Record<string, Record<string, HeldPart>>
}

/** What the holder of parts wants to hear of them; its types are forgotten. */
export interface PartHandlers {
  readonly options: (options: unknown, id: string, given: unknown) => unknown
  readonly answered:
    | ((state: unknown, answer: AnyMessage, ctx: Context, about: unknown, id: string) => void)
    | null
  readonly changed: ((state: unknown, part: unknown, ctx: Context, id: string) => void) | null
  readonly missing: ((state: unknown, id: string, ctx: Context) => void) | null
}

/** The parts of one kind that nodes hold: how they live in them. */
export class PartKind implements PartDescriptor {
  /** What they are called in the node. */
  readonly name: string
  readonly definition: NodeDefinition
  /** Those that a node has from its beginning. */
  readonly initial: readonly string[]
  private readonly node: (options: unknown) => NodeSpec
  private readonly handlers: PartHandlers
  /** The options of each part, by its holder's and by what it was made with. */
  private readonly settled = new WeakMap<object, Map<string, unknown>>()

  /** @param node makes nodes of the definition, which settles their options */
  constructor(
    name: string,
    definition: NodeDefinition,
    node: (options: unknown) => NodeSpec,
    initial: readonly string[],
    handlers: PartHandlers,
  ) {
    this.name = name
    this.definition = definition
    this.node = node
    this.initial = initial
    this.handlers = handlers
  }

  /** Those that a state holds. */
  of(state: unknown): Record<string, HeldPart> {
    const found = (state as Partial<Holding> | undefined)?.parts?.[this.name]
    if (found === undefined)
      throw new UsageError(
        `Expected the state of a node that has '${this.name}' among its parts, got one without; list it there: defineNode('…', { parts: [${this.name}], … }).`,
      )
    return found
  }

  /** One that has never run. */
  unborn(id: string, given: unknown, options: unknown, self: string): HeldPart {
    const state = this.definition.initial(this.optionsOf(id, given, options), self)
    return given === undefined ? { state } : { state, given }
  }

  /** What survives a crash of it. */
  kept(id: string, { state, given }: HeldPart, options: unknown): HeldPart {
    const fields = this.definition.persistent(this.optionsOf(id, given, options))
    const kept = this.definition.holding?.shed(state, this.optionsOf(id, given, options)) ?? state
    return { state: fieldsOf(kept, fields), ...(given !== undefined && { given }) }
  }

  /** What it begins with after a crash. */
  revived(id: string, { state, given }: HeldPart, options: unknown, self: string): HeldPart {
    const unborn = this.unborn(id, given, options, self)
    Object.assign(unborn.state, state)
    this.definition.holding?.revive(unborn.state, this.optionsOf(id, given, options), self)
    return unborn
  }

  /** Its persistent fields that hold something which one that has never run has not. */
  inUse(id: string, { state, given }: HeldPart, options: unknown, self: string): string[] {
    return fieldsInUse(
      { definition: this.definition, options: this.optionsOf(id, given, options) },
      state,
      self,
    )
  }

  boot(holder: unknown, ctx: Context, id: string): void {
    this.runOwn(holder, ctx, id, { type: 'boot' })
  }

  /** The part of another node has sent it something. */
  deliver(holder: unknown, { part: id = '', message, caller }: PartMessage, ctx: Context): void {
    if (this.of(holder)[id] === undefined) {
      // The end of a connection makes nobody.
      if (message.type === 'disconnected') return
      this.handlers.missing?.(holder, id, ctx)
      // As no process listens, the other end is told.
      if (ctx.connection !== '' && this.of(holder)[id] === undefined) ctx.close(ctx.connection)
    }
    // Behind the boot of one that was made for it.
    agendaOf(ctx, this.name).push(() =>
      this.handle(holder, ctx, id, message, caller ?? { ...ctx.caller, asker: 'part' }),
    )
  }

  /** A node of another kind has sent the node something that its one part knows. */
  hear(holder: unknown, message: AnyMessage, ctx: Context): void {
    agendaOf(ctx, this.name).push(() =>
      this.handle(holder, ctx, '', message, { ...ctx.caller, asker: 'other' }),
    )
  }

  /** Has a part handle what its holder, or a node that it hands on, asks of it. */
  handle(
    holder: unknown,
    ctx: Context,
    id: string,
    message: AnyMessage,
    caller: PartContext['caller'],
  ): void {
    if (!this.definition.on.has(message.type)) {
      if (caller.asker === 'part') return
      throw new UsageError(
        `Expected the part '${this.name}' (${this.definition.kind}) to have a handler on.${message.type}, as it was asked that; it has ${[...this.definition.on.keys()].join(', ') || 'none'}.`,
      )
    }
    this.run(holder, ctx, id, caller, { type: 'message', name: message.type, message })
  }

  timeout(holder: unknown, ctx: Context, timeout: string, text: string): void {
    const [id, key] = ofKey(text)
    const keyed = key === '' ? undefined : this.of(holder)[id]?.keyed
    const at = keyed?.findIndex(([name, other]) => name === timeout && other === key) ?? -1
    if (at >= 0) keyed!.splice(at, 1)
    this.runOwn(holder, ctx, id, { type: 'timeout', name: timeout, key })
  }

  synced(holder: unknown, ctx: Context, completion: string, { file, ok }: Synced): void {
    const [, ...path] = file.split('/')
    const id = this.isSingle ? '' : path.shift()!
    this.runOwn(holder, ctx, id, { type: 'synced', completion, synced: { file: path.join('/'), ok } })
  }

  /** Stops the timers of a part that is to go. */
  silence(ctx: Context, id: string, { keyed = [] }: HeldPart): void {
    for (const timeout of this.definition.timeout.keys()) ctx.cancel(`${this.name}.${timeout}`, id)
    for (const [timeout, key] of keyed) ctx.cancel(`${this.name}.${timeout}`, `${id} ${key}`)
  }

  /** Whether a node has one, and never another. */
  get isSingle(): boolean {
    return this.initial.includes('')
  }

  private runOwn(holder: unknown, ctx: Context, id: string, input: NodeInput): void {
    this.run(holder, ctx, id, { node: ctx.self, call: 0, asker: 'holder' }, input)
  }

  private run(
    holder: unknown,
    ctx: Context,
    id: string,
    caller: PartContext['caller'],
    input: NodeInput,
  ): void {
    const held = this.of(holder)[id]
    // It has gone meanwhile.
    if (held === undefined) return
    const { answered, changed } = this.handlers
    const ears: PartHolder = {
      answered: (answer, about) => {
        if (answered !== null) agendaOf(ctx, this.name).push(() => answered(holder, answer, ctx, about, id))
      },
      keyed: (timeout, key) => {
        const keyed = (held as { keyed?: (readonly [string, string])[] }).keyed ?? []
        if (!keyed.some(([name, other]) => name === timeout && other === key)) keyed.push([timeout, key])
        ;(held as { keyed?: readonly unknown[] }).keyed = keyed
      },
    }
    const options = this.optionsOf(id, held.given, ctx.options)
    const partCtx = new PartContext({ kind: this.name, id }, options, caller, ctx, ears)
    step(this.definition, held.state, input, partCtx)
    changed?.(holder, held.state, ctx, id)
  }

  private optionsOf(id: string, given: unknown, options: unknown): unknown {
    let known = this.settled.get(options as object)
    if (known === undefined) {
      known = new Map()
      this.settled.set(options as object, known)
    }
    const key = given === undefined ? id : `${id} ${formatValue(given)}`
    if (!known.has(key)) known.set(key, this.node(this.handlers.options(options, id, given)).options)
    return known.get(key)
  }
}
