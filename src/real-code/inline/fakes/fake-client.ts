// The object that `sim.fake` returns. A method that returns a promise becomes a call. Any other
// runs at once, like the part of a driver that builds queries. In both cases its code belongs to the
// fake's node. `ValueTransfer` decides what each side gets of the other's values.

import { types } from 'node:util'
import { classify } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { isInCondition } from '../checks/conditions.ts'
import { warnOfMissedCall } from '../checks/fake-usage.ts'
import { findCurrentNode, type Incarnation } from '../node/incarnation.ts'
import { asProgram, callTestMethod, leaveProgram } from '../programs/program-caller.ts'
import { runWithOwner } from '../run/ownership.ts'
import { type CapturedStack, captureStack } from '../stack-frames.ts'
import { isAsyncMethod, isGetter, isReference, listOwnMethods, type Method } from '../values.ts'
import {
  appendArguments,
  appendKey,
  createReply,
  createRequest,
  isCommand,
  type MemberPath,
  nameMethod,
  rootPath,
} from './call-messages.ts'
import type { ConnectionPool } from './connection-pool.ts'
import type { Access, FakeContext, MethodUse } from './method-use.ts'
import { createProxy } from './proxy.ts'
import { AbortableCall } from './signals/abortable-call.ts'
import { findSignal } from './signals/signal-arguments.ts'
import { type ConnectedFake, ValueTransfer } from './value-transfer.ts'

export class FakeClient {
  readonly proxy: object
  private readonly fake: ConnectedFake
  private readonly name: string
  private readonly pool: ConnectionPool
  private readonly context: FakeContext
  private readonly localMethods: readonly string[]
  private readonly values: ValueTransfer
  /** The methods that have returned a promise in this run. */
  private readonly confirmedMethods = new Set<string>()

  constructor(fake: ConnectedFake, localMethods: readonly string[]) {
    this.fake = fake
    this.name = fake.name
    this.pool = fake.pool
    this.context = fake.context
    this.localMethods = localMethods
    this.values = new ValueTransfer(fake, (target, access) => this.createProxy(target, access))
    this.proxy = this.createProxy(fake.root, { path: rootPath, session: undefined })
  }

  private createProxy(target: object, access: Access): object {
    const { path, session, receiver, signal } = access
    const document = access.document?.target === target ? access.document : undefined
    const method = target as Method
    const proxy: object = createProxy(target, {
      prepareRead: (key) => {
        if (document && isGetter(target, key)) document.prepareWrite()()
      },
      read: (key, value) => {
        // A query builder sends its request when it is awaited.
        if ((key === 'then' || key === 'catch' || key === 'finally') && isThenable(target))
          return (...handlers: unknown[]) =>
            (leaveProgram(() => this.call(target, access, null, () => target))[key] as Method)(
              ...handlers,
            )
        const member = {
          path: appendKey(path, key),
          session,
          receiver: target,
          key,
          document,
          signal,
        }
        if (typeof value === 'function' && this.isLocal(member))
          return this.bindLocal(value as Method, member, proxy)
        return this.values.viewProperty(value, member)
      },
      write: (key, value) => this.values.assign(target, key, value, access),
      call: (args) => {
        const apply = (received: unknown[]) => Reflect.apply(method, receiver, received)
        if (isAsyncMethod(method) || this.context.discoveries.has(this.nameMember(access)))
          return this.call(target, access, args, apply)
        const result = this.runAtOnce(access, args, apply)
        warnOfMissedCall(method, result, this.nameMember(access))
        return result
      },
      construct: (args, newTarget) => {
        const instance = this.construct(method, access, args)
        return newTarget === proxy ? instance : this.extend(instance, newTarget)
      },
    })
    this.values.proxies.set(proxy, { target, access })
    this.context.classes.clients.add(proxy)
    return proxy
  }

  private construct(type: Method, access: Access, args: unknown[]): object {
    let input: unknown
    const instance = this.runAtOnce(access, args, (received) => {
      input = received[0]
      return Reflect.construct(type, received)
    }) as object
    const target = this.values.proxies.get(instance)?.target ?? instance
    // A program may change the parameters of a command until it sends that, as for a next page.
    if (asProgram(findCurrentNode()) && isCommand(target) && input && target.input === input)
      Reflect.set(target, 'input', args[0])
    return instance
  }

