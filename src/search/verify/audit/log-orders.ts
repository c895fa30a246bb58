/**
 * Key orders in the input logs of generator nodes. A log's key includes its order of keys, but the
 * search merges messages across orders, so a log stands for all in which its values (the state at
 * its start, and its messages) have other orders. Each transition must agree on all those logs.
 *
 * They are too many to try, since a log has many values. A value's order can matter to a step only
 * if the generator enumerates its keys during the replay or the step, or if it is part of the state
 * or of what the step sends. An `OrderProbe` finds these values, and only they are varied.
 */
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { stateFingerprint } from '../../../simulator/data/fingerprint.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { InputLog, LoggedInput } from '../states/generators/input-log.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Sharing } from '../states/nodes/sharing.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import { describeLayout } from './layouts.ts'
import { OrderProbe } from './order-probe.ts'

/** A state or a message in a log. */
interface LoggedValue extends Sharing {
  readonly value: object
}

/** The most combinations of orders that are tried for one transition. */
const combinationsMax = 64

export class LogOrders {
  hasSkippedCombinations = false
  private readonly local: LocalStates
  /** The known orders of each value, by `toKey` and then by layout. */
  private readonly orders = new Map<string, Map<string, LoggedValue>>()
  private readonly keys = new WeakMap<object, string>()
  /** How many layouts of states and of messages `update` has seen. */
  private readonly seen = { locals: 0, envelopes: 0 }

  constructor(local: LocalStates) {
    this.local = local
  }

  /** Takes in the layouts that were found since the last call. */
  update(): void {
    const { local, seen } = this
    if (local.generatorNodes.length === 0) return
    const { locals, envelopes } = local
    // `recordStart` extends the list.
    for (; seen.locals < locals.layouts.all.length; seen.locals++) {
      const { node, up, state, shared, generator } = locals.layouts.all[seen.locals]!
      if (generator !== undefined) recordStart(local, node, generator)
      else if (!up && local.runner.isGenerator(node)) this.add(node, { value: state, shared })
    }
    for (const { to, message, shared } of envelopes.layouts.all.slice(seen.envelopes))
      if (local.runner.isGenerator(to)) this.add(to, { value: message, shared })
    seen.envelopes = envelopes.layouts.all.length
  }

  /** Counts the other orders of a log's values. If it grows, its transitions need a new check. */
  countOtherOrders({ node, generator }: LocalState): number {
    if (generator === undefined) return 0
    return listValues(generator).reduce((sum, each) => sum + this.list(node, each).length - 1, 0)
  }

  /** Whether `agrees` is true for each order of the node's log that can matter to a step. */
  every(before: LocalState, stimulus: Stimulus, agrees: (variant: LocalState) => boolean): boolean {
    const { node, generator } = before
    const orders = listValues(generator!).map((each) => this.list(node, each))
    // The positions of the values that are known to matter.
    const varied = new Set<number>()
    for (;;) {
      const lists = orders.map((list, position) => (varied.has(position) ? list : list.slice(0, 1)))
      if (lists.reduce((count, { length }) => count * length, 1) > combinationsMax) {
        this.hasSkippedCombinations = true
        return true
      }
      const variants = combineAll(lists).map((values) => ({
        ...before,
        generator: replaceValues(generator!, values),
      }))
      // Another order of one value may make the generator read a further one.
      const unvaried = [...orders.keys()].filter((at) => orders[at]!.length > 1 && !varied.has(at))
      const read = variants.flatMap((variant) => this.listRead(variant, stimulus, unvaried))
      if (read.length === 0) return variants.slice(1).every(agrees)
      for (const position of read) varied.add(position)
    }
  }

  /** Returns those positions in the log whose values a step enumerates, keeps or sends. */
  private listRead(before: LocalState, stimulus: Stimulus, positions: readonly number[]): number[] {
    if (positions.length === 0) return []
    const values = listValues(before.generator!)
    const probes = new Map(positions.map((at) => [values[at]!.value, new OrderProbe()]))
    const unwatched = new OrderProbe()
    const watch = <Value>(value: Value) => (probes.get(value as object) ?? unwatched).watch(value)
    const isComplete = this.local.runner.runInstrumented(before, stimulus, watch)
    return positions.filter((at) => !isComplete || probes.get(values[at]!.value)!.hasFired)
  }

