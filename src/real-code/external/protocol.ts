// The lines that lightcone and an external program exchange. docs/external-protocol.md specifies them.

import { builtInName, type Fields } from '../../simulator/data/kind.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, Caller, Context, Delay, NodeId } from '../../simulator/node/context.ts'
import { externalInputsField } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import { createRunError } from './errors.ts'

const protocolVersion = 1

export type Input =
  | { readonly event: 'boot'; readonly disk: Fields }
  | { readonly event: 'message'; readonly from: string; readonly message: AnyMessage }
  | { readonly event: 'timer'; readonly name: string }

/** What an event carries besides its input. */
export interface EventHeader {
  /** Counts from 1 at each boot. */
  readonly step: number
  readonly now: Micros
  readonly wallClock: Micros
  /** Only at a boot. */
  readonly seed?: number | undefined
  /** Only under the model checker. */
  readonly memory?: unknown
}

interface Send {
  readonly to: string
  readonly message: AnyMessage
}

/** An effect may be `null`, which is how Go encodes an empty list or map. */
export interface Response {
  readonly step: number
  readonly protocol?: number
  readonly send?: Send[] | null
  readonly timers?: Readonly<Record<string, Delay | null>> | null
  readonly write?: Fields | null
  readonly output?: readonly AnyMessage[] | null
  readonly state?: Fields | null
  readonly at?: string | null
  readonly memory?: unknown
}

/** Joins the fields as text, which is faster than merging objects to encode them. */
export function formatEvent(header: EventHeader, input: Input, ctx: Context): string {
  if (input.event === 'boot') return formatBoot(header, input, ctx)
  const { step, now, wallClock, memory } = header
  const memoryField = memory === undefined ? '' : `,"memory":${JSON.stringify(memory)}`
  const common = `"step":${step},"now":${now},"wallClock":${wallClock}${memoryField}`
  if (input.event === 'timer')
    return `{"event":"timer","name":${JSON.stringify(input.name)},${common}}`
  const { from, message } = input
  // A peer's message was parsed from JSON.
  const encoded = ctx.peers.includes(from)
    ? JSON.stringify(message)
    : encodeStrictly(message, `${describeInput(input)} to ${ctx.self}`)
  return `{"event":"message","from":${JSON.stringify(from)},"message":${encoded},${common}}`
}

function formatBoot(header: EventHeader, input: Input, ctx: Context): string {
  const { self, peers, options } = ctx
  // Suites pass objects with methods, such as `machine`, of which a program needs only the name.
  encodeStrictly(options, `the options of ${self}`, ['Function'])
  const servers = ctx.nodes.filter((id) => id === self || peers.includes(id))
  return JSON.stringify({ ...input, ...header, protocol: protocolVersion, self, servers, options })
}

const jsonTypes = ['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined']

/** @throws UsageError for a value whose contents `JSON.stringify` would lose, such as a `Map`. */
function encodeStrictly(value: unknown, subject: string, omittedTypes: string[] = []): string {
  return JSON.stringify(value, (key, part) => {
    const type = builtInName(part)
    if (jsonTypes.includes(type) || omittedTypes.includes(type)) return part
    throw createRunError(
      `Expected ${subject} to be JSON, as an external program reads it, but '${key}' is a ${type}; use an array, an object or a string.`,
    )
  })
}

/** Names an event for errors, such as `step 7 of n1 (the message 'vote' from n2)`. */
export function describeStep(self: NodeId, line: string): string {
  const event: Input & EventHeader = JSON.parse(line)
  return `step ${event.step} of ${self} (${describeInput(event)})`
}

function describeInput(input: Input): string {
  switch (input.event) {
    case 'boot':
      return 'boot'
    case 'message':
      return `the message '${input.message.type}' from ${input.from}`
    case 'timer':
      return `the timer '${input.name}'`
  }
}

/** Returns a node's name or, for a request that awaits a reply, an address such as `c1#7`. */
export function formatAddress({ node, call }: Caller): string {
  // The name of a connection also ends in a number.
  return call > 0 || node.includes('#') ? `${node}#${call}` : node
}

