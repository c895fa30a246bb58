// Reads what JavaScript hides, for failure explanations: private fields, and the variables that a
// function has captured. V8's inspector supplies both synchronously. Nothing here runs the user's
// code, so getters and proxies are skipped.

import type { Debugger, Runtime, Session } from 'node:inspector'
import { types } from 'node:util'
import { readCode } from '../../../simulator/data/source-text.ts'
import { post } from '../run/inspector.ts'
import { ignoreLeaks, runOutsideNodes } from '../run/ownership.ts'

export type Entry = readonly [name: string, value: unknown]

export function listPrivateFields(object: object): Entry[] {
  if (!mayHavePrivateFields(object)) return []
  return inspect(object, (id) => listEntries(id, getProperties(id).privateProperties))
}

/**
 * Like `listPrivateFields` for many instances of one class, with a fixed number of requests. The
 * result ends early at an instance that lacks a field, or has two of one name.
 */
export function listPrivateFieldsOfAll(instances: readonly object[]): Entry[][] {
  if (!mayHavePrivateFields(instances[0]!)) return []
  const members = inspect(instances[0]!, (id) => getProperties(id).privateProperties ?? [])
  // The first instance may be under construction, or may come from `Object.create`.
  if (members.length === 0 || members.length < listPrivateFields(instances.at(-1)!).length)
    return []
  const entries = members.map(
    ({ name, value }) => `['${name}', ${value ? `${slot}.current.${name}` : 'undefined'}]`,
  )
  const results: Entry[][] = []
  globals[Symbol.for(slotName)] = { instances, results }
  evaluateAsConsole(
    `while (${slot}.current = ${slot}.instances[${slot}.results.length]) ${slot}.results.push([${entries}])`,
  )
  delete globals[Symbol.for(slotName)]
  return results
}

let consoleSession: Session | undefined

/**
 * In REPL mode, V8 lets code outside any block or function read `object.#name`. The code runs at
 * once, but the reply comes through a promise, and is ignored.
 */
function evaluateAsConsole(expression: string): void {
  runOutsideNodes(() => {
    if (!consoleSession) {
      consoleSession = new (process.getBuiltinModule('node:inspector').Session)()
      consoleSession.connect()
    }
    const options = { expression, replMode: true, silent: true, objectGroup: slotName }
    consoleSession.post('Runtime.releaseObjectGroup', { objectGroup: slotName })
    consoleSession.post('Runtime.evaluate', options)
  })
}

/**
 * Lists the variables of enclosing functions and blocks that a function uses, innermost first.
 * @param includesSiblings Whether to add those of its innermost scope that only other functions use.
 */
export function listCapturedVariables(
  task: object,
  includesSiblings = false,
  scopeKinds = /^(?:Block|Closure|Catch)/,
): Entry[] {
  const names = new Set(readCode(task).match(/(?<![\w$]|[^.]\.)[\w$]+/g))
  return inspect(task, (id) =>
    listScopes(id)
      .filter(({ description }) => scopeKinds.test(description))
      .flatMap((scope, depth) =>
        Object.getOwnPropertyNames(scope.object)
          .filter((name) => names.delete(name) || (includesSiblings && depth === 0))
          .map((name): Entry => [name, readVariable(scope, name)]),
      ),
  )
}

/** An element of V8's `[[Scopes]]`. Its object has a copy of each variable. */
interface Scope {
  readonly description: string
  readonly object: Readonly<Record<string, unknown>>
}

/** Fetches the list itself, because the inspector is slow to describe every variable. */
function listScopes(functionId: string): Scope[] {
  const value = findInternalProperty(functionId, '[[Scopes]]')
  if (value === undefined) return []
  const [, scopes] = listEntries(functionId, [{ name: 'scopes', value }])[0]!
  return Array.from(scopes as ArrayLike<Scope>)
}

function readVariable({ object }: Scope, name: string): unknown {
  try {
    return object[name]
  } catch {
    // The variable has not been initialized yet.
    return undefined
  }
}

/** Lists the target and the handler of a proxy, and runs none of its traps. */
export function listProxyParts(proxy: object): unknown[] {
  const entries = inspect(proxy, (id) => listEntries(id, getProperties(id).internalProperties))
  return entries.map(([, value]) => value).filter((value) => Object(value) === value)
}

/** Returns `undefined` for a native or bound function. */
export function findFunctionLocation(task: object): Debugger.Location | undefined {
  return inspect(task, (id) => [findInternalProperty(id, '[[FunctionLocation]]')?.value])[0]
}

function findInternalProperty(objectId: string, name: string) {
  return getProperties(objectId).internalProperties?.find((it) => it.name === name)?.value
}

const privateFieldUsers = new WeakMap<object, boolean>()

/** Whether the code of one of an object's classes has a `#name`. */
export function mayHavePrivateFields(object: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(object)
  if (prototype === null || types.isProxy(prototype)) return false
  if (!privateFieldUsers.has(prototype)) {
    const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
    const code = typeof type === 'function' ? readCode(type) : ''
    privateFieldUsers.set(prototype, /#\w/.test(code) || mayHavePrivateFields(prototype))
  }
  return privateFieldUsers.get(prototype)!
}

/** The inspector refers to objects by id. Values pass to and from it through this global. */
const slotName = 'lightcone.inspected'
const slot = `globalThis[Symbol.for('${slotName}')]`
const globals = globalThis as Record<symbol, unknown>

/** Returns no entries where Node.js has no inspector, or may not use it. */
function inspect<Item>(value: object, read: (objectId: string) => Item[]): Item[] {
  globals[Symbol.for(slotName)] = value
  try {
    return ignoreLeaks(() => {
      const options = { expression: slot, objectGroup: slotName }
      const entries = read(
        post<Runtime.EvaluateReturnType>('Runtime.evaluate', options).result.objectId!,
      )
      post('Runtime.releaseObjectGroup', { objectGroup: slotName })
      return entries
    })
  } catch {
    return []
  } finally {
    delete globals[Symbol.for(slotName)]
  }
}

function getProperties(objectId: string) {
  type Result = Runtime.GetPropertiesReturnType & {
    readonly privateProperties?: Runtime.PropertyDescriptor[]
  }
  return post<Result>('Runtime.getProperties', { objectId, ownProperties: true })
}

/** @param ownerId Any object that is being inspected. */
function listEntries(
  ownerId: string,
  properties: readonly Runtime.InternalPropertyDescriptor[] = [],
): Entry[] {
  const isJson = (value?: Runtime.RemoteObject) => !value?.objectId && !value?.unserializableValue
  const others = properties
    .flatMap(({ value }) => (isJson(value) ? [] : [value!]))
    .map(({ objectId, unserializableValue }) => ({ objectId, unserializableValue }))
  if (others.length > 0) {
    const functionDeclaration = `(...values) => { ${slot} = values }`
    post('Runtime.callFunctionOn', { objectId: ownerId, functionDeclaration, arguments: others })
  }
  const fetched = globals[Symbol.for(slotName)] as unknown[]
  return properties.map(({ name, value }) => [name, isJson(value) ? value?.value : fetched.shift()])
}
