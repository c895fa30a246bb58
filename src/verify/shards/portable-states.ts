import { findUnsupported, isBuffer } from '../../data/validate.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Frontier, frontierHeader } from '../order/frontier.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { Configurations } from '../states/configurations.ts'
import type { ClientHistories } from '../states/histories.ts'
import type { Envelope, LocalState } from '../states/local-state.ts'
import type { TransitionSystem } from '../states/transition-system.ts'

/**
 * What the numbers in vectors stand for, as plain data that another process can read: for each kind (local states,
 * envelopes, configurations, what each property remembers, what clients saw) the numbers and, beside them, their values.
 */
export type Definitions = readonly {
  readonly numbers: readonly number[]
  readonly values: readonly unknown[]
}[]

/** A configuration in the numbers of the search that tells of it: the node's state, then the messages that wait. */
type PortableConfiguration = readonly number[]

/** Values of one kind, which each search numbers in its own way. */
interface Kind {
  readonly size: number
  value(number: number): unknown
  /** The number of a value in this search, as told in the numbers of another. */
  id(value: unknown, teller: Listener): number
}

/** The kinds of what a search numbers, timers being the last, in an order that every search of a scenario shares. */
function kindsOf({ local, configurations, memories, histories }: TransitionSystem): readonly Kind[] {
  const interned = <Value>(
    values: readonly Value[],
    id: (value: Value) => number,
    where?: (value: Value) => string,
  ): Kind => ({
    get size() {
      return values.length
    },
    value: (number) => (where ? requirePortable(values[number]!, where) : values[number]),
    id: (value) => id(value as Value),
  })
  return [
    interned(
      local.locals.values,
      (value: LocalState) => local.locals.intern(value),
      ({ node }) => `the node ${local.ids[node]}`,
    ),
    interned(
      local.envelopes.values,
      (value: Envelope) => local.envelopes.intern(value),
      ({ from }) => `a message of ${local.ids[from]}`,
    ),
    {
      get size() {
        return configurations.size
      },
      value: (number): PortableConfiguration => [
        configurations.localOf(number),
        ...configurations.messagesOf(number),
      ],
      id(value, teller) {
        const [state, ...messages] = value as PortableConfiguration
        return configurations.of(
          teller.local(state!),
          messages.map((envelope) => teller.envelope(envelope)),
        )
      },
    },
    ...memories.map((memory) =>
      interned(
        memory.values.values,
        (value: object) => memory.id(value),
        () => `the memory of '${memory.name}'`,
      ),
    ),
    ...(histories === null
      ? []
      : [interned(histories.values.values, (value: ClientHistories) => histories.id(value))]),
    interned(local.timers.values, (value: string) => local.timers.intern(value)),
  ]
}

/** @throws UsageError for a `Buffer`, which would arrive as a `Uint8Array` and behave differently. */
function requirePortable<Value>(value: Value, where: (value: Value) => string): Value {
  const found = findUnsupported(value, (part, kind) =>
    kind === 'binary' && isBuffer(part as object) ? 'a Buffer' : null,
  )
  if (found === null) return value
  throw new UsageError(
    `Expected data that can move between threads and into checkpoints in ${where(value)}, got a Buffer at ${found.path}; use a Uint8Array, or one thread (--jobs 1) without a checkpoint.`,
  )
}

/** The first kinds. */
const locals = 0
const envelopes = 1
const configurationsKind = 2
const others = 3

/** By slot of a vector, the kind of what its number stands for; -1 for what is a number itself. */
function kindsOfSlots({ local, memoriesAt, memories, historyAt, length }: TransitionSystem): Int32Array {
  const kinds = new Int32Array(length).fill(-1)
  kinds.fill(configurationsKind, 0, local.ids.length)
  for (const index of memories.keys()) kinds[memoriesAt + index] = others + index
  if (historyAt >= 0) kinds[historyAt] = others + memories.length
  return kinds
}

/** Tells another search what numbers stand for: each one once. */
export class Glossary {
  private readonly configurations: Configurations
  private readonly kinds: readonly Kind[]
  private readonly slots: Int32Array
  /** By kind and number, 1 if it was told. */
  private readonly told: readonly GrowingInts[]

  constructor(system: TransitionSystem) {
    this.configurations = system.configurations
    this.kinds = kindsOf(system)
    this.slots = kindsOfSlots(system)
    this.told = this.kinds.map(() => new GrowingInts())
  }

  /** What has not been told yet of the numbers in states, as frontiers have them, and of all timers. */
  explain(frontiers: readonly Int32Array[]): Definitions {
    const { configurations, kinds, slots, told } = this
    for (const [kind, { size }] of kinds.entries()) told[kind]!.grow(size)
    const news = kinds.map((): number[] => [])
    for (const records of frontiers)
      for (const [slot, kind] of slots.entries())
        if (kind >= 0)
          mention(records, frontierHeader + slot, frontierHeader + slots.length, told[kind]!, news[kind]!)
    const made = news[configurationsKind]!
    const states = new Int32Array(made.map((number) => configurations.localOf(number)))
    mention(states, 0, 1, told[locals]!, news[locals]!)
    for (const number of made)
      mention(configurations.messagesOf(number), 0, 1, told[envelopes]!, news[envelopes]!)
    const timers = Int32Array.from({ length: kinds.at(-1)!.size }, (_, timer) => timer)
    mention(timers, 0, 1, told.at(-1)!, news.at(-1)!)
    return news.map((numbers, kind) => ({
      numbers,
      values: numbers.map((number) => kinds[kind]!.value(number)),
    }))
  }
}

/** Of numbers that stand at a distance from each other, adds those to `news` that were not told. */
function mention(
  numbers: Int32Array,
  first: number,
  distance: number,
  { items: told }: GrowingInts,
  news: number[],
): void {
  for (let at = first; at < numbers.length; at += distance) {
    const number = numbers[at]!
    if (told[number] === 1) continue
    told[number] = 1
    news.push(number)
  }
}

/** Reads vectors whose numbers are those of another search. */
export class Listener {
  private readonly kinds: readonly Kind[]
  private readonly slots: Int32Array
  /** By kind and the other's number, the number here. */
  private readonly here: Int32Array[]

  constructor(system: TransitionSystem) {
    this.kinds = kindsOf(system)
    this.slots = kindsOfSlots(system)
    this.here = this.kinds.map(() => new Int32Array(1024))
  }

  learn(definitions: Definitions): void {
    for (const [kind, { numbers, values }] of definitions.entries())
      for (const [index, number] of numbers.entries()) {
        const here = this.here[kind]!
        if (number >= here.length) {
          this.here[kind] = new Int32Array(2 * number)
          this.here[kind].set(here)
        }
        this.here[kind]![number] = this.kinds[kind]!.id(values[index], this)
      }
  }

  /** The number here of a node's state. */
  local(number: number): number {
    return this.here[locals]![number]!
  }

  /** The number here of a message. */
  envelope(number: number): number {
    return this.here[envelopes]![number]!
  }

  /** The number here of a timer. */
  timer(number: number): number {
    return this.here.at(-1)![number]!
  }

  /** Puts states, as a frontier has them, into the numbers of this search, and leaves them to a frontier. */
  read(records: Int32Array, into: Frontier): void {
    const distance = frontierHeader + this.slots.length
    for (const [slot, kind] of this.slots.entries())
      if (kind >= 0) translate(records, frontierHeader + slot, distance, this.here[kind]!)
    into.adopt(records)
  }
}

function translate(numbers: Int32Array, first: number, distance: number, here: Int32Array): void {
  for (let at = first; at < numbers.length; at += distance) numbers[at] = here[numbers[at]!]!
}
