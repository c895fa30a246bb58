/**
 * Finds code that compares shared objects by identity. A run passes messages by reference, so
 * `message.job === state.job` or `state.mode === IDLE` can be true there, while a search gives
 * every handler copies. A sample of the steps and of the properties' evaluations is therefore
 * repeated with equal shared objects merged into one.
 */
import { cloneGraph } from '../../../simulator/data/clone.ts'
import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import { equal, identical } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import { type CallLog, identityRenaming } from './calls.ts'
import { isSameOutcome } from './repetition.ts'

/** Each handler's first 32 steps are repeated, and then one in 32. */
const sampleInterval = 32

/** How many evaluations of a property are repeated. */
const callsMax = 256

/**
 * `local` holds the interned node states (`locals`), messages (`envelopes`) and transitions;
 * `callLogs` the recorded property evaluations.
 * @throws UsageError if a handler or a property behaves differently on merged objects.
 */
export function checkIdentity({ system: { local }, callLogs }: CheckedModel): void {
  if (![...local.locals.layouts.all, ...local.envelopes.layouts.all].some(({ shared }) => shared))
    return
  // Objects that outlive a step without belonging to a state, such as options and constants.
  const external = new ExternalObjects(local.runner.sharing.external)
  const subject =
    findIdentityDependentHandler(local, external) ??
    callLogs
      .filter((log) => !ignoresIdentity(log, local, external))
      .map(({ name }) => `'${name}'`)[0]
  if (subject === undefined) return
  throw new UsageError(
    `Expected handlers and properties to compare objects by value when they are verified, but ${subject} depends on the identity of an object that is part of a message, of the options or of a constant, as with ===, includes or a Set. A run passes it by reference, and verify copies it. Compare an id or the fields instead.`,
  )
}

function findIdentityDependentHandler(
  local: LocalStates,
  external: ExternalObjects,
): string | undefined {
  const counts = new Map<string, number>()
  for (let transition = 0; transition < local.transitions.size; transition++) {
    const before = findMostShared(
      local.locals.layouts.get(local.sources.items[transition]!),
      listShared,
    )
    const input = local.inputs.items[transition]!
    const stimulus = local.repeatChoices(
      transition,
      findMostShared(local.listInputVariants(input, 'layouts'), listReceived),
    )
    const stateObjects = listShared(before)
    const messageObjects = listReceived(stimulus)
    const message = stimulus.type === 'deliver' ? stimulus.envelope.message : undefined
    // Skip a constant message without nested objects: it is common, and handlers dispatch on its
    // type.
    const isGenerator = before.generator !== undefined
    if (
      !isGenerator &&
      stateObjects.length === 0 &&
      messageObjects.every((object) => object === message)
    )
      continue
    const handler = `${before.node} ${message?.type ?? input} ${stateObjects.length > 0}`
    const count = increment(counts, handler) - 1
    if (count >= sampleInterval && count % sampleInterval !== 0) continue
    const merged = new Map([
      // A generator (coroutine) node matches the objects of its inputs itself, as it replays them.
      ...(isGenerator ? external.all.map((object) => [object, object] as const) : []),
      ...external.match(stateObjects),
      ...external.match(messageObjects, stateObjects),
    ])
    for (const equalObject of merged.values())
      if (!merged.has(equalObject)) merged.set(equalObject, equalObject)
    if (
      merged.size === 0 ||
      isSameOutcome(local, transition, local.runner.run(before, stimulus, merged))
    )
      continue
    return `what ${local.ids[before.node]} does on ${local.describeInput(input)}`
  }
  return undefined
}

function ignoresIdentity(log: CallLog, local: LocalStates, external: ExternalObjects): boolean {
  const mostShared: LocalState[] = []
  let count = 0
  for (const { locals, repeat } of log.calls()) {
    if (count++ === callsMax) break
    for (const id of locals)
      mostShared[id] ??= findMostShared(local.locals.layouts.get(id), listShared)
    const states = locals.map((id) => mostShared[id]!)
    const matches = states.flatMap((state) => external.match(listShared(state)))
    if (matches.length === 0) continue
    const merged = cloneGraph(states, new Map(matches)).copy
    if (!equal(repeat(merged, identityRenaming), repeat(states, identityRenaming))) return false
  }
  return true
}

/** An object, and one that differs from it at most in identity. */
type Match = [object, object]

/** Finds the external object, if any, that each shared object may be a copy of. */
class ExternalObjects {
  readonly all: readonly object[]
  /** The search results so far; `null` for an object without a match. */
  private readonly matches = new Map<object, object | null>()

  constructor(objects: ReadonlySet<object>) {
    this.all = [...objects]
    for (const object of objects) this.matches.set(object, object)
  }

  /** Matches each object with itself if it is external or among `others`, or else with a copy. */
  match(objects: readonly object[], others: readonly object[] = []): Match[] {
    const found: Match[] = []
    for (const object of objects) {
      const match = others.includes(object)
        ? object
        : (this.find(object) ?? others.find((other) => identical(object, other)))
      if (match !== undefined) found.push([object, match])
    }
    return found
  }

  private find(object: object): object | null {
    return getOrCreate(
      this.matches,
      object,
      () => this.all.find((other) => identical(object, other)) ?? null,
    )
  }
}

/**
 * Of a value's layouts (variants that differ only in key order or aliasing), returns the one with
 * the most shared objects.
 */
function findMostShared<Layout>(
  layouts: readonly Layout[],
  list: (layout: Layout) => readonly object[],
): Layout {
  return layouts.reduce((most, layout) => (list(layout).length > list(most).length ? layout : most))
}

function listShared({ shared = [] }: Pick<LocalState, 'shared'>): readonly object[] {
  return shared
}

/** The shared objects in the message, if the node's input (`stimulus`) is one. */
function listReceived(stimulus: Stimulus): readonly object[] {
  return stimulus.type === 'deliver' ? listShared(stimulus.envelope) : []
}
