// Reaches the parts of Node's built-in modules that a plain import does not.

import type { Runtime } from 'node:inspector'
import { post } from '../run/inspector.ts'
import { withoutWarnings } from '../without-warnings.ts'

/** Returns the native functions behind a module; `null` if this Node.js does not give them out. */
export function loadBinding(name: string): object | null {
  try {
    return withoutWarnings(() => Reflect.get(process, 'binding')(name))
  } catch {
    return null
  }
}

/**
 * Updates the named imports of a module that needs the prefix `node:`. `syncBuiltinESMExports` skips
 * those, so the inspector finds Node's table of modules among the variables of that function.
 * @returns Whether it succeeded.
 */
export function syncPrefixedExports(name: string): boolean {
  const inspect = (value: Runtime.RemoteObject | undefined) =>
    post<Runtime.GetPropertiesReturnType>('Runtime.getProperties', { objectId: value?.objectId })
  try {
    const { result: sync } = post<Runtime.EvaluateReturnType>('Runtime.evaluate', {
      expression: "process.getBuiltinModule('node:module').syncBuiltinESMExports",
    })
    const scopes = inspect(sync).internalProperties?.find((it) => it.name === '[[Scopes]]')
    const { exceptionDetails } = post<Runtime.CallFunctionOnReturnType>('Runtime.callFunctionOn', {
      objectId: scopes?.value?.objectId,
      functionDeclaration: `function () { this[0].object.BuiltinModule.map.get('${name}').syncExports() }`,
    })
    return exceptionDetails === undefined
  } catch {
    return false
  }
}
