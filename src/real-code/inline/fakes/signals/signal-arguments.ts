import { builtInName, classify, isObject } from '../../../../simulator/data/kind.ts'
import { readCode } from '../../../../simulator/data/source-text.ts'
import { asProgram } from '../../programs/program-caller.ts'
import { type Method, readField } from '../../values.ts'
import type { MethodUse } from '../method-use.ts'

const signalFields = ['signal', 'abortSignal']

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
  const [, parameters, body = ''] = /^[\w$\s]*\(([\w$\s,]*)\)(.*)/s.exec(readCode(method)) ?? []
  if (parameters === undefined || /\barguments\b|\beval\(|\[native code\]/.test(body)) return true
  const usedNames = new Set(body.match(/[\w$]+/g))
  return parameters
    .split(',')
    .flatMap((name, index) => (usedNames.has(name.trim()) ? [args[index]] : []))
    .some((value) => readSignal(value) !== undefined || isRequest(value))
}

/** Lists the names under which a caller has passed a signal. */
export function listSignalFields(args: readonly unknown[]): string[] {
  return signalFields.filter((name) =>
    args.some((value) => isObject(value) && readField(value, name) instanceof AbortSignal),
  )
}

/**
 * For a probe: offers the signal of a call's options under both names. The returned function tells
 * whether the method has read only the name that its caller did not use.
 */
export function watchSignalFields(args: readonly unknown[], signal: AbortSignal): () => boolean {
  const options = args.find((value) => readSignal(value) === signal)
  if (!isObject(options) || classify(options) !== 'record') return () => false
  const given = listSignalFields([options])
  const read = new Set<string>()
  for (const name of signalFields)
    Reflect.defineProperty(options, name, {
      get() {
        read.add(name)
        return signal
      },
    })
  return () => read.size > 0 && !given.some((name) => read.has(name))
}

function readSignal(value: unknown): AbortSignal | undefined {
  if (!isObject(value)) return undefined
  const candidates = [value, ...signalFields.map((name) => readField(value, name))]
  return candidates.find((candidate) => candidate instanceof AbortSignal)
}

/** A program has a class of its own. */
function isRequest(value: unknown): value is Request {
  return builtInName(value) === 'Request' && Object(value).signal instanceof AbortSignal
}
