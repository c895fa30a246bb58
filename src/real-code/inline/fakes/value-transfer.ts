// Passes values between one fake and its callers. Data is copied, a function stays with its owner,
// and an object with behaviour reaches the caller as a proxy. The rest is shared, and compared by
// `SharedValues`.

import { types } from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { asProgram } from '../programs/program-caller.ts'
import { getCurrentOwner, runWithOwner } from '../run/ownership.ts'
import {
  canCopy,
  copyValue,
  hasBehaviour,
  isClass,
  isClassInstance,
  isHandle,
  isReference,
  type Method,
  mayBeRow,
  readField,
  watchFields,
} from '../values.ts'
import { isCommand } from './call-messages.ts'
import { Callback, type CallbackRun } from './callbacks.ts'
import type { ConnectionPool } from './connection-pool.ts'
import { FakeDocument } from './document.ts'
import { reachesAny } from './held-objects.ts'
import type { Access, Attachments, FakeContext, MethodUse } from './method-use.ts'
import { startSession, startsSession } from './sessions.ts'
import { SharedValues } from './sharing/shared-values.ts'
import { type Copier, WorkingCopy } from './working-copy.ts'

/**
 * How a value reaches the caller. The instances in the result of a synchronous method or in the
 * arguments of a listener may be builders or subscriptions, and are not copied.
 */
type Route = 'reply' | 'assigned' | 'synchronous' | 'listener'

export interface ConnectedFake {
  readonly name: string
  readonly root: object
  readonly pool: ConnectionPool
  readonly context: FakeContext
}

type ProxyFactory = (target: object, access: Access) => object

export class ValueTransfer {
  readonly shared: SharedValues
  readonly proxies = new WeakMap<object, { readonly target: object; readonly access: Access }>()
  private readonly fake: ConnectedFake
  private readonly createProxy: ProxyFactory
  private readonly callbacks = new Map<Incarnation, WeakMap<object, Callback>>()

  constructor(fake: ConnectedFake, createProxy: ProxyFactory) {
    this.fake = fake
    this.createProxy = createProxy
    this.shared = new SharedValues(fake.name, fake.root, fake.context)
    fake.context.sharing.fakes.push(this.shared)
  }

  /** Returns a value of the fake without copying it. */
  view(value: unknown, access: Access): unknown {
    return this.needsProxy(value) ? this.createProxy(value as object, access) : value
  }

  /** Returns what the caller sees of a property. `access.document` is that of its receiver. */
  viewProperty(value: unknown, access: Access): unknown {
    const { document, key } = access
    if (isObject(value)) asProgram(getCurrentOwner())?.listeners.noteResult(value, { access })
    const substitute = this.findSubstitute(value, getCurrentOwner())
    if (substitute !== undefined) return substitute
    if (document === undefined || !isObject(value) || this.proxies.has(value))
      return this.view(value, access)
    const { method } = document.source
    if (this.needsProxy(value)) {
      const child = this.isDocument(value) ? document.getChild(value) : undefined
      if (child) this.shared.watch(value, method, 'proxy')
      return this.createProxy(value, { ...access, document: child })
    }
    if (readField(document.target, key!) === value) return document.readField(key!, value)
    this.shared.noteExposedState(document.target, method)
    return value
  }

  /** Assigns a property for the caller. */
  assign(target: object, key: PropertyKey, value: unknown, { document }: Access): boolean {
    const { sharing } = this.fake.context
    const program = asProgram(getCurrentOwner())
    program?.boundary.beginSynchronousUse()
    const stored = this.proxies.get(value as object)?.target ?? value
    const write = () =>
      program?.assign(target, key, typeof value === 'function' ? value : stored) ??
      Reflect.set(target, key, stored)
    // This configures the fake, or adds a listener.
    if (document === undefined || typeof value === 'function') return sharing.runAs('fake', write)
    const isWritten = write()
    this.shared.watch(target, document.source.method, isObject(value) ? 'methods' : 'proxy')
    this.shared.noteAssignment(target)
    return isWritten
  }

