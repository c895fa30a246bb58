import * as fc from 'fast-check'
import {
  type Context,
  defineNode,
  type NodeSpec,
  type Scenario,
  scenario,
  seconds,
  type VerifyBounds,
} from 'lightcone'

/** A node's response to an input: a new mode, messages to send, and timers to set or cancel. */
export interface Reaction {
  readonly mode: number
  readonly kept: number
  readonly sends: readonly { readonly to: number; readonly word: number }[]
  readonly timers: readonly { readonly set: boolean; readonly timer: number }[]
  /** The client action: invoke a write or a read, or complete the pending operation. */
  readonly call: 'none' | 'write' | 'read' | 'return'
  /** If set, a draw of this type selects one of two other reactions, which may draw again. */
  readonly choice?: {
    readonly by: 'pick' | 'int' | 'chance' | 'buggify'
    readonly between: readonly [Reaction, Reaction]
  }
  /** Sends everything to one peer, which is drawn. */
  readonly isToRandomPeer?: boolean
}

/**
 * A small protocol as a table. Each mode has a reaction to boot, to messages 0 and 1, and to timers
 * 0 and 1.
 */
export interface Table {
  readonly rows: readonly (readonly Reaction[])[]
  /** The maximum number of sends per node. */
  readonly fuel: number
  /** If set, `to: 0` means the node itself, and any other value means all peers. */
  readonly isSymmetric?: boolean
}

export interface TableState {
  mode: number
  kept: number
  fuel: number
  /** The id of the operation in flight; -1 for none. */
  operation: number
}

/** The message types. No node has a handler for `word2`. */
const words = ['word0', 'word1', 'word2'] as const

export interface TableMessage {
  readonly type: (typeof words)[number]
}

interface ReactionContext {
  readonly self: string
  readonly nodes: readonly string[]
  send(to: string, message: TableMessage): void
  after(delay: number, timer: 'timer0' | 'timer1'): void
  cancel(timer: 'timer0' | 'timer1'): void
  invoke(input: unknown): number
  complete(operation: number, output?: unknown): void
}

/** The initial state. `kept` and `fuel` are persistent. */
export function initialState(fuel: number, kept = 0): TableState {
  return { mode: 0, kept, fuel, operation: -1 }
}

/** The inputs are: 0 for the boot, 1 and 2 for messages, 3 and 4 for timers. */
export function findReaction({ rows }: Table, { mode }: TableState, input: number): Reaction {
  return rows[mode % rows.length]![input]!
}

type TableContext = Context<TableMessage, Table, 'timer0' | 'timer1'>

function react(state: TableState, input: number, ctx: TableContext): void {
  let reaction = findReaction(ctx.options, state, input)
  while (reaction.choice !== undefined) {
    const { by, between } = reaction.choice
    const draw = {
      pick: () => ctx.random.pick([0, 1]),
      int: () => ctx.random.int(3, 4) - 3,
      chance: () => Number(ctx.random.chance(1, 10)),
      buggify: () => Number(ctx.buggify(`input ${input}`)),
    }
    reaction = between[draw[by]()]!
  }
  perform(ctx.options, state, reaction, reaction.isToRandomPeer ? ctx.randomPeer() : null, ctx)
}

/** Carries out a reaction whose choices have been made. */
export function perform(
  { isSymmetric }: Table,
  state: TableState,
  { mode, kept, sends, timers, call }: Reaction,
  peer: string | null,
  ctx: ReactionContext,
): void {
  state.mode = mode
  state.kept = kept
  for (const { to, word } of sends)
    if (state.fuel > 0) {
      state.fuel--
      const message = { type: words[word]! }
      const others = ctx.nodes.filter((id) => (id === ctx.self) === (to === 0))
      const receivers = isSymmetric ? others : [ctx.nodes[to % ctx.nodes.length]!]
      for (const id of peer === null ? receivers : [peer]) ctx.send(id, message)
    }
  for (const { set, timer } of timers) {
    const name = timer === 0 ? 'timer0' : 'timer1'
    if (set) ctx.after(1, name)
    else ctx.cancel(name)
  }
  if (call === 'return') {
    if (state.operation < 0) return
    ctx.complete(state.operation, state.kept)
    state.operation = -1
  } else if (call !== 'none' && state.operation < 0 && state.fuel > 0) {
    state.fuel--
    state.operation = ctx.invoke(
      call === 'read' ? { f: 'read' } : { f: 'write', value: state.kept },
    )
  }
}

export const tableNode = defineNode<TableState, TableMessage, Table, 'timer0' | 'timer1'>('table', {
  initial: ({ fuel }) => initialState(fuel),
  // Fuel is persistent, so that crashes do not make the state space infinite.
  persistent: ['kept', 'fuel'],
  boot: (state, ctx) => react(state, 0, ctx),
  on: {
    word0: (state, _message, ctx) => react(state, 1, ctx),
    word1: (state, _message, ctx) => react(state, 2, ctx),
  },
  timeout: {
    timer0: (state, ctx) => react(state, 3, ctx),
    timer1: (state, ctx) => react(state, 4, ctx),
  },
})

