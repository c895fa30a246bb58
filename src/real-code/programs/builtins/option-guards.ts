// Applies the table of refused options to the emulated modules.

import { promisify } from 'node:util'
import { createOptionCheck } from '../../shared/refused-options.ts'
import { currentProcess } from '../emulated-process.ts'
import type { AnyFunction } from './callbacks.ts'

/** Maps a function, and its guard too, to that guard. Aliases therefore stay identical. */
const guards = new WeakMap<object, AnyFunction>()

function guard(api: string, target: AnyFunction): AnyFunction {
  const findRefused = createOptionCheck(api)
  if (findRefused === undefined || guards.has(target)) return guards.get(target) ?? target
  const check = (args: unknown[]) => {
    const feature = findRefused(args)
    if (feature !== undefined) currentProcess().refuseApi(feature, 'leave it out in the simulator')
    return args
  }
  const guarded = new Proxy(target, {
    apply: (_, receiver, args) => Reflect.apply(target, receiver, check(args)),
    construct: (_, args, newTarget) => Reflect.construct(target, check(args), newTarget),
  })
  guards.set(target, guarded).set(guarded, guarded)
  if (target.prototype?.constructor === target) target.prototype.constructor = guarded
  const promiseForm = Reflect.get(target, promisify.custom)
  if (promiseForm) Reflect.set(target, promisify.custom, guard(api, promiseForm))
  return guarded
}

/**
 * Makes the functions of `owner`, and the methods of its classes, refuse their unsupported options.
 * @param prefix precedes a function's name, as in `net.`
 */
export function guardOptions(prefix: string, owner: object): void {
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value !== 'function' || key === 'constructor') continue
    if (/^[A-Z]/.test(key) && value.prototype) guardOptions(`${prefix}${key}#`, value.prototype)
    const guarded = guard(prefix + key, value)
    if (guarded !== value) Reflect.set(owner, key, guarded)
  }
}
