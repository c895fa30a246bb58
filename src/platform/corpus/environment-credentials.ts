// Async code and handlers see the variables of their machine, which in CI hold real credentials. A run
// may use one without its name, as in the path of a URL, so these are known before any run names them.

import { serialize } from '../../simulator/data/serialize.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { commonValue, isCredential, ordinaryValue } from '../../simulator/trace/credentials.ts'
import { findNamedCredentials } from '../../simulator/trace/named-credentials.ts'

/**
 * Maps each credential to its variable, by the same names as in a program's `env`. A value such as
 * `postgres` or `true` is left out: the test may not use the variable at all, but still have that word.
 */
export function readEnvironmentCredentials(): Map<string, string> {
  const credentials = new Map<string, string>()
  for (const [name, text = ''] of Object.entries(process.env)) {
    const values = isCredential(['settings', name])
      ? [text]
      : findNamedCredentials(text).map(({ credential }) => credential)
    for (const value of values) if (isDistinctive(value)) credentials.set(value, name)
  }
  return credentials
}

/** Assigning `undefined` to a variable, as a test may to restore one, stores that word. */
function isDistinctive(value: string): boolean {
  return !commonValue.test(value) && !ordinaryValue.test(value) && value !== 'undefined'
}

/** Returns a variable whose credential is in the user's own data of a plan. */
export function findLeakedVariable({ operations, parameters, initial }: Plan): string | undefined {
  const credentials = [...readEnvironmentCredentials()]
  if (credentials.length === 0) return undefined
  const json = serialize([operations, parameters, initial])
  return credentials.find(([value]) => json.includes(JSON.stringify(value).slice(1, -1)))?.[1]
}
