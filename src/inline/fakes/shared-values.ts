// What the service changes must reach a fake only through a call. An instance that is not copied
// breaks that rule if the fake holds it. So each object in it is compared with its last entries
// whenever control passes between the service and the fakes, which shows who has changed it. A
// change by the service is pending until a call that was sent after it brings the object to the fake.

import { types } from 'node:util'
import { getOrCreate, increment } from '../../simulator/data/collections.ts'
import { classify, className, isObject } from '../../simulator/data/kind.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { RunState } from '../run/run-state.ts'
import type { ClassObserver } from './class-observer.ts'
import { type Entries, listChangedKeys, readEntries } from './entries.ts'
import { holdsAny, listHeldObjects, readPrivateFields } from './held-objects.ts'
import { hasBehaviour, isPlatformObject } from './values.ts'

export type Side = 'service' | 'fake'

/**
 * What is known about the purpose of a change.
 * - `sent`: the service has since tried to pass the object to this fake.
 * - `edit`: it has changed a row.
 * - `unclear`: it may have used a handle, as in `message.ack()`, or stored the row in another fake.
 * - `cleanup`: it has emptied a list after saving, as with the events of an aggregate.
 */
type Intent = 'sent' | 'edit' | 'unclear' | 'cleanup'

interface Instance {
  readonly value: object
  /** The method through which it first passed. */
  readonly method: string
  /** Whether the service has the instance itself. If not, its methods may be the fake's API. */
  isExposed: boolean
  /** Whether nested objects are compared too. */
  isDeep: boolean
  /** Whether the service had it first. */
  isFromService: boolean
  wasArgument: boolean
  wasReturned: boolean
  /** Whether it last passed from the service to the fake. */
  wasSaved: boolean
  /** Whether the service has changed it while the fake held it. */
  hasLeaked: boolean
  /** The calls that have it as an argument, and those of its own methods. */
  runningCalls: number
  runningMethods: number
}

/** An instance, or an object within it. */
interface Part {
  readonly value: object
  owner: Instance
  entries: Entries
  privateFields: (readonly [string, unknown])[]
  /** See `ClassObserver.countUses`. */
  useCount: number | null
  wasReturned: boolean
  change: { readonly before: Entries; intent: Intent } | null
}

/** For each class and run. After these, only changes that stay pending start a search of the fake. */
const fruitlessSearchesMax = 8

const advice =
  'Let the fake store a copy, as in rows.set(row.id, structuredClone(row.toJSON())), and build a new instance for each read (see docs/fake-rules.md#shared-instances).'

/** The instances that one fake shares with the service. */
export class SharedValues {
  private readonly name: string
  private readonly root: object
  private readonly run: RunState
  private readonly classes: ClassObserver
  private readonly instances = new Map<object, Instance>()
  private readonly parts = new Map<object, Part>()
  private readonly fruitlessSearches = new Map<string, number>()
  /** The instances that a call has brought since the last comparison. */
  private readonly arrivals = new Set<Instance>()
  /** The objects of which the service has assigned a field through a proxy. */
  private readonly assigned = new WeakSet<object>()

  constructor(name: string, root: object, run: RunState, classes: ClassObserver) {
    this.name = name
    this.root = root
    this.run = run
    this.classes = classes
  }

  has(value: object): boolean {
    return this.instances.has(value)
  }

  /** Starts to compare a value that the service can reach. */
  watch(value: object, method: string, access: 'proxy' | 'methods' | 'direct'): Instance {
    const instance = getOrCreate(this.instances, value, () => createInstance(value, method))
    instance.isExposed ||= access === 'direct'
    instance.isDeep ||= access !== 'proxy'
    this.watchParts(value, instance)
    return instance
  }

  /** @throws UsageError if a second reader gets a change that no call has delivered. */
  noteReturn(value: object, method: string, access: 'proxy' | 'direct'): void {
    const instance = this.watch(value, method, access)
    instance.wasReturned = true
    instance.wasSaved = false
    for (const part of this.listParts(value)) {
      const isUnsaved =
        needsCall(part) || (part.value === value && part.change?.intent === 'unclear')
      if (isUnsaved && part.wasReturned) {
        this.copyClassIfPossible(part.owner)
        throw this.refuse(
          part,
          `${this.name}.${method}() returned the change before any call had delivered it`,
        )
      }
      part.wasReturned = true
    }
  }

