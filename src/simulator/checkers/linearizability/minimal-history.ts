import type { Operation } from '../history.ts'
import { decide } from './decision.ts'
import type { Model } from './model.ts'
import type { Limits } from './search.ts'
import { splitIntoTimelines } from './timeline.ts'
import { ValueInterner } from './value-interner.ts'

/** A sub-history that is not linearizable on its own. */
interface MinimalHistory<Input, Output> {
  /** Ordered by invocation. */
  readonly operations: readonly Operation<Input, Output>[]
  /** False if the budget ran out before every operation was shown to be necessary. */
  readonly isMinimal: boolean
}

/** The step limit for checking one candidate. */
const STEPS_PER_ATTEMPT = 20_000
/** The step limit for the whole minimization. */
const TOTAL_STEPS_MAX = 2_000_000

/**
 * Weakens an operation as if its response had been lost: reads and failed operations disappear, and
 * updates become indeterminate. This can only make a history easier to linearize, whereas removing
 * a write would invalidate every read of its value.
 */
export function weaken<Input, Output>(
  operation: Operation<Input, Output>,
  model: Pick<Model<never, Input, Output>, 'isRead'>,
): Operation<Input, Output> | undefined {
  const { output: _output, returnedAt: _returnedAt, ...rest } = operation
  if (operation.outcome === 'failed' || model.isRead?.(operation.input, undefined)) return undefined
  return { ...rest, outcome: 'indeterminate', returned: null }
}

/**
 * Minimizes a non-linearizable history of one object. In the result, weakening any one completed
 * operation makes the history linearizable. It also includes the indeterminate operations that
 * those linearizations use.
 *
 * This is delta debugging (Zeller & Hildebrandt 2002) with `weaken` instead of removal. Weakening
 * never introduces a violation, so one final pass over single operations suffices.
 * @param stuck the first operation that cannot be linearized
 * @param suspects operations that probably cause the violation; they are tried first
 */
export function minimize<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  suspects: readonly Operation<Input, Output>[] | undefined,
  model: Model<State, Input, Output>,
  limits: Limits,
): MinimalHistory<Input, Output> {
  const localLimits: Limits = { steps: Math.min(limits.steps, TOTAL_STEPS_MAX), stop: limits.stop }
  const check = (unweakened: ReadonlySet<Operation<Input, Output>>) =>
    checkSubset(operations, unweakened, model, localLimits)
  const fails = (unweakened: readonly Operation<Input, Output>[]) =>
    check(new Set(unweakened)).verdict === 'not-linearizable'

  const suspected = operations.filter((operation) => suspects?.includes(operation))
  const initialFailingSet =
    suspected.length > 0 && fails(suspected) ? suspected : growFailingSet(operations, stuck, check)
  let unweakened = sortReadsFirst(
    initialFailingSet ?? operations.filter(({ outcome }) => outcome !== 'indeterminate'),
    model,
  )
  for (let size = unweakened.length >>> 1; size > 0; size = size === 1 ? 0 : (size + 1) >>> 1) {
    for (let from = 0; from < unweakened.length;) {
      const candidate = [...unweakened.slice(0, from), ...unweakened.slice(from + size)]
      if (fails(candidate)) unweakened = candidate
      else from += size
    }
  }

  let isMinimal = true
  const needed = new Set<Operation<Input, Output>>(unweakened)
  for (const weakened of unweakened) {
    const result = check(new Set(unweakened.filter((operation) => operation !== weakened)))
    if (result.verdict === 'linearizable') for (const used of result.used) needed.add(used)
    else isMinimal = false
  }
  const unweakenedSet = new Set(unweakened)
  return {
    operations: operations
      .filter((operation) => needed.has(operation))
      .map((operation) => (unweakenedSet.has(operation) ? operation : weaken(operation, model)!)),
    isMinimal,
  }
}

/**
 * Grows a set of operations that fails when all others are weakened. It starts from `stuck` and
 * adds the operations that the current linearization places after their real return or, if there
 * are none, those that returned last. Returns undefined if a check runs out of budget.
 */
