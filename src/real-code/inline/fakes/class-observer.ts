// An instance without `async` methods is usually an entity, but may be a part of the fake, such as
// a database whose `collection()` leads to its data. Only a call shows which. So the methods of its
// class are observed for the rest of the run. A proxy in its place would lack its private fields.

import { EventEmitter } from 'node:events'
import { types } from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { className, isObject, listChildren } from '../../../simulator/data/kind.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { callTestMethod } from '../programs/program-caller.ts'
import type { RunState } from '../run/run-state.ts'
import {
  asyncWrappers,
  canCopy,
  hasBehaviour,
  isAsyncMethod,
  isClassInstance,
  isReference,
  listOwnMethods,
  listPrototypes,
  type Method,
} from '../values.ts'
import type { FakeDiscoveries } from './fake-discoveries.ts'

export class ClassObserver {
  private readonly run: RunState
  private readonly discoveries: FakeDiscoveries
  private readonly instances = new WeakSet<object>()
  private readonly prototypes = new Set<object>()
  private readonly programPrototypes = new Set<object>()
  private readonly useCounts = new Map<object, number>()
  private readonly asyncListeners = new WeakMap<object, () => void>()
  /** The instances of which a method has returned no value, until their fields are next read. */
  readonly commandReceivers = new WeakSet<object>()
  /** The proxies of all fakes. */
  readonly clients = new WeakSet<object>()

  constructor(run: RunState, discoveries: FakeDiscoveries) {
    this.run = run
    this.discoveries = discoveries
  }

  /** Whether an object must stay on the fake's node, and be reached through a proxy. */
  isRemote(value: object): boolean {
    return hasBehaviour(value) || (isClassInstance(value) && this.discoveries.has(nameClass(value)))
  }

  /** Whether a value is or contains such an object. If not, its instances are now observed. */
  containsRemote(value: unknown, visited = new Set<object>()): boolean {
    if (!isReference(value) || visited.has(value)) return false
    if (this.isRemote(value)) return true
    visited.add(value)
    this.observe(value)
    const children = isClassInstance(value) ? Object.values(value) : listChildren(value)
    return children.some((child) => this.containsRemote(child, visited))
  }

  /** Call it for each object that a caller gets without a proxy. */
  observe(value: object): void {
    if (!isClassInstance(value) || this.run.isOver || this.isCopied(value)) return
    if (this.programPrototypes.has(Object.getPrototypeOf(value))) return
    this.instances.add(value)
    this.wrapMethods(value)
  }

  /** Call it for each object that a program passes. A class that no fake has given it is its own. */
  noteFromProgram(value: object): void {
    if (!isClassInstance(value)) return
    for (const prototype of listPrototypes(value))
      if (!this.prototypes.has(prototype)) this.programPrototypes.add(prototype)
  }

  /** Whether an instance is copied despite its async methods, because its class is an entity's. */
  isCopied(value: object): boolean {
    return hasOnlyPublicState(value) && this.discoveries.has(nameEntity(value))
  }

  /** Restarts the test, unless the instance cannot be copied or already is. */
  copyFromNowOn(value: object): void {
    if (hasOnlyPublicState(value) && !this.isCopied(value))
      this.discoveries.addAndRestart(nameEntity(value), this.run)
  }

  /** Whether its class works with a fake, as a consumer does: it has a client, or a fake drives it. */
  isActive(value: object): boolean {
    return this.discoveries.has(nameActive(value))
  }

  noteActive(value: object): void {
    this.discoveries.add(nameActive(value))
  }

  /** Counts the calls of an instance's synchronous methods, which can change its private fields. */
  countUses(value: object): number {
    return getOrCreate(this.useCounts, value, () => {
      this.wrapMethods(value)
      return 0
    })
  }

  /** Calls `listener` whenever an async method of the instance starts. */
  watchAsyncMethods(value: object, listener: () => void): void {
    this.asyncListeners.set(value, listener)
    const apply = (method: Method, receiver: object, args: unknown[]) => {
      this.asyncListeners.get(receiver)?.()
      return Reflect.apply(method, receiver, args)
    }
    for (const prototype of listPrototypes(value))
      for (const [name, method] of listOwnMethods(prototype)) {
        if (!isAsyncMethod(method) || asyncWrappers.has(method)) continue
        const wrapper = new Proxy(method, { apply })
        asyncWrappers.add(wrapper)
        this.replaceMethod(prototype, name, wrapper)
      }
  }

  private replaceMethod(prototype: object, name: string, wrapper: Method): void {
    if (this.run.isOver) return
    const method: unknown = Reflect.get(prototype, name)
    Reflect.set(prototype, name, wrapper)
    this.run.cleanups.push(() => Reflect.set(prototype, name, method))
  }

  private wrapMethods(value: object): void {
    for (const prototype of listPrototypes(value)) {
      if (this.prototypes.has(prototype) || prototype === EventEmitter.prototype) continue
      this.prototypes.add(prototype)
      for (const [name, method] of listOwnMethods(prototype)) {
        if (types.isAsyncFunction(method) || asyncWrappers.has(method)) continue
        this.replaceMethod(
          prototype,
          name,
          this.wrap(method, this.programPrototypes.has(prototype)),
        )
      }
    }
  }

  private noteUse(instance: object): void {
    const count = this.useCounts.get(instance)
    if (count !== undefined) this.useCounts.set(instance, count + 1)
  }

  private wrap(method: Method, isOfProgram: boolean): Method {
    return new Proxy(method, {
      apply: (_, receiver, args) => {
        // The method may call a fake, which compares its receiver.
        this.noteUse(receiver)
        const apply = (received: unknown[]) => Reflect.apply(method, receiver, received)
        const result = isOfProgram ? apply(args) : callTestMethod(args, apply)
        this.noteUse(receiver)
        if (this.useCounts.has(receiver) && (result === undefined || result === receiver))
          this.commandReceivers.add(receiver)
        if (!this.instances.has(receiver) || !isObject(result) || this.run.isOver) return result
        if (Symbol.iterator in result) return result
        if (isThenable(result) || this.isRemote(result))
          throw this.discoveries.addAndRestart(nameClass(receiver), this.run)
        this.observe(result)
        return result
      },
    })
  }
}

const nameClass = (instance: object) => `A method of ${className(instance)}`
const nameEntity = (instance: object) => `The entity ${identifyClass(instance)}`
const nameActive = (instance: object) => `The collaborator ${identifyClass(instance)}`

/** A class may be created again in each run, and may have the name of another. */
function identifyClass(instance: object): string {
  const members = Object.getOwnPropertyNames(Object.getPrototypeOf(instance) ?? {})
  return `${className(instance)} with ${members.join(', ')}`
}

/** A function in a field, or a listener, would go on using the original. */
function hasOnlyPublicState(value: object): boolean {
  if (typeof value === 'function' || types.isProxy(value) || value instanceof EventEmitter)
    return false
  return isClassInstance(value) && canCopy(value) && listOwnMethods(value).length === 0
}
