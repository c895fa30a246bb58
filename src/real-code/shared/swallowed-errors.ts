// The uncaught errors that a listener on `process` takes, in programs and in inline nodes. A logger's
// listener often exits only after it has flushed, so an inline test waits for that before it passes.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { type Micros, seconds } from '../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { NodeEnvironment } from '../../simulator/node/node-environment.ts'

const exitDelayMax = seconds(60)

interface Process {
  readonly hasExited: boolean
}

interface PossibleExit {
  readonly host: NodeInstance
  readonly incarnation: number
  readonly deadline: Micros
}

const possibleExits = new WeakMap<NodeEnvironment, Map<Process, PossibleExit>>()

/** A program may throw any value, including one that cannot be converted to a string. */
export function describeThrown(error: unknown): string {
  const text: unknown = Object(error) === error ? Object(error).message : String(error)
  return typeof text === 'string' ? text : 'an object without a message'
}

/** Neither a listener nor a supervisor hides these errors. Jest's have no name of their own. */
export function isAssertionError(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return (value as Error).name === 'AssertionError' || 'matcherResult' in value
}

export function noteSwallowedError(node: string, error: unknown): void {
  emitDiagnostic({
    code: 'swallowed-error',
    subject: node,
    message: `'${node}' had an uncaught error, which went to its listener on process: ${describeThrown(error)}`,
  })
}

/** Call it if a listener has started work that may end its process within `delay`. */
export function notePossibleExit(host: NodeInstance, owner: Process, delay = exitDelayMax): void {
  const { environment, incarnation } = host
  const exits = getOrCreate(possibleExits, environment, () => new Map())
  const deadline = Math.max(environment.now + delay, exits.get(owner)?.deadline ?? 0)
  exits.set(owner, { host, incarnation, deadline })
}

/** Whether `notePossibleExit` was called for the node since it last crashed. */
export function mayExit(node: NodeInstance): boolean {
  const exits = [...(possibleExits.get(node.environment)?.values() ?? [])]
  return exits.some(({ host, incarnation }) => host === node && incarnation === node.incarnation)
}

/** Returns the time until which a running process may exit because of an error; 0 if none may. */
export function findExitDeadline(environment: NodeEnvironment): Micros {
  let latest = 0
  for (const [owner, { host, incarnation, deadline }] of possibleExits.get(environment) ?? [])
    if (!owner.hasExited && host.incarnation === incarnation) latest = Math.max(latest, deadline)
  return latest
}
