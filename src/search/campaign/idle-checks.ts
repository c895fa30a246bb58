// The diagnostics for the properties and faults that had no effect in any run of a campaign.

import type { Extent } from '../../simulator/kernel/diagnostic-codes.ts'
import {
  createNotExercised,
  type Diagnostic,
  withCase,
} from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { describeIdleNodes, hasOnlyOwnNodes } from '../../simulator/node/own-handlers.ts'
import {
  describeIdleProperties,
  type IdleCause,
} from '../../simulator/simulation/properties/idle-properties.ts'
import {
  describeIdleCallback,
  formatCallbackKey,
  getCallbackKind,
} from '../../simulator/simulation/recording/callback-uses.ts'
import { narrowsSwarm } from '../../simulator/simulation/scenario/parameters.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { hasEffectiveFault } from '../systematic/call-coverage.ts'
import type { Batch } from './batch.ts'
import { evaluateBatch, hasInjectedFault, listIdleCallbacks } from './batch-verdict.ts'
import { describeIdleStates } from './idle-states.ts'

/**
 * Fewer seeds than this are too few to expect each property to be exercised, unless the scenario
 * declares its number. So many exercise a property that one seed in five does, with 99% certainty.
 */
const sufficientSeeds = 20

/** What the runs of a campaign were meant to cover. */
export interface CoverageScope {
  /** @defaultValue `whole`, which becomes `part` for few seeds or a fixed parameter of a swarm */
  readonly extent?: Extent | undefined
  /** Whether the test checks its runs by other means too, such as an `assert` function. */
  readonly hasOtherCheck?: boolean
  /** Whether the runs are a test even if no fault occurs. */
  readonly mayLackFaults?: boolean
}

export function hasFewSeeds(scenario: Scenario, seedCount: number): boolean {
  return seedCount < (scenario.seeds ?? sufficientSeeds)
}

export function findExtent(scenario: Scenario, batch: Batch, { extent }: CoverageScope): Extent {
  if (extent !== undefined && extent !== 'whole') return extent
  return hasFewSeeds(scenario, batch.seeds) || narrowsSwarm(scenario) ? 'part' : 'whole'
}

export function describeIdleChecks(
  scenario: Scenario,
  batch: Batch,
  scope: CoverageScope,
): Diagnostic[] {
  const { notExercised } = evaluateBatch(scenario, batch)
  const idle = new Map<string, IdleCause>()
  for (const { name, type } of scenario.holds)
    if (batch.callbackUses?.[formatCallbackKey('view', name)] === 0) idle.set(name, 'empty-view')
    else if (notExercised.includes(name)) {
      const lacksOperations = type === 'history' && batch.seedsWithoutOperations === batch.seeds
      idle.set(name, lacksOperations ? 'no-operation' : 'unexercised')
    }
  const unevaluated = scenario.violates
    .map(({ name }) => name)
    .filter((name) => notExercised.includes(name))
  const hasOtherCheck = scope.hasOtherCheck === true || batch.shown.length > 0
  const where = pluralize(batch.seeds, 'seed')
  const claimsCheck = scenario.holds.length > 0 || scope.hasOtherCheck
  return [
    ...describeIdleProperties(scenario.holds, { idle, hasOtherCheck, where }),
    ...describeIdleStates(scenario, batch, hasOtherCheck),
    ...(claimsCheck && areNodesIdle(scenario, batch) ? [describeIdleNodes(where, idleCauses)] : []),
    ...describeNotExercised(batch, unevaluated),
  ]
}

const idleCauses =
  'The clients may have no operations, or until may be too short: times are in microseconds, so write ms(5000) or seconds(5) for 5 s.'

/** Generators have no handlers, so a delivered message shows that they are at work. */
function areNodesIdle(scenario: Scenario, batch: Batch): boolean {
  const uses = Object.values(batch.handlerUses ?? {})
  return (
    uses.length > 0 &&
    !uses.includes(1) &&
    batch.seedsWithoutDeliveries === batch.seeds &&
    batch.shown.length === 0 &&
    hasOnlyOwnNodes(scenario)
  )
}

/** One seed may well draw no operation, and an expected violation shows that the runs suffice. */
export function describeEmptyWorkload(batch: Batch): Diagnostic[] {
  const { seeds, seedsWithEmptyWorkload, shown } = batch
  if (seeds < 2 || seedsWithEmptyWorkload !== seeds || shown.length > 0) return []
  const message = `operations gave an empty list in all ${seeds} seeds, so no client had work. Correct its function or arbitrary, or give check the option plan: plans(scenario, { operations }).`
  return [{ code: 'not-exercised', case: 'idle-input', subject: 'operations', message }]
}

/** A state that is never exposed is only a warning if all that is checked has seen another. */
export function describeUnexposedStates({ holds }: Scenario, batch: Batch): Diagnostic[] {
  const uses = batch.callbackUses ?? {}
  const keys = Object.keys(uses).filter((key) => getCallbackKind(key) === 'state')
  const watched = holds.map(({ kinds }) => kinds.map((kind) => formatCallbackKey('state', kind)))
  const unexposed = [keys, ...watched].filter((group) => !group.some((key) => uses[key])).flat()
  return listIdleCallbacks(batch, ['state']).map((key) => {
    const warning = describeIdleCallback(key)
    const message = `${warning.message}, so only its initial value could be checked. Call expose() in the program, or remove its option state.`
    return unexposed.includes(key) ? withCase(warning, 'idle-input', message) : warning
  })
}

/** An idle kind of fault or condition is only a warning if another fault was injected. */
export function describeIdleFaults(
  scenario: Scenario,
  batch: Batch,
  scope: CoverageScope,
): Diagnostic[] {
  const names = evaluateBatch(scenario, batch).notExercised.filter(
    (name) => !Object.hasOwn(batch.properties, name),
  )
  const callbacks = listIdleCallbacks(batch, ['trigger', 'condition'])
  const warnings = [
    ...describeNotExercised(batch, [...new Set([...names, ...callbacks])]),
    ...describeIdleGenerators(scenario, batch),
  ]
  // An expected violation shows that the runs suffice.
  const needsFault = !scope.mayLackFaults && batch.shown.length === 0
  if (!needsFault || hasInjectedFault(batch) || hasEffectiveFault(batch.callCoverage))
    return warnings
  const cause = `None of ${pluralize(batch.seeds, 'seed')} injected any fault: a condition may never be true, or the runs may end before a fault is due.`
  return warnings.map((warning) => withCase(warning, 'no-fault', `${warning.message}. ${cause}`))
}

/** @param names Properties, callbacks and kinds of fault, as `evaluateBatch` names them. */
export function describeNotExercised(
  { properties, callbackUses = {} }: Batch,
  names: readonly string[],
): Diagnostic[] {
  return names.map((name) => {
    if (Object.hasOwn(callbackUses, name)) return describeIdleCallback(name)
    if (name === 'serviceFaults()')
      return createNotExercised(name, 'serviceFaults() or races(), which found no call to fail')
    return createNotExercised(name, Object.hasOwn(properties, name) ? `'${name}'` : name)
  })
}

/** A generator that declares no kinds of fault has no counter that could stay at zero. */
function describeIdleGenerators({ faults }: Scenario, batch: Batch): Diagnostic[] {
  return faults.some((source) => 'generate' in source) && Object.keys(batch.faults).length === 0
    ? [createNotExercised('faults', 'faults (no seed injected any)')]
    : []
}