function growFailingSet<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  check: (unweakened: ReadonlySet<Operation<Input, Output>>) => CheckResult<Input, Output>,
): Operation<Input, Output>[] | undefined {
  const latestReturnFirst = operations
    .filter(({ returned }) => returned !== null)
    .sort((a, b) => b.returned! - a.returned!)
  const unweakened = new Set([stuck])
  let next = 0
  let batchSize = 4
  for (;;) {
    const result = check(unweakened)
    if (result.verdict === 'not-linearizable') break
    if (result.verdict === 'unknown') return undefined
    const late = findOutOfOrder(result.used)
    const before = unweakened.size
    for (const operation of late) unweakened.add(operation)
    if (unweakened.size > before) continue
    if (next >= latestReturnFirst.length) return undefined
    for (const operation of latestReturnFirst.slice(next, next + batchSize))
      unweakened.add(operation)
    next += batchSize
    batchSize *= 2
  }
  return operations.filter((operation) => unweakened.has(operation))
}

/**
 * Orders reads first, so that they are weakened first. Weakened updates make the search slower, and
 * a write explains a violation better than a read of it.
 */
function sortReadsFirst<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): Operation<Input, Output>[] {
  const isRead = ({ input, output, outcome }: Operation<Input, Output>) =>
    outcome === 'failed' || model.isRead?.(input, output) === true
  return [...operations.filter(isRead), ...operations.filter((operation) => !isRead(operation))]
}

/** Returns the operations that a linearization places in violation of real-time order. */
function findOutOfOrder<Input, Output>(
  used: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] {
  let latestInvocation = -1
  return used.filter(({ invoked, returned }) => {
    latestInvocation = Math.max(latestInvocation, invoked)
    return returned !== null && returned < latestInvocation
  })
}

/** `used` lists the operations in the linearization that was found, in order. */
type CheckResult<Input, Output> =
  | { readonly verdict: 'linearizable'; readonly used: readonly Operation<Input, Output>[] }
  | { readonly verdict: 'not-linearizable' }
  | { readonly verdict: 'unknown' }

/** Checks the history in which all operations except `unweakened` are weakened. */
function checkSubset<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  unweakened: ReadonlySet<Operation<Input, Output>>,
  model: Model<State, Input, Output>,
  limits: Limits,
): CheckResult<Input, Output> {
  if (limits.steps < 0 || limits.stop?.()) return { verdict: 'unknown' }
  const originalByVariant = new Map<Operation<Input, Output>, Operation<Input, Output>>()
  for (const operation of operations) {
    const isUnchanged = unweakened.has(operation) || operation.outcome === 'indeterminate'
    const variant = isUnchanged ? operation : weaken(operation, model)
    if (variant !== undefined) originalByVariant.set(variant, operation)
  }
  const history = dropUnobservableWrites([...originalByVariant.keys()], model)
  const used: Operation<Input, Output>[] = []
  for (const timeline of splitIntoTimelines(history, model)) {
    const stepsMax = Math.min(limits.steps, STEPS_PER_ATTEMPT)
    const localLimits: Limits = { steps: stepsMax, stop: limits.stop }
    const decision = decide(timeline, model, localLimits)
    limits.steps -= stepsMax - Math.max(0, localLimits.steps)
    if (decision.verdict !== 'linearizable') return { verdict: decision.verdict }
    for (const index of decision.order())
      used.push(originalByVariant.get(timeline.operations[index]!)!)
  }
  return { verdict: 'linearizable', used }
}

/**
 * Drops indeterminate writes that no operation could observe (see `Access`). Indeterminate writes
 * of one value differ only in their invocation time, so the earliest suffice: at most one for each
 * operation that tests for this value or, if there is none, one for each failed compare-and-set.
 */
function dropUnobservableWrites<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): readonly Operation<Input, Output>[] {
  if (model.access === undefined) return history
  const values = new ValueInterner()
  const written: (number | undefined)[] = []
  const readCounts: number[] = []
  let failedCasCount = 0
  for (const { input, output, outcome } of history) {
    const access =
      outcome === 'failed' ? undefined : model.access(input, outcome === 'ok' ? output : undefined)
    if (access === undefined) return history
    // `other` is the value that a failed compare-and-set found the object not to have.
    if (access.other !== undefined) failedCasCount++
    for (const value of [access.read, access.other]) {
      if (value !== undefined)
        readCounts[values.intern(value)] = (readCounts[values.intern(value)] ?? 0) + 1
    }
    written.push(access.write === undefined ? undefined : values.intern(access.write))
  }
  let unreadWritesLeft = failedCasCount
  return history.filter(({ input, outcome }, i) => {
    const value = written[i]
    if (outcome !== 'indeterminate' || value === undefined) return outcome !== 'indeterminate'
    if (model.access!(input, undefined)?.read !== undefined)
      return readCounts[value] !== undefined || failedCasCount > 0
    if (readCounts[value] === undefined) return unreadWritesLeft-- > 0
    return readCounts[value]!-- + failedCasCount > 0
  })
}
