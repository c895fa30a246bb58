import { types } from 'node:util'
import { isThenable } from '../../../simulator/node/step.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { FaultLog } from '../../../simulator/simulation/faults/fault-log.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { isAssertionError } from '../../shared/swallowed-errors.ts'
import { getRunChecks } from '../checks/run-checks.ts'
import { getFailedAssertions } from '../run/failed-assertions.ts'
import { type RunState, terminationName } from '../run/run-state.ts'
import {
  checkSelectors,
  type FaultSelector,
  formatSelector,
  selectsFault,
} from './fault-selectors.ts'

interface KnownFailure {
  readonly name: string
  readonly check: (() => unknown) | RegExp
  readonly faults: readonly FaultSelector[] | undefined
}

/** Implements `sim.knownFailure`. */
export function runKnownFailure(state: RunState, log: FaultLog, known: KnownFailure): void {
  const { name, check, faults } = known
  is.name()(name, 'the first argument of sim.knownFailure')
  if (faults !== undefined) checkSelectors(faults)
  const { knownFailures } = getRunChecks(state)
  if (!knownFailures.has(name)) knownFailures.set(name, false)
  if (types.isRegExp(check)) {
    is.ensure(
      faults !== undefined,
      'sim.knownFailure got a pattern without faults. List them, or use the option fails to accept it in every run.',
    )
    log.violationFilters.push(
      (violation) => matchesViolation(check, violation) && accept(log, known, violation.property),
    )
    return
  }
  is.callback()(check, 'the second argument of sim.knownFailure')
  try {
    is.ensure(
      !isThenable(check()),
      'The function given to sim.knownFailure returned a promise. Await its values first.',
    )
  } catch (error) {
    const isAssertion = getFailedAssertions(state).has(error as Error) || isAssertionError(error)
    if (!isAssertion || !accept(log, known)) throw error
    getFailedAssertions(state).delete(error as Error)
    knownFailures.set(name, true)
  }
}

/** Returns false if the failure is known only for faults that the run has not had. */
function accept(
  log: FaultLog,
  { name, faults: selectors }: KnownFailure,
  property?: string,
): boolean {
  if (selectors === undefined) return true
  const entries = log.entries.filter((entry) => selectors.some((each) => selectsFault(each, entry)))
  if (entries.length === 0) return false
  const used = selectors
    .filter((each) => entries.some((entry) => selectsFault(each, entry)))
    .map(formatSelector)
  log.accepted.set(`${name} ${used}`, {
    name,
    selectors: used,
    declaredSelectors: selectors.map(formatSelector),
    faults: entries.map(({ fault }) => fault),
    ...(property !== undefined && { property }),
  })
  return true
}

/** Whether a pattern of `sim.knownFailure`, or the option `fails`, describes a violation. */
export function matchesViolation(pattern: RegExp, { property, message }: Violation): boolean {
  // A hang's further lines name files and nodes. Every uncaught error has the name no-crash.
  const text = property === terminationName ? message.split('\n')[0]! : message
  return text.search(pattern) >= 0 || (property !== noCrash.name && property.search(pattern) >= 0)
}