export function parseAddress(address: string): Caller {
  const match = /^(.+)#(\d+)$/.exec(address)
  return match ? { node: match[1]!, call: Number(match[2]) } : { node: address, call: 0 }
}

const isRecord = (value: unknown): value is Fields => is.isObject(value) && !Array.isArray(value)
const hasType = (value: unknown) =>
  isRecord(value) && typeof value.type === 'string' && value.type !== ''
const isTime = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0
const isRange = (value: unknown) =>
  Array.isArray(value) && value.length === 2 && value.every(isTime) && value[0] <= value[1]
const isTimerChange = (value: unknown) => value === null || isTime(value) || isRange(value)
const isSend = (value: unknown) =>
  isRecord(value) &&
  typeof value.to === 'string' &&
  hasType(value.message) &&
  Object.keys(value).length === 2

/** Plain predicates, because the checks for options build a path for each value that they visit. */
const fieldRules: Readonly<
  Record<keyof Response, readonly [expected: string, isValid: (value: unknown) => boolean]>
> = {
  step: ['a number', Number.isInteger],
  protocol: ['a number', Number.isInteger],
  send: [
    'a list of {"to": "n2", "message": {"type": …}}',
    (value) => Array.isArray(value) && value.every(isSend),
  ],
  timers: [
    'an object whose values are whole µs, [min, max] or null',
    (value) => isRecord(value) && Object.values(value).every(isTimerChange),
  ],
  write: ['an object', isRecord],
  output: ['a list of {"type": …}', (value) => Array.isArray(value) && value.every(hasType)],
  state: [
    `an object without the keys "disk" and "${externalInputsField}"`,
    (value) => isRecord(value) && !('disk' in value) && !(externalInputsField in value),
  ],
  at: ['a string such as "raft.py:31"', (value) => typeof value === 'string'],
  memory: ['any value', () => true],
}

/** The reason for which a program says that it cannot be simulated. */
export class ReportedError extends Error {}

/** @throws ReportedError, or a UsageError that says which rule the line breaks. */
export function parseResponse(line: string, step: number): Response {
  const fields = parseObject(line)
  if (typeof fields.error === 'string') throw new ReportedError(fields.error)
  for (const name in fields) {
    if (!Object.hasOwn(fieldRules, name))
      throw new UsageError(`"${name}" is none of ${Object.keys(fieldRules).join(', ')}`)
    const [expected, isValid] = fieldRules[name as keyof Response]
    if (fields[name] !== null && !isValid(fields[name]))
      throw new UsageError(`"${name}" must be ${expected}`)
  }
  if (fields.step !== step)
    throw new UsageError(`it must have "step": ${step}. Print exactly one line for each event`)
  if (step === 1 && fields.protocol !== protocolVersion)
    throw new UsageError(
      `it must have "protocol": ${protocolVersion}, the version that this lightcone speaks`,
    )
  checkIntegers(line)
  const response = fields as Partial<Response> as Response
  // A broadcast that iterates over a hash map is the most common nondeterminism, and is harmless.
  response.send?.sort((a, b) => Number(a.to > b.to) - Number(a.to < b.to))
  return response
}

function parseObject(line: string): Fields {
  try {
    const value: unknown = JSON.parse(line)
    if (isRecord(value) && !line.includes('\n')) return value
  } catch {
    // Reported below.
  }
  throw new UsageError(
    'it must be one JSON object on one line. Print everything else to standard error',
  )
}

/** A 64-bit id that arrived rounded would look like a bug in the program. */
function checkIntegers(line: string): void {
  if (!/\d{16}/.test(line)) return
  for (const [token] of line.replace(/\\./g, '').matchAll(/"[^"]*"|[\d.eE+]+/g))
    if (/^\d+$/.test(token) && String(Number(token)) !== token)
      throw new UsageError(`${token} would be rounded. Write integers beyond 2^53 as strings`)
}
