import { builtInName, isObject } from '../../../simulator/data/kind.ts'
import { asProgram } from '../../programs/program-caller.ts'
import type { MethodUse } from '../method-use.ts'
import { type Method, readField } from '../values.ts'

/** Finds the signal of a call. As in `fetch`, that of the options overrides that of a `Request`. */
export function findSignal({ args, caller }: MethodUse): AbortSignal | undefined {
  const given = args.map(readSignal).find(Boolean)
  if (given !== undefined) return given
  const signal = args.find(isRequest)?.signal
  const mirrored = signal && asProgram(caller)?.boundary.values.toFake(signal)
  return (mirrored as AbortSignal | undefined) ?? signal
}

/** False only if the method has plain parameters, and uses none of those that carry a signal. */
export function canReadSignal(method: Method, args: readonly unknown[]): boolean {
  const source = Function.prototype.toString.call(method)
  const [, parameters, body = ''] = /^[\w$\s]*\(([\w$\s,]*)\)(.*)/s.exec(source) ?? []
  if (parameters === undefined || /\barguments\b|\[native code\]/.test(body)) return true
  const usedNames = new Set(body.match(/[\w$]+/g))
  return parameters
    .split(',')
    .flatMap((name, index) => (usedNames.has(name.trim()) ? [args[index]] : []))
    .some((value) => readSignal(value) !== undefined || isRequest(value))
}

function readSignal(value: unknown): AbortSignal | undefined {
  if (!isObject(value)) return undefined
  const candidates = [value, readField(value, 'signal'), readField(value, 'abortSignal')]
  return candidates.find((candidate) => candidate instanceof AbortSignal)
}

/** A program has a class of its own. */
function isRequest(value: unknown): value is Request {
  return builtInName(value) === 'Request' && Object(value).signal instanceof AbortSignal
}
