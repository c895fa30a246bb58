// The text and the digest of a generated operation that is not JSON.
//
// A command may store what it saw in its run, and print that. `fc.constant` even gives the same
// object to every run. So a plan holds what an object was when it was first generated, and a report
// what it was after the reported run.

import { digest } from '../../../platform/compiler/files.ts'
import { getOrCreate, mapValues } from '../../../simulator/data/collections.ts'
import {
  isSmallTree,
  measureGraph,
  printingWalk,
  RepeatFinder,
  type Walk,
} from '../../../simulator/data/graph.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { FormattedValue, shortJson } from '../../../simulator/trace/short-json.ts'
import { type CommandWrapper, isCommand, isCommandList } from './commands.ts'

/** `fc.toStringMethod`. */
const toStringMethod = Symbol.for('fast-check/toStringMethod')

/** Leaves room for a list of commands. */
const textLengthMax = 1_000

const pristineObjects = new WeakMap<object, { text: string; fingerprint: string }>()

/** Describes an operation as it was generated. */
export function describeOperation(item: unknown): string {
  return format(item, (object) => getPristine(object).text)
}

/** Call it before a run. The result describes the operation as that run has left it. */
export function observeOperation(item: unknown, runs: CommandRuns): () => string {
  format(item, (object) => {
    if (isCommand(object)) runs.observe(object)
    return ''
  })
  return () =>
    format(item, (object) => (isCommand(object) ? runs.describe(object) : describeObject(object)))
}

/** What each command of `fc.commands` was after its own run, even if they share one object. */
export class CommandRuns {
  private readonly latestByCommand = new Map<object, CommandWrapper>()
  private readonly earlierTexts = new Map<CommandWrapper, string>()

  observe(wrapper: CommandWrapper): void {
    const { cmd, run } = wrapper
    const observedRun = (model: unknown, real: unknown) => {
      const earlier = this.latestByCommand.get(cmd)
      if (earlier !== undefined) this.earlierTexts.set(earlier, describeObject(cmd))
      this.latestByCommand.set(cmd, wrapper)
      return run.call(wrapper, model, real)
    }
    Object.defineProperty(wrapper, 'run', { value: observedRun, configurable: true })
  }

  describe(wrapper: CommandWrapper): string {
    if (this.latestByCommand.get(wrapper.cmd) === wrapper) return describeObject(wrapper)
    return this.earlierTexts.get(wrapper) ?? getPristine(wrapper).text
  }
}

export function computeDigest(item: unknown): string {
  const replaced = replaceObjects(item, (object) => getPristine(object).fingerprint)
  const text = shortJson(replaced, Infinity)
  return digest(text === shortJson(item, Infinity) ? computeFingerprint(item) : text)
}

/** Older saved failures hold the digest of the outermost value alone. */
export function hasDigest(item: unknown, expected: string): boolean {
  return expected === computeDigest(item) || expected === digest(computeFingerprint(item))
}

function format(item: unknown, describe: (object: object) => string): string {
  const replaced = replaceObjects(item, describe)
  if (replaced instanceof FormattedValue) return replaced.text
  const text = shortJson(replaced, textLengthMax)
  return isInstance(item) && !isCommandList(item) ? `${item.constructor.name} ${text}` : text
}

/** Whether a value can be walked along every path, as JSON is. */
export function isTree(value: unknown): boolean {
  const shape = isSmallTree(value) ? null : measureGraph(value, selectWalk(value))
  return !shape?.isCyclic && !shape?.isDense
}

/** Cyclic values are often dense, so they get a small budget. Saved failures depend on both. */
function selectWalk(value: unknown): Walk {
  return measureGraph(value, printingWalk).isCyclic ? printingWalk : {}
}

/** Copies a value, with a text in place of each command and each object that prints itself. */
function replaceObjects(
  value: unknown,
  describe: (object: object) => string,
  ancestors: readonly object[] = [],
  repeats = new RepeatFinder(value, selectWalk(value)),
): unknown {
  if (Object.is(value, -0)) return new FormattedValue('-0')
  if (!isObject(value)) return value
  if (ancestors.includes(value)) return new FormattedValue('(cycle)')
  if (repeats.isRepeat(value)) return new FormattedValue('…')
  const replace = (child: unknown) =>
    replaceObjects(child, describe, [...ancestors, value], repeats)
  if (Array.isArray(value) || isCommandList(value)) return [...value].map(replace)
  if (value instanceof Set) return new Set([...value].map(replace))
  if (value instanceof Map) return new Map([...value].map(([k, v]) => [replace(k), replace(v)]))
  if (!hasFields(value)) return value
  return isCommand(value) || printsItself(value)
    ? new FormattedValue(describe(value))
    : mapValues({ ...value }, replace)
}

function getPristine(object: object): { text: string; fingerprint: string } {
  return getOrCreate(pristineObjects, unwrap(object), () => ({
    text: describeObject(object),
    fingerprint: computeFingerprint(object),
  }))
}

function describeObject(object: object): string {
  return callPrinter(unwrap(object), toStringMethod) ?? describeOutermost(unwrap(object))
}

/** Saved failures depend on this text. */
function computeFingerprint(item: unknown): string {
  return `${describeOutermost(unwrap(item))} ${shortJson(unwrap(item), Infinity)}`
}

/** Prefers the `toString` of the user's own objects. That of a date depends on the time zone. */
function describeOutermost(value: unknown): string {
  const text = hasFields(value) ? callPrinter(value, 'toString') : undefined
  if (text !== undefined && text !== '[object Object]') return text
  return isInstance(value) ? `${value.constructor.name} ${shortJson(value)}` : shortJson(value)
}

/** A `toString` may throw until the command has run. */
function callPrinter(object: object, key: string | symbol): string | undefined {
  const print: unknown = Reflect.get(object, key)
  try {
    return typeof print === 'function' ? String(print.call(object)) : undefined
  } catch {
    return undefined
  }
}

function printsItself(object: object): boolean {
  const hasToString = typeof object.toString === 'function'
  return (
    toStringMethod in object ||
    (hasToString && callPrinter(object, 'toString') !== '[object Object]')
  )
}

function unwrap<Value>(value: Value): Value | object {
  return isCommand(value) ? value.cmd : value
}

function hasFields(value: unknown): value is object {
  return isInstance(value) || (isObject(value) && classify(value) === 'record')
}

function isInstance(value: unknown): value is object {
  return isObject(value) && classify(value) === 'instance'
}