  noteArgument(value: object, method: string): void {
    const isNew = !this.has(value)
    const instance = this.watch(value, method, 'direct')
    instance.isFromService ||= isNew
    instance.wasArgument = instance.wasSaved = true
    for (const { change } of this.listParts(value)) if (change !== null) change.intent = 'sent'
  }

  noteAssignment(value: object): void {
    this.assigned.add(value)
  }

  /** Notes that a call starts or ends at the fake. */
  countRunning(args: Iterable<object>, receiver: object | undefined, step: 1 | -1): void {
    for (const value of args) {
      const instance = this.instances.get(value)!
      instance.runningCalls += step
      this.arrivals.add(instance)
    }
    const instance = receiver && this.instances.get(receiver)
    if (!instance) return
    this.compare('fake')
    instance.runningMethods += step
  }

  /** Returns the function to call when a request with these values arrives at a fake. */
  prepareDelivery(values: readonly object[], isRecipient: boolean): () => void {
    const sent = values
      .flatMap((value) => this.listParts(value))
      .map((part) => ({ part, change: part.change }))
    return () => {
      for (const { part, change } of sent) {
        if (change === null || part.change !== change) continue
        if (isRecipient) part.change = null
        else if (change.intent === 'edit') change.intent = 'unclear'
      }
    }
  }

  /** @param side Whose code has run since the last comparison. */
  compare(side: Side): void {
    for (const part of this.parts.values()) {
      const { owner, entries: before } = part
      this.read(part)
      if (listChangedKeys(before, part.entries).length === 0) continue
      this.watchParts(part.value, owner)
      // An entity's async method is the service's code, although it runs as a call.
      if (side === 'service' || (owner.isFromService && owner.runningMethods > 0))
        this.noteChange(part, before)
      else if (owner.isFromService && !this.arrivals.has(owner))
        this.classes.noteActive(owner.value)
    }
    if (this.arrivals.size > 0) this.arrivals.clear()
  }

  /** Call it when the run ends. It may refuse the run, or restart the test. */
  finish(): void {
    for (const part of this.parts.values()) part.useCount = null
    this.compare('service')
    const unsaved = [...this.parts.values()].filter(
      (part) => needsCall(part) && this.isRow(part.owner),
    )
    const held = findHeld(this.root, unsaved)
    if (held) held.owner.hasLeaked = true
    for (const instance of this.instances.values())
      if (instance.hasLeaked) this.copyClassIfPossible(instance)
    if (held && this.run.failure === null) this.refuse(held, 'no call delivered that change')
  }

  private noteChange(part: Part, previous: Entries): void {
    const { owner, change } = part
    const before = change?.before ?? previous
    const intent = change?.intent === 'sent' ? 'sent' : this.inferIntent(part, before)
    part.change = listChangedKeys(before, part.entries).length > 0 ? { before, intent } : null
    const type = className(owner.value)
    if (owner.hasLeaked || this.fruitlessSearches.get(type) === fruitlessSearchesMax) return
    if (!holdsAny(this.root, [part.value])) {
      increment(this.fruitlessSearches, type)
      return
    }
    owner.hasLeaked = intent !== 'cleanup' && owner.runningCalls === 0
    emitDiagnostic({
      code: 'shared-with-fake',
      subject: `${this.name}/${type}`,
      message: `your code changed ${this.describe(owner)}, so the fake saw the change without a call. If that is stored data, a lost write or update can go unnoticed. ${advice}`,
    })
  }

  private inferIntent(part: Part, before: Entries): Intent {
    const { value, owner } = part
    if (owner.wasSaved && hasOnlyEmptiedLists(part, before)) return 'cleanup'
    if (this.assigned.has(value)) return 'edit'
    // A running method may wait for the change, as for a token that cancels it.
    if (!owner.isExposed || owner.runningCalls > 0) return 'unclear'
    // A handle such as a lock is not stored, and changes the fake's own table, which is nested in it.
    const isRow = owner.wasArgument || value === owner.value || holdsAny(this.root, [owner.value])
    return isRow ? 'edit' : 'unclear'
  }

