// What `SharedValues` records of each instance that is not copied, and of each object in it.

import { classify, isObject } from '../../../../simulator/data/kind.ts'
import { type Entries, listChangedKeys } from '../../entries.ts'
import { hasBehaviour, listPrototypes } from '../../values.ts'

/**
 * What is known about the purpose of a change.
 * - `sent`: the service has since tried to pass the object to this fake.
 * - `edit`: it has changed a row.
 * - `unclear`: it may have used a handle, as in `message.ack()`, or stored the row in another fake.
 * - `bookkeeping`: see `isBookkeeping`.
 */
export type Intent = 'sent' | 'edit' | 'unclear' | 'bookkeeping'

export interface Instance {
  readonly value: object
  /** The method through which it first passed. */
  readonly method: string
  /** Whether the service has the instance itself. If not, its methods may be the fake's API. */
  isExposed: boolean
  /** Whether nested objects are compared too. */
  isDeep: boolean
  /** Whether the service had it first. */
  isFromService: boolean
  /** Whether the service may hold objects that are nested in it, such as a getter's result. */
  isOpen: boolean
  /** Whether a call has returned it, and it is not known to be a handle. It then counts as a row. */
  wasLoaded: boolean
  /** Whether one of its async methods has run. */
  hasRunMethod: boolean
  /** Whether any call has returned it. */
  wasResult: boolean
  wasArgument: boolean
  wasReturned: boolean
  /** Whether it last passed from the service to the fake. */
  wasSaved: boolean
  /** The calls that have it as an argument, and those of its own methods. */
  runningCalls: number
  runningMethods: number
}

/** An instance, or an object within it. */
export interface Part {
  readonly value: object
  owner: Instance
  entries: Entries
  privateFields: (readonly [string, unknown])[]
  /** See `ClassObserver.countUses`. */
  useCount: number | null
  /** Whether a setter, an async method or an arrow function may change its private fields. */
  readonly hasUncountedUses: boolean
  /** Whether comparisons have skipped those fields, so that the author of a change is unknown. */
  wasSkipped: boolean
  /** Whether a method without a result has run, unlike a query, which may fill a cache. */
  hasRunCommand: boolean
  /** For a stored row, the variables that its methods had captured when one last started or ended. */
  variables: unknown[] | null
  /** Its entries before its own async methods changed it, until it is next an argument. */
  beforeMethod: Entries | null
  wasReturned: boolean
  change: { readonly before: Entries; intent: Intent } | null
}

export const needsCall = ({ change }: Part): boolean =>
  change?.intent === 'sent' || change?.intent === 'edit'

export const listChildren = ({ entries }: Part): object[] =>
  [...entries.keys(), ...entries.values()].filter(isObject)

/** Whether a change has only emptied lists or cleared flags after a save, or filled a private cache. */
export function isBookkeeping(
  { value, owner, entries, hasRunCommand }: Part,
  before: Entries,
): boolean {
  const isReset = (item: unknown) => item === false || (Array.isArray(item) && item.length === 0)
  // Private fields have their positions as keys.
  const isCache = (key: unknown) =>
    !hasRunCommand &&
    classify(value) === 'opaque' &&
    typeof key === 'number' &&
    before.get(key) === undefined
  if (owner.wasSaved && isReset(value)) return true
  return listChangedKeys(before, entries).every(
    (key) => isCache(key) || (owner.wasSaved && isReset(entries.get(key))),
  )
}

export function createInstance(value: object, method: string): Instance {
  return {
    value,
    method,
    isExposed: false,
    isDeep: false,
    isFromService: false,
    isOpen: false,
    wasLoaded: false,
    hasRunMethod: false,
    wasResult: false,
    wasArgument: false,
    wasReturned: false,
    wasSaved: false,
    runningCalls: 0,
    runningMethods: 0,
  }
}

export function createPart(value: object, owner: Instance): Part {
  return {
    value,
    owner,
    entries: new Map(),
    privateFields: [],
    useCount: null,
    hasUncountedUses:
      classify(value) === 'opaque' &&
      (hasBehaviour(value) || listPrototypes(value).some(hasSetter)),
    wasSkipped: false,
    hasRunCommand: false,
    variables: null,
    beforeMethod: null,
    wasReturned: false,
    change: null,
  }
}

function hasSetter(prototype: object): boolean {
  return Object.values(Object.getOwnPropertyDescriptors(prototype)).some(({ set }) => set)
}