  /** Lists the orders of a value, starting with its own. */
  private list(node: number, logged: LoggedValue): LoggedValue[] {
    const known = this.orders.get(`${node} ${this.toKey(logged)}`)
    if (known === undefined || known.size === 1) return [logged]
    const own = describeLayout(logged.value, logged)
    return [logged, ...[...known].flatMap(([layout, other]) => (layout === own ? [] : other))]
  }

  private add(node: number, logged: LoggedValue): void {
    const known = getOrCreate(this.orders, `${node} ${this.toKey(logged)}`, () => new Map())
    getOrCreate(known, describeLayout(logged.value, logged), () => logged)
  }

  private toKey(logged: LoggedValue): string {
    const key = this.keys.get(logged.value) ?? stateFingerprint(logged.value, () => 'an input')
    this.keys.set(logged.value, key)
    return `${key} ${describeShape(logged)}`
  }
}

/**
 * Whether a message to a generator, or a state from which one restarts, was seen in two orders of
 * keys. Logs hold the order that their thread saw first, so threads would disagree on the
 * fingerprints of states.
 */
export function hasReorderedInputs({ generatorNodes, envelopes, locals }: LocalStates): boolean {
  if (generatorNodes.length === 0) return false
  const isReordered = ({ layouts }: typeof envelopes | typeof locals, id: number) =>
    layouts.getShapes(id).length < layouts.get(id).length
  return (
    envelopes.values.some(
      ({ to }, id) => generatorNodes.includes(to) && isReordered(envelopes, id),
    ) ||
    locals.values.some(({ up, calls }, id) => !up && calls !== undefined && isReordered(locals, id))
  )
}

/**
 * Gives a generator's state the log of `expected`, if the two differ only in the order of keys. The
 * order of the state at the log's start is recorded, since nothing else may still have it.
 */
export function adoptLog(local: LocalStates, next: LocalState, expected: LocalState): LocalState {
  const { generator } = expected
  if (generator === undefined || next.generator === undefined) return next
  const describe = (log: InputLog) => {
    const values = listValues(log)
    const unshared = values.map(({ value }) => ({ value }))
    return [replaceValues(log, unshared), values.map(describeShape)]
  }
  if (!equal(describe(next.generator), describe(generator))) return next
  const [start, expectedStart] = [next.generator, generator].map(({ boot }) =>
    describeLayout(boot.state),
  )
  if (start !== expectedStart)
    for (const log of [generator, next.generator]) recordStart(local, next.node, log)
  return { ...next, generator }
}

/**
 * Records the state at the start of a log as that of a node that is down. Its layouts then reach
 * other threads and checkpoints like all others.
 */
function recordStart(local: LocalStates, node: number, { boot }: InputLog): void {
  const { state, shared } = boot
  local.locals.intern({ node, up: false, state, timers: [], invoked: 0, shared })
}

function describeShape(logged: LoggedValue): string {
  return describeLayout(logged.value, logged, 'order')
}

function listValues({ boot, consumed, mailbox }: InputLog): LoggedValue[] {
  const messages = [...consumed.map(([input]) => input), ...mailbox].flatMap((input) =>
    input.type === 'deliver' ? { value: input.message, shared: input.shared } : [],
  )
  return [{ value: boot.state, shared: boot.shared }, ...messages]
}

/** The inverse of `listValues`. */
function replaceValues(log: InputLog, [start, ...messages]: readonly LoggedValue[]): InputLog {
  const replace = <Input extends LoggedInput>(input: Input): Input => {
    if (input.type !== 'deliver') return input
    const { value, shared } = messages.shift()!
    return { ...input, message: value as AnyMessage, shared }
  }
  return {
    ...log,
    boot: { ...log.boot, state: start!.value, shared: start!.shared },
    consumed: log.consumed.map(([input, now]) => [replace(input), now]),
    mailbox: log.mailbox.map(replace),
  }
}

/** Returns the Cartesian product of the lists, starting with their first items. */
export function combineAll<Item>(lists: readonly (readonly Item[])[]): Item[][] {
  return lists.reduce<Item[][]>(
    (choices, list) => choices.flatMap((choice) => list.map((item) => [...choice, item])),
    [[]],
  )
}
