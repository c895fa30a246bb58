import { types } from 'node:util'
import { findFunctionLocation } from '../../../real-code/inline/report/hidden-values.ts'

/** A node's value, and the parts nearest to it. */
const objectsMax = 50

/** Returns V8's ids of the scripts that define the classes and methods of nodes' values. */
export function findClassScripts(values: readonly unknown[]): Set<string> {
  const functions = new Map(
    values.flatMap(listFunctions).map((each) => [Function.prototype.toString.call(each), each]),
  )
  return new Set(
    [...functions].flatMap(([source, each]) =>
      source.endsWith('[native code] }') ? [] : (findFunctionLocation(each)?.scriptId ?? []),
    ),
  )
}

/** Calls no getter and no trap of a proxy. */
function listFunctions(root: unknown): object[] {
  const reached = new Set([root])
  let objectCount = 0
  for (const value of reached) {
    if (!hasMembers(value) || ++objectCount > objectsMax) continue
    reached.add(Object.getPrototypeOf(value))
    const members = Object.getOwnPropertyDescriptors(value)
    // One function of a class locates all its methods.
    if (Object.hasOwn(members, 'constructor')) reached.add(Object(members.constructor).value)
    else for (const member of Object.values(members)) reached.add(member.value)
  }
  return [...reached].filter((value) => typeof value === 'function')
}

function hasMembers(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false
  return !Array.isArray(value) && !ArrayBuffer.isView(value)
}