  toFake<Value>(
    value: Value,
    use: MethodUse,
    attachments: Attachments,
    copies = new Map<object, object>(),
  ): Value {
    if (!isReference(value)) return value
    const { name, context } = this.fake
    const conversion = asProgram(use.caller)?.boundary.values
    const share = (part: object) => {
      if (isClassInstance(part) && this.isDocument(part)) attachments.shared.add(part)
    }
    let hasFunctions = false
    const replace = (part: object): object | undefined => {
      const proxied = this.proxies.get(part)
      if (proxied !== undefined) {
        const { target, access } = proxied
        // As in `insertOne(order, { session })`.
        if (attachments === use && access.session?.connection) use.session = access.session
        // Its input is still the program's: see `FakeClient.construct`.
        if (conversion && isCommand(target) && target.input)
          return Object.assign(Object.create(Object.getPrototypeOf(target)), target, {
            input: copyValue(target.input, replace, copies),
          })
        if (access.document?.target !== target) return target
        if (context.classes.isCopied(target)) {
          access.document.prepareWrite()()
          return this.copyEntity(target, share, copies)
        }
        attachments.documents.push(access.document)
        attachments.shared.add(target)
        return target
      }
      if (types.isPromise(part) || conversion?.isPromise(part))
        throw context.run.refuse(
          new UsageError(
            `${name}.${use.name}() got a promise, whose work has begun outside that call. Await it first. For a batch such as $transaction([…]), let the fake's methods return objects that do their work in a method named then (see docs/fake-rules.md#query-builders).`,
          ),
        )
      hasFunctions ||= typeof part === 'function'
      if (typeof part === 'function') return this.wrapCallback(part as Method, use)
      if (types.isProxy(part)) return part
      const substitute = conversion?.toFake(part)
      if (substitute !== undefined) return substitute
      if (conversion) context.classes.noteFromProgram(part)
      if (classify(part) === 'record' || (canCopy(part) && !hasBehaviour(part))) return undefined
      return this.copyEntity(part, share, copies)
    }
    const result = copyValue(value, replace, copies)
    if (conversion) for (const copy of copies.values()) conversion.adoptInTest(copy)
    if (hasFunctions)
      for (const [original, copy] of copies)
        if (hasBehaviour(copy)) this.shared.noteRecord(original, copy, use.name)
    return result
  }

  toCaller(value: unknown, use: MethodUse, route: Route): unknown {
    if (!isReference(value)) return value
    const { root, context } = this.fake
    const { classes } = context
    const isCopied = (part: object) =>
      canCopy(part) &&
      (route === 'reply' || (route === 'assigned' && !classes.containsRemote(part)))
    const replace = (part: object) => {
      const isRemote = part === root || classes.isRemote(part)
      if (!isRemote && (!isClassInstance(part) || isCopied(part)))
        return this.findSubstitute(part, use.caller)
      return this.handOut(part, use, route)
    }
    const copies = new Map<object, object>()
    const copy = () => copyValue(value, replace, copies)
    const result = this.shared.readTogether(() => [value], copy)
    this.handOutCopies(copies, use)
    return result
  }

  /**
   * Call it when a request is sent, and call its result when the request arrives.
   * @param carried Further shared instances, whose changes it delivers.
   */
  prepareDelivery(
    use: MethodUse,
    { documents, shared }: Attachments,
    isCall: boolean,
    carried: readonly object[] = [],
  ): () => void {
    const { sharing } = this.fake.context
    if (documents.length + shared.size + carried.length === 0) return () => {}
    const writes = documents.map((document) => document.prepareWrite())
    sharing.compare()
    const watchShared = () => {
      for (const value of shared)
        if (isCall) this.shared.noteArgument(value, use.name)
        else this.shared.watch(value, use.name, 'methods')
    }
    this.shared.readTogether(() => shared, watchShared)
    const targets = isCall ? documents.map(({ target }) => target) : []
    const deliver = sharing.prepareDelivery([...shared, ...targets, ...carried], this.shared)
    return () => {
      for (const write of writes) write()
      deliver()
    }
  }

