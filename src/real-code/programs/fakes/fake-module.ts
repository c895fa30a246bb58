// Presents the client of a fake as the exports of a module, for `import`, `require`, and the interop
// helpers that TypeScript, Babel and esbuild generate.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Boundary } from '../../shared/fakes/boundary.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'

/** `await` and `JSON.stringify` look for these on any object. */
const optionalNames = new Set(['then', 'toJSON'])

const getLoadedFakes = perProcess(() => new Map<string, object>())

/** Returns `undefined` unless a fake replaces the module. */
export function findFakeModule(specifier: string, boundary: Boundary): object | undefined {
  const name = specifier.replace(/^node:/, '')
  const client = boundary.caller.loadModule(name)
  return (
    client && getOrCreate(getLoadedFakes(), name, () => createFakeModule(name, client, boundary))
  )
}

function createFakeModule(specifier: string, client: object, { caller }: Boundary): object {
  // The helpers copy own properties, so the methods of the fake's class must be among them.
  const members = typeof client === 'function' ? Function.prototype.bind.call(client, null) : {}
  const exports: object = new Proxy(members, {
    get(_, name) {
      if (name in members) return members[name]
      if (
        name in client ||
        typeof name === 'symbol' ||
        optionalNames.has(name) ||
        currentProcess().isProbing
      )
        return Reflect.get(client, name)
      throw caller.refuse(
        `read the export ${name}, which the fake for '${specifier}' lacks,`,
        'Add it to the object that you pass to sim.fake. If it is optional, set it to undefined.',
      )
    },
    construct: (_, args, newTarget) =>
      Reflect.construct(
        client as typeof Object,
        args,
        newTarget === exports ? (client as typeof Object) : newTarget,
      ),
  })
  for (const name of listMembers(client))
    Object.defineProperty(members, name, {
      get: () => Reflect.get(client, name),
      set: (value) => Reflect.set(client, name, value),
      enumerable: true,
      configurable: true,
    })
  if (!('default' in client)) Object.defineProperty(members, 'default', { value: exports })
  Object.defineProperty(members, '__esModule', { value: true })
  return exports
}

/** Lists own and inherited names, except those that the language gives to objects and functions. */
function listMembers(owner: object | null): string[] {
  if (owner === null) return []
  const builtIn = typeof owner === 'function' ? Object.getPrototypeOf(Object) : Object.prototype
  return [
    ...Object.getOwnPropertyNames(owner).filter(
      (name) => !(name in builtIn) && name !== 'prototype',
    ),
    ...listMembers(Object.getPrototypeOf(owner)),
  ]
}