const reaction: fc.Arbitrary<Omit<Reaction, 'call'>> = fc.record({
  mode: fc.nat(2),
  kept: fc.nat(1),
  sends: fc.array(fc.record({ to: fc.nat(2), word: fc.nat(2) }), { maxLength: 2 }),
  timers: fc.array(fc.record({ set: fc.boolean(), timer: fc.nat(1) }), { maxLength: 2 }),
})

const inputs = 5

function arbitraryTable(call: fc.Arbitrary<Reaction['call']>): fc.Arbitrary<Table> {
  const cell = fc.tuple(reaction, call).map(([rest, callType]) => ({ ...rest, call: callType }))
  return fc.record({
    rows: fc.array(fc.array(cell, { minLength: inputs, maxLength: inputs }), {
      minLength: 1,
      maxLength: 3,
    }),
    fuel: fc.integer({ min: 1, max: 2 }),
  })
}

const table = arbitraryTable(fc.constant('none'))
const callingTable = arbitraryTable(fc.constantFrom('none', 'write', 'read', 'return'))

export type RandomBounds = Required<
  Pick<VerifyBounds, 'network' | 'crashes' | 'drops' | 'duplicates'>
> & {
  readonly timeouts: number
}

const boundsUpTo = (max: number): fc.Arbitrary<RandomBounds> =>
  fc
    .record({
      network: fc.constantFrom(
        'unordered' as const,
        'ordered' as const,
        'set' as const,
        'duplicating' as const,
      ),
      crashes: fc.nat(max),
      drops: fc.nat(max),
      duplicates: fc.nat(max),
      timeouts: fc.nat(2),
    })
    .map((all) => ({
      ...all,
      drops: all.network === 'set' ? 0 : all.drops,
      duplicates: all.network === 'unordered' || all.network === 'ordered' ? all.duplicates : 0,
    }))

export interface RandomProtocol {
  readonly tables: readonly Table[]
  readonly bounds: RandomBounds
}

export const randomProtocol: fc.Arbitrary<RandomProtocol> = fc.record({
  tables: fc.array(table, { minLength: 2, maxLength: 3 }),
  bounds: boundsUpTo(1),
})

/** Allows several faults of each kind, so that steps compete for shared bounds. */
export const failingProtocol: fc.Arbitrary<RandomProtocol> = fc.record({
  tables: fc.array(table, { minLength: 2, maxLength: 3 }),
  bounds: boundsUpTo(2),
})

/** The nodes also invoke and complete reads and writes, like clients. */
export const callingProtocol: fc.Arbitrary<RandomProtocol> = fc.record({
  tables: fc.array(callingTable, { minLength: 2, maxLength: 3 }),
  bounds: boundsUpTo(1),
})

/**
 * All nodes have the same table, and send only to themselves or to all peers, so names do not
 * matter.
 */
export const symmetricProtocol: fc.Arbitrary<RandomProtocol> = fc
  .record({ one: table, nodes: fc.integer({ min: 2, max: 3 }), bounds: boundsUpTo(1) })
  .map(({ one, nodes, bounds: within }) => ({
    tables: Array.from({ length: nodes }, () => ({ ...one, isSymmetric: true })),
    bounds: within,
  }))

/** Gives about a third of the reactions a choice. */
export function withChoices(protocols: fc.Arbitrary<RandomProtocol>): fc.Arbitrary<RandomProtocol> {
  const by = fc.constantFrom('pick', 'int', 'chance', 'buggify')
  const other = fc
    .tuple(reaction, fc.boolean())
    .map(([fields, isToRandomPeer]): Reaction => ({ ...fields, call: 'none', isToRandomPeer }))
  const alternatives = fc.oneof(
    { arbitrary: fc.constant([]), weight: 2 },
    fc.array(fc.record({ by, other }), { minLength: 1, maxLength: 2 }),
  )
  const perCell = fc.array(alternatives, { minLength: 3 * inputs, maxLength: 3 * inputs })
  return fc.tuple(protocols, perCell).map(([protocol, all]) => {
    const addChoices = (cell: Reaction, index: number) =>
      all[index]!.reduce<Reaction>(
        (inner, each) => ({ ...cell, choice: { by: each.by, between: [each.other, inner] } }),
        cell,
      )
    const tables = protocol.tables.map((one) => ({
      ...one,
      rows: one.rows.map((row, mode) =>
        row.map((cell, at) => addChoices(cell, mode * inputs + at)),
      ),
    }))
    return { ...protocol, tables }
  })
}

export function createScenario(
  { tables, bounds: verify }: RandomProtocol,
  overrides: Partial<Scenario> = {},
): Scenario {
  const nodes: Record<string, NodeSpec<TableState>> = {}
  for (const [index, one] of tables.entries()) nodes[`n${index + 1}`] = tableNode(one)
  return scenario({
    title: 'A table',
    nodes,
    until: seconds(1),
    verify,
    // A random table may be idle or ignore a message, which the reference searches do not judge.
    diagnostics: 'warn',
    ...(overrides as object),
  })
}