  /**
   * Drivers assign generated ids to their arguments. The returned function collects what the fake
   * has assigned to the copies, and returns one that assigns it to the originals.
   */
  watchArguments(use: MethodUse): () => () => void {
    if (use.copies.size === 0) return () => () => {}
    const watched = [...use.copies]
      .filter(([, copy]) => classify(copy) !== 'binary')
      .map(([original, copy]) => ({ original, listChanges: watchFields(copy) }))
    return () => {
      const assignments = watched.flatMap(({ original, listChanges }) =>
        listChanges().map(([name, value]) => ({
          original,
          name,
          value: this.toCaller(value, use, 'assigned'),
        })),
      )
      return () => {
        for (const { original, name, value } of assignments) Reflect.set(original, name, value)
      }
    }
  }

  /** While its method runs, a callback gets drafts, whose changes arrive with its return. */
  startCallback(values: unknown[], use: MethodUse): CallbackRun {
    const { classes, sharing } = this.fake.context
    const { isRunning } = use
    const attachments: Attachments = { documents: [], shared: new Set() }
    const lent: object[] = []
    const drafts: WorkingCopy[] = []
    const copier = this.createCopier(use, (part) => {
      this.shared.noteReturn(part, use.name, 'direct')
      lent.push(part)
    })
    const createDraft = (value: object) => {
      drafts.push(new WorkingCopy(value, copier))
      return drafts.at(-1)!.value as object
    }
    const lend = (value: unknown) => {
      // The callback is a session of its own.
      const access = { path: use.resultPath, session: use.connection ? use : use.access.session }
      if (!isObject(value) || !this.isDocument(value))
        return this.findSubstitute(value, use.caller) ?? this.view(value, access)
      if (!this.needsProxy(value)) {
        if (!isHandle(value)) return createDraft(value)
        this.shared.watch(value, use.name, 'methods')
        return value
      }
      const target = classes.isCopied(value) ? createDraft(value) : value
      const document = this.createDocument(target, use, target === value)
      this.shared.noteReturn(target, use.name, 'proxy')
      attachments.documents.push(document)
      return this.createProxy(target, { ...access, document })
    }
    const args = values.map((value) =>
      isRunning ? lend(value) : this.toCaller(value, use, 'listener'),
    )
    return {
      // A synchronous callback is a part of the method.
      invoke: (callback) =>
        sharing.runAs(
          'service',
          () => callback(args),
          (result) => isRunning && !isThenable(result),
        ),
      prepareThrow: (error) => {
        if (drafts.some((draft) => draft.listChangedOriginals().length > 0))
          this.fake.context.usage.noteLostEdit(this.fake.name, use.name)
        return () => error
      },
      prepareReturn: (value) => {
        const result = this.toFake(value, use, attachments)
        const deliver = this.prepareDelivery(use, attachments, true, lent)
        const writes = drafts.map((draft) => draft.prepareWrite())
        return () => {
          deliver()
          for (const write of writes) write()
          return result
        }
      },
    }
  }

