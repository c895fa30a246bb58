/**
 * Finds code that compares shared objects by identity. A run passes messages by reference, so
 * `message.job === state.job` or `state.mode === IDLE` can be true there, while a search gives
 * every handler copies. A sample of the steps and of the properties' evaluations is therefore
 * repeated with equal shared objects merged into one.
 */
import { cloneGraph } from '../../data/clone.ts'
import { equal, identical } from '../../data/equal.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { StepOutcome } from '../states/nodes/node-runner.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import type { CallLog } from './calls.ts'

/** Each handler's first 32 steps are repeated, and then one in 32. */
const sampleInterval = 32

/** How many evaluations of a property are repeated. */
const callsMax = 256

/**
 * `local` holds the interned node states (`locals`), messages (`envelopes`) and transitions;
 * `callLogs` the recorded property evaluations.
 * @param isSameOutcome Whether an outcome equals that of a transition.
 * @throws UsageError if a handler or a property behaves differently on merged objects.
 */
export function checkIdentity(
  { system: { local }, callLogs }: CheckedModel,
  isSameOutcome: (transition: number, outcome: StepOutcome) => boolean,
): void {
  if (![...local.locals.layouts.all, ...local.envelopes.layouts.all].some(({ shared }) => shared))
    return
  // Objects that outlive a step without belonging to a state, such as options and constants.
  const external = [...local.runner.sharing.external]
  const subject =
    findIdentityDependentHandler(local, external, isSameOutcome) ??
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
  external: readonly object[],
  isSameOutcome: (transition: number, outcome: StepOutcome) => boolean,
): string | undefined {
  const counts = new Map<string, number>()
  for (let transition = 0; transition < local.transitions.size; transition++) {
    const before = findMostShared(
      local.locals.layouts.get(local.sources.items[transition]!),
      listShared,
    )
    const input = local.inputs.items[transition]!
    const stimulus = findMostShared(local.listInputVariants(input, 'layouts'), listReceived)
    const [stateObjects, messageObjects] = [listShared(before), listReceived(stimulus)]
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
    const count = counts.get(handler) ?? 0
    counts.set(handler, count + 1)
    if (count >= sampleInterval && count % sampleInterval !== 0) continue
    const merged = new Map([
      // A generator (coroutine) node matches the objects of its inputs itself, as it replays them.
      ...(isGenerator ? external.map((object) => [object, object] as const) : []),
      ...matchEqualObjects(stateObjects, external),
      ...matchEqualObjects(messageObjects, [...external, ...stateObjects]),
    ])
    for (const equalObject of merged.values())
      if (!merged.has(equalObject)) merged.set(equalObject, equalObject)
    if (merged.size === 0 || isSameOutcome(transition, local.runner.run(before, stimulus, merged)))
      continue
    return `what ${local.ids[before.node]} does on ${local.describeInput(input)}`
  }
  return undefined
}

function ignoresIdentity(log: CallLog, local: LocalStates, external: readonly object[]): boolean {
  const identityRenaming = <Value>(value: Value) => value
  let count = 0
  for (const { locals, repeat } of log.calls()) {
    if (count++ === callsMax) break
    const states = locals.map((id) => findMostShared(local.locals.layouts.get(id), listShared))
    const matches = matchEqualObjects(states.flatMap(listShared), external)
    if (matches.length === 0) continue
    const merged = cloneGraph(states, new Map(matches)).copy
    if (!equal(repeat(merged, identityRenaming), repeat(states, identityRenaming))) return false
  }
  return true
}

/** Pairs objects with candidates that differ from them in identity alone. */
function matchEqualObjects(
  objects: readonly object[],
  candidates: readonly object[],
): [object, object][] {
  return objects.flatMap((object): [object, object][] => {
    const equalObject = candidates.includes(object)
      ? object
      : candidates.find((other) => identical(object, other))
    return equalObject === undefined ? [] : [[object, equalObject]]
  })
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
