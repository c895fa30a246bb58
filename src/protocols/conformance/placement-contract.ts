// What the placement suite takes, and the errors for a function that breaks this contract.

import * as is from '../../simulator/options/checks.ts'
import { formatValue } from '../../simulator/options/messages.ts'
import {
  NondeterminismError,
  withDeterminismGuard,
} from '../../simulator/simulation/determinism-guard.ts'
import { numberedIds } from '../problems/node-lists.ts'

/**
 * A pure function from the members, in the order in which they joined, to a lookup. The lookup
 * returns the members that hold a key, the primary first: `replicas` of them, or all if fewer.
 */
export type PlacementFunction = (
  members: readonly string[],
) => (key: string, replicas: number) => readonly string[]

/**
 * A placement that is changed in place, as most hash rings are. The results of `join` and `leave`
 * are ignored, but may not be promises.
 */
export interface MutablePlacement {
  /** Returns the members that hold a key, the primary first: `replicas` of them, or all if fewer. */
  place(key: string, replicas: number): readonly string[]
  /** Adds a member that is absent. It may have left before. */
  join(member: string): unknown
  /** Removes a member that is present, and is not the only one. */
  leave(member: string): unknown
}

export type PlacementBuilder = (
  members: readonly string[],
) => ReturnType<PlacementFunction> | MutablePlacement

/** The suite has found a violation of the contract. The message continues "the placement". */
export class ContractError extends Error {}

/** The form of a placement. If none could be built, it is taken to be a plain function. */
interface Form {
  readonly isMutable: boolean
  /** Describes why none could be built. */
  readonly failure?: string
}

/** A placement may refuse either size, which the runs then report. */
const probedSizes = [10, 1]
const methods = ['place', 'join', 'leave'] as const

/**
 * Builds a placement, because the list of properties depends on its form.
 * @throws UsageError if it is an object that lacks a method.
 */
export function probeForm(placement: PlacementBuilder): Form {
  let failure = ''
  for (const size of probedSizes) {
    let built: unknown
    try {
      built = withDeterminismGuard(() => placement(numberedIds('node-', size)))
    } catch (error) {
      failure ||= describeError(error)
      continue
    }
    const isMutable = typeof built === 'object' && built !== null
    const missing = isMutable ? listMissingMethods(built) : []
    is.ensure(
      missing.length === 0,
      `Expected the function of placementSuite() to return (key, replicas) => members or { place, join, leave }, got ${formatValue(built)}, without ${missing.join(', ')}.`,
    )
    return { isMutable }
  }
  return { isMutable: false, failure }
}

function listMissingMethods(built: unknown): string[] {
  return methods.filter((name) => !is.isObject(built) || typeof built[name] !== 'function')
}

export function requireMutable(built: unknown): MutablePlacement {
  if (listMissingMethods(built).length === 0) return built as MutablePlacement
  throw new ContractError(
    `returned ${formatValue(built)} instead of { place, join, leave }, as it did for other members.`,
  )
}

export function requireLookup(built: unknown, { failure }: Form): ReturnType<PlacementFunction> {
  if (typeof built === 'function') return built as ReturnType<PlacementFunction>
  throw new ContractError(
    failure !== undefined && is.isObject(built)
      ? `must already work when placementSuite() is called, which looks for join and leave. At that time it ${failure}`
      : `returned ${formatValue(built)}. It must return a lookup for any members, or else { place, join, leave } for any.`,
  )
}

/** Describes an error during a call of the placement. The result continues "the placement". */
export function describeError(error: unknown): string {
  if (error instanceof ContractError) return error.message
  // Its own message advises `ctx`, which a placement does not have.
  if (error instanceof NondeterminismError)
    return `called ${error.globalName}, but it must be a function of its members, so that all nodes agree on it. Compute its points from the members' names, for example by hashing them.`
  return `threw ${String(error)}`
}