  /** Returns the caller's view of an object that is not plain data. */
  private handOut(part: object, use: MethodUse, route: Route): object {
    const { name, root, pool, context } = this.fake
    const isNew = part !== root && part !== use.access.receiver
    if (isNew) asProgram(use.caller)?.listeners.noteResult(part, use)
    let { session } = use
    if (isNew && !session?.connection && context.classes.isRemote(part) && startsSession(part)) {
      const connection = use.connection ?? pool.acquire(use.caller)
      session = startSession(pool, connection, part, `${name}.${use.name}`)
      use.startedSessions.push(session)
    }
    const isQuery = isThenable(part)
    const access: Access = {
      path: use.resultPath,
      session,
      origin: isQuery ? use.origin : null,
      signal: isQuery ? use.signal : undefined,
      document: part === use.access.receiver ? use.access.document : undefined,
    }
    if (part === root) return this.createProxy(part, access)
    if (!isNew || route === 'synchronous' || session !== use.session || !this.isDocument(part))
      return this.view(part, access) as object
    const noteReturn = (value: object) => {
      const isDirect = !this.needsProxy(value)
      if (route === 'listener') this.shared.watch(value, use.name, isDirect ? 'methods' : 'proxy')
      else if (!use.shared.has(value))
        this.shared.noteReturn(value, use.name, isDirect ? 'direct' : 'proxy')
    }
    const target = context.classes.isCopied(part) ? this.copyEntity(part, noteReturn) : part
    noteReturn(target)
    if (route === 'reply') this.shared.noteResult(target)
    return this.view(target, {
      ...access,
      document: this.createDocument(target, use, false),
    }) as object
  }

  private handOutCopies(copies: ReadonlyMap<object, object>, { caller }: MethodUse): void {
    const conversion = asProgram(caller)?.boundary.values
    for (const copy of copies.values()) {
      conversion?.adoptInProgram(copy)
      this.fake.context.classes.observe(copy)
    }
  }

  /** A program needs its own version of a stream, a signal or a promise. */
  private findSubstitute(value: unknown, receiver: object | null): object | undefined {
    if (!isObject(value)) return undefined
    return asProgram(receiver)?.boundary.values.toProgram(value, (work) =>
      runWithOwner(this.fake.pool.server!, work),
    )
  }

  private createDocument(target: object, use: MethodUse, isDraft: boolean): FakeDocument {
    return new FakeDocument(target, {
      method: use.name,
      isDraft,
      copier: this.createCopier(use, (part) => this.shared.watch(part, use.name, 'direct')),
      holdsAny: (objects) => reachesAny(this.fake.root, objects, this.fake.context.classes.clients),
    })
  }

  private createCopier(use: MethodUse, share: (part: object) => void): Copier {
    return {
      toCaller: (value, copies) => {
        const result = this.copyEntity(value, share, copies, use.caller)
        this.handOutCopies(copies, use)
        return result
      },
      toFake: (value, copies) => {
        const attachments: Attachments = { documents: [], shared: new Set() }
        const result = this.toFake(value, use, attachments, copies)
        this.prepareDelivery(use, attachments, true)()
        return result
      },
    }
  }

  /** Copies what it can, creates no proxies, and reports the instances that it leaves shared. */
  private copyEntity<Value>(
    value: Value,
    share: (part: object) => void,
    copies?: Map<object, object>,
    receiver: Incarnation | null = null,
  ): Value {
    const { classes } = this.fake.context
    const replace = (part: object) => {
      if (classes.isCopied(part) || (!classes.isRemote(part) && canCopy(part))) return undefined
      if (this.isDocument(part)) share(part)
      return this.findSubstitute(part, receiver) ?? part
    }
    return copyValue(value, replace, copies)
  }

  private wrapCallback(original: Method, use: MethodUse): Method {
    // As in `manager.find(User)`.
    if (isClass(original)) return original
    asProgram(use.caller)?.listeners.add(use)
    const known = getOrCreate(this.callbacks, use.caller, () => new WeakMap())
    const earlier = known.get(original)
    // `off` must get the same function as `on`.
    if (earlier && !earlier.invocation.isRunning) earlier.passTo(use)
    else known.set(original, new Callback(original, use, this.fake.pool))
    return known.get(original)!.wrapper
  }

  private needsProxy(value: unknown): boolean {
    return !this.proxies.has(value as object) && this.fake.context.classes.containsRemote(value)
  }

  private isDocument(value: object): boolean {
    return value !== this.fake.root && mayBeRow(value)
  }
}
