// An addon reaches real files and sockets below all other guards, so simulated code may call only
// those that are known or listed. The functions, classes and methods of the others are replaced as
// they load. Addons often define these as read-only, so the replacements are copies and not proxies.

import { basename } from 'node:path'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { findAddonPackage, isAddonAllowed } from '../../shared/known-addons.ts'
import { isCalledByLoader } from '../module-loaders.ts'
import { isInFinishHook } from '../node/finish-hooks.ts'
import { findCurrentNode, importOrderAdvice } from '../node/incarnation.ts'
import { type AnyFunction, wrap } from '../node/wrappers.ts'
import { findLeftoverCode } from '../real-sockets/leftover-code.ts'
import { testRunner } from '../run/test-runner.ts'
import { wrapIfBetterSqlite3 } from './sqlite.ts'

/** The option `addons` of the latest test. Tests run one after another. */
let listedAddons: readonly string[] = []

/** A module may have copied the functions of these before they could be replaced. */
const earlyAddons = new Set<string>()

const replacements = new WeakMap<object, object>()

const describeOption = (name: string) =>
  `If it only computes, and uses no files or sockets, add the option addons: ['${name}'].`

/** @throws UsageError if an addon that is not allowed was loaded before lightcone. */
export function allowAddons(names: readonly string[] = []): void {
  listedAddons = names
  const name = [...earlyAddons].find((it) => !isAddonAllowed(it, names, 'inline'))
  // Modules that are loaded after lightcone have no unguarded copy of an addon.
  if (name !== undefined && !testRunner.loadsLightconeFirst)
    throw new UsageError(
      `The native addon of ${name} was loaded before lightcone, which cannot keep a run from changing real data through it. ${importOrderAdvice} ${describeOption(name)}`,
    )
}

function checkCall(name: string): void {
  if (isAddonAllowed(name, listedAddons, 'inline')) return
  const code = findCurrentNode() ?? findLeftoverCode()
  if (code && !isInFinishHook() && !isCalledByLoader())
    throw code.refuse(
      `called the native addon of ${name}`,
      `${describeOption(name)} Otherwise replace the package with a fake.`,
    )
}

const isAddonFunction = (value: unknown): value is AnyFunction =>
  typeof value === 'function' &&
  Function.prototype.toString.call(value).endsWith('[native code] }') &&
  Reflect.get(globalThis, value.name) !== value

function guardFunction(original: AnyFunction, name: string): object {
  function guarded(this: unknown, ...args: unknown[]): unknown {
    checkCall(name)
    const target: unknown = new.target
    if (target) return Reflect.construct(original, args, target === guarded ? original : new.target)
    const result = Reflect.apply(original, this, args)
    // An addon need not export the class of its handles.
    const type = typeof result === 'object' && result && Object.getPrototypeOf(result)?.constructor
    if (isAddonFunction(type)) Reflect.setPrototypeOf(result, guardValue(type, name).prototype)
    return result
  }
  replacements.set(original, guarded).set(guarded, guarded)
  // Instances get the original's prototype, also if the addon constructs them.
  if (original.prototype) Reflect.set(original, 'prototype', guardObject(original.prototype, name))
  return Object.defineProperties(guarded, guardMembers(original, name))
}

function guardMembers(owner: object, name: string): PropertyDescriptorMap {
  const members: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(owner)
  for (const member of Reflect.ownKeys(members).map((key) => members[key]!))
    for (const part of ['value', 'get', 'set'] as const)
      if (member[part]) member[part] = guardValue(member[part], name)
  return members
}

/** Changes the object in place if it can. Otherwise it returns a copy. */
function guardObject(owner: object, name: string): object {
  replacements.set(owner, owner)
  const members = guardMembers(owner, name)
  const isChanged = (key: PropertyKey) => Reflect.defineProperty(owner, key, members[key]!)
  const result = Reflect.ownKeys(members).every(isChanged) ? owner : Object.create(owner, members)
  replacements.set(owner, result).set(result, result)
  return result
}

function guardValue<Value>(value: Value, name: string): Value {
  if (replacements.has(value as object)) return replacements.get(value as object) as Value
  if (isAddonFunction(value)) return guardFunction(value, name) as Value
  const isNamespace = Object(value) === value && Object.getPrototypeOf(value) === Object.prototype
  return isNamespace ? (guardObject(value as object, name) as Value) : value
}

/** Returns the name by which the option lists the addon. */
function guardModule(module: NodeJS.Module, path: string): string {
  const name = findAddonPackage(path) ?? basename(path)
  wrapIfBetterSqlite3(module)
  if (!isAddonAllowed(name, [], 'inline')) module.exports = guardValue(module.exports, name)
  return name
}

let isInstalled = false

export function guardAddons(): void {
  if (isInstalled) return
  isInstalled = true
  for (const [path, module] of Object.entries(libraryRequire.cache))
    if (module && path.endsWith('.node')) earlyAddons.add(guardModule(module, path))
  wrap(process, 'dlopen', {
    apply(dlopen, self, args: [NodeJS.Module, string]) {
      Reflect.apply(dlopen, self, args)
      guardModule(args[0], args[1])
    },
  })
}
