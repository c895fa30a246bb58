// What the service changes must reach a fake only through a call. An instance that is not copied
// breaks that rule if the fake holds it. So each object in it is compared with its last entries
// whenever control passes between the service and the fakes, which shows who has changed it. A
// change by the service is pending until a call that was sent after it brings the object to the fake.

import { types } from 'node:util'
import { getOrCreate, increment } from '../../../../simulator/data/collections.ts'
import { classify, className, isObject } from '../../../../simulator/data/kind.ts'
import type { DiagnosticLevels } from '../../../../simulator/kernel/diagnostics.ts'
import type { UsageError } from '../../../../simulator/kernel/errors.ts'
import { type Entries, listChangedKeys, readEntries } from '../../entries.ts'
import { findCurrentNode } from '../../node/incarnation.ts'
import type { RunState } from '../../run/run-state.ts'
import {
  hasBehaviour,
  isAsyncMethod,
  isGetter,
  isHandle,
  isPlatformObject,
  listOwnMethods,
} from '../../values.ts'
import type { ClassObserver } from '../class-observer.ts'
import {
  canReadHiddenValues,
  findHeld,
  holdsAny,
  listClosureState,
  reachesAny,
  readPrivateFields,
} from '../held-objects.ts'
import { PrivateFieldReader } from '../private-field-reader.ts'
import {
  createInstance,
  createPart,
  type Instance,
  type Intent,
  isBookkeeping,
  listChildren,
  needsCall,
  type Part,
} from './shared-parts.ts'
import {
  createSharingError,
  isWarningOff,
  warnOfAsyncMethod,
  warnOfSharing,
} from './sharing-messages.ts'
import type { UncheckedRows } from './unchecked-rows.ts'

export type Side = 'service' | 'fake'

interface SharingContext {
  readonly run: RunState
  readonly classes: ClassObserver
  readonly discoveries: { readonly uncheckedRows: UncheckedRows }
  readonly levels: DiagnosticLevels | undefined
}

/** For each class and run. Later changes are looked up in the fake only at the run's end. */
const searchesMax = 8

/** The inspector is slow, so only this many objects with `hasUncountedUses` are read every time. */
const polledPartsMax = 4

/** The instances that one fake shares with the service. */
export class SharedValues {
  private readonly name: string
  private readonly root: object
  private readonly run: RunState
  private readonly classes: ClassObserver
  private readonly unchecked: UncheckedRows
  private readonly levels: DiagnosticLevels | undefined
  private readonly instances = new Map<object, Instance>()
  private readonly parts = new Map<object, Part>()
  private readonly searchCounts = new Map<string, number>()
  /** Objects that the service has changed, and for which the fake has not been searched. */
  private readonly unsearched = new Set<object>()
  /** The instances that the service has edited while the fake held them. */
  private readonly leaked = new Set<Instance>()
  /** In the order in which they last passed. */
  private readonly polled = new Set<Part>()
  /** The originals of the arguments that are plain objects with functions, by their copies. */
  private readonly records = new Map<object, Pick<Instance, 'value' | 'method'>>()
  /** The instances that a call has brought since the last comparison. */
  private readonly arrivals = new Set<Instance>()
  /** The objects of which the service has assigned a field through a proxy. */
  private readonly assigned = new WeakSet<object>()
  /** Whether a synchronous method of a document has run since the last comparison. */
  private hasRunMethod = false
  private reader: PrivateFieldReader | undefined

  constructor(name: string, root: object, { run, classes, discoveries, levels }: SharingContext) {
    this.name = name
    this.root = root
    this.run = run
    this.classes = classes
    this.unchecked = discoveries.uncheckedRows
    this.levels = levels
  }

  private has(value: object): boolean {
    return this.instances.has(value)
  }

  /** Speeds up `work`, which may read many objects in the roots, and runs none of the user's code. */
  readTogether<Result>(listRoots: () => Iterable<unknown>, work: () => Result): Result {
    this.reader = new PrivateFieldReader(listRoots)
    try {
      return work()
    } finally {
      this.reader = undefined
    }
  }

