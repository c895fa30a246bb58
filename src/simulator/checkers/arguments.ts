import * as is from '../options/checks.ts'
import { invalidValue } from '../options/messages.ts'

const isKind = (value: unknown) =>
  typeof (value as { kind?: unknown } | null | undefined)?.kind === 'string'

/**
 * Validates the arguments of a property constructor such as `always`.
 * @param kinds a node kind, or a record of node kinds
 * @param callbacks the arguments that must be functions, keyed by name
 */
export function validateProperty(
  constructorName: string,
  name: string,
  kinds: unknown,
  callbacks: Readonly<Record<string, unknown>> = {},
): void {
  is.name()(name, `the first argument of ${constructorName}(name, …)`)
  const call = `${constructorName}('${name}', …)`
  const kindList = is.isObject(kinds) ? Object.values(kinds) : []
  if (!isKind(kinds) && !(kindList.length > 0 && kindList.every(isKind)))
    throw invalidValue(
      `the second argument of ${call}`,
      'a kind of node, as defineNode returns it',
      kinds,
    )
  for (const [role, value] of Object.entries(callbacks))
    is.callback()(value, `the ${role} of ${call}`)
}
