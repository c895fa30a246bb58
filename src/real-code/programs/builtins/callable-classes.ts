import { currentProcess } from '../emulated-process.ts'
import { share } from '../realm/patches.ts'

/**
 * Makes a class callable without `new`, like Node.js's classes. A class cannot initialize an
 * existing object, so the old style of inheritance, `Class.call(this)`, is refused.
 */
export function makeCallable<Class extends abstract new (...args: never[]) => object>(
  target: Class,
): Class {
  // The callable form is the `constructor` of the instances, so each class has only one.
  if (target.prototype.constructor === target)
    target.prototype.constructor = new Proxy(share(target), {
      apply: (_, receiver, args) =>
        receiver instanceof target
          ? currentProcess().abortUnsupported(`${target.name}.call(this)`, 'extend it with class')
          : Reflect.construct(target, args),
    })
  return target.prototype.constructor
}