  /** Makes an instance of a fake's class, such as an error, one of a program's subclass. */
  private extend(instance: object, subclass: object): object {
    const program = asProgram(findCurrentNode())
    if (program === undefined) return instance
    if (!this.values.proxies.has(instance))
      return Object.setPrototypeOf(instance, Reflect.get(subclass, 'prototype'))
    throw program.refuse(
      `extended a class whose instances stay with the fake '${this.name}'`,
      'Define that class in a file that calls the fake (see docs/fake-rules.md#keep-a-part-of-the-real-package).',
    )
  }

  private isLocal({ path }: Access): boolean {
    return this.localMethods.some((name) => `.${nameMethod(path)}`.endsWith(`.${name}`))
  }

  /** A local method is the caller's code, so the methods that it uses on `this` are still calls. */
  private bindLocal(method: Method, { receiver, document }: Access, proxy: object): Method {
    // A proxy lacks the private fields.
    const self = classify(receiver!) === 'opaque' ? receiver : proxy
    return new Proxy(method, {
      apply: (_, _receiver, args) =>
        callTestMethod(args, (received) => {
          document?.prepareWrite()()
          if (document) this.values.shared.watch(document.target, document.source.method, 'direct')
          return Reflect.apply(method, self, received)
        }),
    })
  }

  /** Runs a method by a request and a reply. */
  private call(
    target: object,
    access: Access,
    args: unknown[] | null,
    apply: (args: unknown[]) => unknown,
  ): Promise<unknown> {
    const member = this.nameMember(access)
    const caller = findCurrentNode()
    if (caller?.run !== this.context.run) {
      const error = new UsageError(
        `${member}() was called after its run had ended. Create the code that uses a fake inside the test body.`,
      )
      throw caller?.run.refuse(error) ?? error
    }
    if (caller.run.isOver) return new Promise(() => {})
    if (caller === this.pool.server) return Promise.resolve(apply(args ?? []))
    if (isInCondition())
      this.refuse(
        `${member}() was called in sim.until or sim.always, which cannot wait for a reply. Read the state of the object that you passed to sim.fake.`,
      )
    const use = this.prepare(caller, access, args ?? [], {
      keys: access.path.keys,
      code: '',
      variant: '',
    })
    const { values, context } = this
    const deliver = values.prepareDelivery(use, use, true)
    context.usage.noteMethod(this.name, true)
    const own = use.session?.connection
    const connection = own?.caller === caller ? own : this.pool.acquire(caller)
    if (use.session) use.session.hasCalls = true
    const message = createRequest(access.path, args)
    const abortable =
      use.signal && new AbortableCall(this.fake, use, message.type, target, () => apply(use.args))
    let updateArguments = () => {}
    let hasStarted = false
    const execute = async () => {
      deliver()
      values.shared.countRunning(use.shared, access.receiver, 1)
      const collectChanges = values.watchArguments(use)
      const checkReceiver = values.shared.watchMethod(access.receiver, access.key)
      use.connection = connection
      hasStarted = true
      try {
        const result = await this.requirePromise(() => apply(use.args), member)
        abortable?.noteResult(result)
        if (use.endsSession) use.session!.end!(access.key!)
        updateArguments = collectChanges()
        return values.toCaller(result, use, 'reply')
      } finally {
        checkReceiver()
        values.shared.countRunning(use.shared, access.receiver, -1)
        // The objects of an aborted transaction stay unusable.
        if (!connection.isLost) use.connection = null
        use.isRunning = false
      }
    }
    const onReply = () => {
      abortable?.finish()
      updateArguments()
      access.document?.refresh()
    }
    const onLoss = () => {
      abortable?.finish()
      if (access.document?.source.isDraft === false && connection.isLost)
        context.usage.noteFailedRowMethod(this.name, use.name)
      if (use.endsSession) use.session!.close!(access.key, () => hasStarted || apply(use.args))
      for (const session of use.startedSessions) session.close!()
    }
    const reply =
      abortable?.start() ??
      this.pool.call(connection, {
        message,
        origin: use.origin,
        execute: abortable ? () => abortable.run(execute) : execute,
        onReply,
        onLoss,
        onStart: (abort) => abortable?.watch(abort),
      })
    caller.unawaited?.add(reply)
    return reply
  }