  /** A consumer that the service has registered is meant to be shared. */
  private isRow({ value, wasReturned }: Instance): boolean {
    return wasReturned || !this.classes.isActive(value)
  }

  private copyClassIfPossible(instance: Instance): void {
    if (instance.wasArgument && this.isRow(instance)) this.classes.copyFromNowOn(instance.value)
  }

  private watchParts(root: object, owner: Instance): void {
    const pending = new Set([root])
    for (const value of pending) {
      const part = getOrCreate(this.parts, value, () => this.read(createPart(value, owner)))
      if (part.change === null && (value === owner.value || !this.has(value))) part.owner = owner
      if (!owner.isDeep) return
      for (const child of listChildren(part)) {
        if (this.classes.clients.has(child)) this.classes.noteActive(owner.value)
        if (types.isProxy(child) || child === this.root || isPlatformObject(child)) continue
        // In a field, such an object is a dependency; in a collection, a further entity.
        const isItem = owner.isExposed && ['array', 'map', 'set'].includes(classify(value))
        if (isItem || !hasBehaviour(child)) pending.add(child)
      }
    }
  }

  private listParts(root: object): Part[] {
    const parts: Part[] = []
    const pending = new Set([root])
    for (const value of pending) {
      const part = this.parts.get(value)
      if (part === undefined) continue
      parts.push(part)
      for (const child of listChildren(part)) pending.add(child)
    }
    return parts
  }

  private read(part: Part): Part {
    const { value } = part
    part.entries = readEntries(value)
    if (classify(value) !== 'opaque') return part
    // The inspector is slow, so it reads only what may have changed.
    const useCount = this.classes.countUses(value)
    if (useCount === null || useCount !== part.useCount)
      part.privateFields = readPrivateFields(value)
    part.useCount = useCount
    // A class and its base may have private fields of the same name.
    for (const [index, [, field]] of part.privateFields.entries()) part.entries.set(index, field)
    return part
  }

  private describe({ value, method }: Instance): string {
    const type = classify(value) === 'record' ? 'object' : className(value)
    return `the ${type} that it shares with '${this.name}' since ${method}()`
  }

  private refuse({ owner }: Part, problem: string): UsageError {
    return this.run.refuse(
      new UsageError(
        `Your code changed ${this.describe(owner)}, and ${problem}. A real store would not have it, so this run proves nothing. Private fields or methods keep the object from being copied. ${advice}`,
      ),
    )
  }
}

const needsCall = ({ change }: Part) => change?.intent === 'sent' || change?.intent === 'edit'

const listChildren = ({ entries }: Part) =>
  [...entries.keys(), ...entries.values()].filter(isObject)

function findHeld(fake: object, parts: readonly Part[]): Part | undefined {
  if (parts.length === 0) return undefined
  const byValue = new Map(parts.map((part) => [part.value, part]))
  for (const held of listHeldObjects(fake)) if (byValue.has(held)) return byValue.get(held)
  return undefined
}

function hasOnlyEmptiedLists({ value, entries }: Part, before: Entries): boolean {
  const isEmptyList = (item: unknown) => Array.isArray(item) && item.length === 0
  return (
    isEmptyList(value) ||
    listChangedKeys(before, entries).every((key) => isEmptyList(entries.get(key)))
  )
}

function createInstance(value: object, method: string): Instance {
  return {
    value,
    method,
    isExposed: false,
    isDeep: false,
    isFromService: false,
    wasArgument: false,
    wasReturned: false,
    wasSaved: false,
    hasLeaked: false,
    runningCalls: 0,
    runningMethods: 0,
  }
}

function createPart(value: object, owner: Instance): Part {
  const entries = new Map()
  return {
    value,
    owner,
    entries,
    privateFields: [],
    useCount: null,
    wasReturned: false,
    change: null,
  }
}