  /** Starts to compare a value that the service can reach. */
  watch(value: object, method: string, access: 'proxy' | 'methods' | 'direct'): Instance {
    const instance = getOrCreate(this.instances, value, () => createInstance(value, method))
    instance.isExposed ||= access === 'direct'
    instance.isDeep ||= access !== 'proxy'
    this.watchParts(value, instance)
    for (const part of this.listParts(value)) if (part.hasUncountedUses) this.poll(part)
    if (classify(value) === 'opaque' && !canReadHiddenValues())
      warnOfSharing(this.name, instance, false)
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

  /** Call it for a watched value in a reply. No run can show that a handle needs no save. */
  noteResult(value: object): void {
    const instance = this.instances.get(value)!
    if (instance.wasResult) return
    instance.wasResult = true
    instance.wasLoaded = !isHandle(value) && !isWarningOff(this.name, instance, this.levels)
  }

  /** Call it when a getter has given the service an object of a document. */
  noteExposedState(value: object, method: string): void {
    this.watch(value, method, 'methods').isOpen = true
  }

  /** Call it when a method starts, and call its result when that has ended. */
  watchMethod(receiver: object | undefined, key: PropertyKey | undefined): () => void {
    const instance = receiver && this.instances.get(receiver)
    if (!instance?.wasResult) return () => {}
    // A loaded row is compared, unless a proxy hides it.
    const isUnchecked = () =>
      this.reaches([instance.value]) &&
      !(instance.wasLoaded && holdsAny(this.root, [instance.value]))
    return this.unchecked.watchMethod(this.name, instance, String(key), isUnchecked)
  }

  noteArgument(value: object, method: string): void {
    const isNew = !this.has(value)
    const instance = this.watch(value, method, 'direct')
    instance.isFromService ||= isNew
    if (isNew) this.detectConsumer(instance)
    instance.wasArgument = instance.wasSaved = true
    if (classify(value) === 'record' && !instance.wasLoaded && !this.records.has(value))
      this.noteRecord(value, value, instance.method)
    for (const part of this.listParts(value)) {
      // A row that is saved after its async method shows that this method was no request.
      if (part.beforeMethod && instance.wasLoaded) this.noteChange(part, part.beforeMethod)
      else if (part.beforeMethod && this.allowsSearch(part)) this.warnIfHeld([part.value], false)
      part.beforeMethod = null
      if (part.change !== null) part.change.intent = 'sent'
    }
  }

  noteRecord(original: object, copy: object, method: string): void {
    this.records.set(copy, { value: original, method })
  }

  noteAssignment(value: object): void {
    this.assigned.add(value)
    this.instances.get(value)!.isOpen = true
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
    // The search of the fake is slow, so a connection or a cursor gets it only once.
    if (!instance.hasRunMethod || this.parts.get(instance.value)!.variables)
      this.readStoredRow(instance)
    instance.hasRunMethod = true
    this.compare('fake')
    instance.runningMethods += step
  }

  /** Runs a synchronous method of a document, which may change the variables of its closure. */
  runMethod(receiver: object, execute: () => unknown): unknown {
    const instance = this.instances.get(receiver)!
    const isStored = this.readStoredRow(instance)
    if (isStored) this.comparePart(this.parts.get(receiver)!, 'fake')
    this.hasRunMethod = true
    try {
      const result = execute()
      instance.isOpen ||= isObject(result) && !this.classes.isRemote(result)
      return result
    } finally {
      this.hasRunMethod = true
      if (isStored) this.readStoredRow(instance)
    }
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
    if (this.parts.size > 0) this.compareParts(side, false)
    if (this.arrivals.size > 0) this.arrivals.clear()
    this.hasRunMethod = false
  }

  /** Call it when the run ends. It may refuse the run, or restart the test. */
  finish(): void {
    this.compare('service')
    this.compareParts('service', true)
    this.warnOfClosures()
    this.warnIfHeld([...this.unsearched], false)
    const unsaved = [...this.parts.values()].filter(
      (part) => needsCall(part) && this.isRow(part.owner),
    )
    const held = this.warnIfHeld(unsaved.map(({ value }) => value))
    if (held) this.leaked.add(held.owner)
    for (const instance of this.leaked) this.copyClassIfPossible(instance)
    if (held && this.run.failure === null) this.refuse(held, 'no call delivered that change')
  }

  /** Compares all the state of a loaded row from now on, if the fake holds it. Returns whether so. */
  private readStoredRow({ value, method, wasLoaded }: Instance): boolean {
    const part = this.parts.get(value)!
    if (!wasLoaded || (part.variables === null && !holdsAny(this.root, [value]))) return false
    part.variables = listClosureState(value)
    this.watch(value, method, 'methods')
    return true
  }

  private poll(part: Part): void {
    this.polled.delete(part)
    this.polled.add(part)
    if (part.wasSkipped) this.comparePart(part, 'service', true)
    const [oldest] = this.polled
    if (this.polled.size > polledPartsMax) this.polled.delete(oldest!)
  }

  private compareParts(side: Side, catchesUp: boolean): void {
    const listValues = () => this.parts.keys()
    this.readTogether(listValues, () => {
      for (const part of this.parts.values()) this.comparePart(part, side, catchesUp)
    })
  }

  /** @param catchesUp Whether to read the private fields that earlier comparisons have skipped. */
  private comparePart(part: Part, side: Side, catchesUp = false): void {
    const { owner, entries: before, wasSkipped } = part
    if (catchesUp) part.useCount = null
    this.read(part)
    if (listChangedKeys(before, part.entries).length === 0) return
    this.watchParts(part.value, owner)
    if (catchesUp && wasSkipped) {
      if (this.allowsSearch(part)) this.warnIfHeld([part.value], false)
    }
    // An entity's async method is the service's code, although it runs as a call.
    else if (side === 'service' || (owner.isFromService && owner.runningMethods > 0))
      this.noteChange(part, before)
    else if (owner.runningMethods > 0) {
      part.beforeMethod ??= before
      if (this.parts.get(owner.value)!.variables === null) return
      // A table or a client keeps the fake's data in such nested objects.
      if (part.value === owner.value) warnOfAsyncMethod(this.name, owner)
      else this.unchecked.noteNestedChange(this.name, owner)
    } else if (owner.isFromService && !this.arrivals.has(owner))
      this.classes.noteActive(owner.value)
  }

  private noteChange(part: Part, previous: Entries): void {
    const { value, owner, change } = part
    // The test has then changed the fake's original, as when it fills a table.
    if (owner.wasLoaded && !(owner.isExposed || owner.isOpen || this.hasRunMethod)) return
    const before = change?.before ?? previous
    const intent = change?.intent === 'sent' ? 'sent' : this.inferIntent(part, before)
    part.change = listChangedKeys(before, part.entries).length > 0 ? { before, intent } : null
    const isHeld = this.allowsSearch(part) && this.warnIfHeld([value])
    if (isHeld && intent !== 'bookkeeping' && owner.runningCalls === 0) this.leaked.add(owner)
  }

  /** Counts a search of the fake for a changed object, or leaves it to the run's end. */
  private allowsSearch({ value, owner }: Part): boolean {
    const isAllowed = increment(this.searchCounts, className(owner.value)) <= searchesMax
    if (!isAllowed) this.unsearched.add(value)
    return isAllowed
  }

  /** Returns the first of the changed objects that the fake is known to hold. */
  private warnIfHeld(changed: readonly object[], isAuthorKnown = true): Part | undefined {
    const held = findHeld(this.root, changed)
    if (held === 'none') {
      for (const value of changed)
        this.unchecked.checkProxies(this.name, this.parts.get(value)!.owner, () =>
          this.reaches([value]),
        )
      return undefined
    }
    const part = this.parts.get(isObject(held) ? held : changed[0]!)!
    warnOfSharing(this.name, part.owner, isAuthorKnown && isObject(held))
    return isObject(held) ? part : undefined
  }

  /** An entity from a factory function has getters or is read again, unlike a set of handlers. */
  private warnOfClosures(): void {
    const rows = [...this.records.keys()].filter(
      (copy) => this.has(copy) || Object.keys(copy).some((key) => isGetter(copy, key)),
    )
    const held = findHeld(this.root, rows)
    const original = isObject(held) && this.records.get(held)!
    if (original && listClosureState(original.value).length > 0)
      warnOfSharing(this.name, original, false)
    for (const row of held === 'none' ? rows : []) {
      const subject = this.records.get(row)!
      const isHidden = () => this.reaches([row]) && listClosureState(subject.value).length > 0
      this.unchecked.checkProxies(this.name, subject, isHidden)
    }
  }

  private reaches(objects: readonly object[]): boolean {
    return reachesAny(this.root, objects, this.classes.clients)
  }

  private inferIntent(part: Part, before: Entries): Intent {
    const { value, owner } = part
    if (isBookkeeping(part, before)) return 'bookkeeping'
    if (this.assigned.has(value)) return 'edit'
    // A running method may wait for the change, as for a token that cancels it.
    if (owner.runningCalls > 0) return 'unclear'
    // A subscription removes itself from a list of the fake.
    const isNested = value !== owner.value
    if (isNested && !owner.isExposed && [...before.values()].includes(owner.value)) return 'unclear'
    if (owner.wasLoaded && (!isNested || this.parts.get(owner.value)!.variables)) return 'edit'
    if (!owner.isExposed) return 'unclear'
    if (!owner.isFromService && isHandle(owner.value)) return 'unclear'
    // Other handles are not stored, and change a table of the fake that is nested in them.
    const isRow = owner.wasArgument || value === owner.value || holdsAny(this.root, [owner.value])
    return isRow ? 'edit' : 'unclear'
  }

  /** A fake calls the async methods of a consumer later. Those in fields cannot be observed. */
  private detectConsumer(instance: Instance): void {
    const { classes } = this
    const { value } = instance
    if (listOwnMethods(value).some(([, method]) => isAsyncMethod(method))) classes.noteActive(value)
    classes.watchAsyncMethods(value, () => {
      const isInCall = instance.runningCalls + instance.runningMethods > 0
      if (findCurrentNode()?.name === this.name && !isInCall) classes.noteActive(value)
    })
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
    for (const [index, variable] of part.variables?.entries() ?? [])
      part.entries.set(`variable ${index}`, variable)
    if (classify(value) !== 'opaque') return part
    // The inspector is slow, so it reads only what may have changed.
    const useCount = this.classes.countUses(value)
    const isRead = useCount !== part.useCount || this.polled.has(part)
    if (isRead) part.privateFields = readPrivateFields(value, this.reader)
    part.wasSkipped = part.hasUncountedUses && !isRead
    part.useCount = useCount
    part.hasRunCommand =
      this.classes.commandReceivers.delete(value) || (part.hasRunCommand && part.change !== null)
    // A class and its base may have private fields of the same name.
    for (const [index, [, field]] of part.privateFields.entries()) part.entries.set(index, field)
    return part
  }

  private refuse({ value, owner }: Part, problem: string): UsageError {
    const mayBeHandle = owner.wasLoaded && !owner.isExposed && !this.assigned.has(value)
    return this.run.refuse(createSharingError(this.name, owner, problem, mayBeHandle))
  }
}