  private runAtOnce(access: Access, args: unknown[], apply: (args: unknown[]) => unknown): unknown {
    const { run, discoveries, usage } = this.context
    const caller = findCurrentNode()
    if (caller?.run !== run || run.isOver || caller === this.pool.server) {
      const result = apply(args)
      return caller === null || caller.run === run ? result : this.values.view(result, access)
    }
    asProgram(caller)?.boundary.beginSynchronousUse()
    const use = this.prepare(caller, access, args, appendArguments(access.path, args))
    if (use.endsSession && use.session!.connection?.isLost)
      return use.session!.close!(access.key, () => apply(use.args))
    usage.noteMethod(this.name, false)
    this.values.prepareDelivery(use, use, false)()
    const collectChanges = this.values.watchArguments(use)
    try {
      const execute = () => runWithOwner(this.pool.server ?? caller, () => apply(use.args))
      const result = this.attributeChanges(access, execute)
      if (types.isPromise(result)) {
        if (listOwnMethods(result).length > 0)
          this.refuse(
            `${this.nameMember(access)}() returned a promise with further methods, whose work has begun before its request is complete. Return an object that does the work in a method named then.`,
          )
        this.recordDiscovery(caller, createRequest(access.path, args), result)
        throw discoveries.addAndRestart(this.nameMember(access), run)
      }
      if (use.endsSession) use.session!.end!(access.key!)
      collectChanges()()
      access.document?.refresh()
      return this.values.toCaller(result, use, 'synchronous')
    } finally {
      use.isRunning = false
    }
  }

  private recordDiscovery(
    caller: Incarnation,
    request: AnyMessage,
    result: Promise<unknown>,
  ): void {
    const recordResult = (isThrown: boolean) => (value: unknown) =>
      this.pool.record(caller, 'discovery', request.type, createReply(value, isThrown))
    this.pool.record(caller, 'request', request.type, request)
    result.then(recordResult(false), recordResult(true))
  }

  /** A row's synchronous method changes it for the service, unless it leads to a part of the fake. */
  private attributeChanges({ document, key }: Access, execute: () => unknown): unknown {
    const { sharing } = this.context
    if (document === undefined) return sharing.runAs('fake', execute)
    this.values.shared.watch(document.target, document.source.method, 'methods')
    const isPart = (result: unknown) =>
      isReference(result) && result !== document.target && this.context.classes.isRemote(result)
    const checkReceiver = this.values.shared.watchMethod(document.target, key)
    const result = sharing.runAs(
      'service',
      () => this.values.shared.runMethod(document.target, execute),
      isPart,
    )
    if (!isPart(result)) checkReceiver()
    return result
  }

  private prepare(
    caller: Incarnation,
    access: Access,
    args: unknown[],
    resultPath: MemberPath,
  ): MethodUse {
    const { path, session, receiver, key = '', origin, document } = access
    const use: MethodUse = {
      name: nameMethod(path),
      caller,
      origin: origin ?? captureOrigin(caller),
      isRunning: true,
      hasAsyncCallback: false,
      connection: null,
      startCallback: (values) => this.values.startCallback(values, use),
      access,
      documents: document ? [document] : [],
      shared: new Set(),
      signal: undefined,
      resultPath,
      copies: new Map(),
      startedSessions: [],
      args,
      session,
      endsSession: false,
    }
    use.args = args.map((value) => this.values.toFake(value, use, use, use.copies))
    use.signal = findSignal(use) ?? access.signal
    use.endsSession = use.session?.isEndedBy?.(key, [receiver, ...use.args]) ?? false
    asProgram(caller)?.listeners.noteCall(use)
    return use
  }

  /** A run in which the method returns no promise must not depend on one in which it did. */
  private requirePromise(apply: () => unknown, member: string): unknown {
    try {
      const result = apply()
      if (isThenable(result)) this.confirmedMethods.add(member)
      return result
    } finally {
      if (!this.confirmedMethods.has(member))
        this.refuse(
          `${member}() returns a promise only sometimes, and otherwise returns or throws at once. Declare it async.`,
        )
    }
  }

  private nameMember({ path, key }: Access): string {
    return `${this.name}.${nameMethod(path)}${typeof key === 'symbol' ? `[${key.description}]` : ''}`
  }

  private refuse(message: string): never {
    throw this.context.run.refuse(new UsageError(message))
  }
}

function captureOrigin(caller: Incarnation): CapturedStack | null {
  if (!caller.run.isDiagnostic && !caller.describer) return null
  return asProgram(caller)?.boundary.captureStack() ?? captureStack()
}
