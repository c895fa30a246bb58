import { explainOverflow } from '../../simulator/data/depth.ts'
import { equal } from '../../simulator/data/equal.ts'
import { shorten } from '../../simulator/data/format.ts'
import { checkStoredDepth } from '../../simulator/data/input-limits.ts'
import { isObject } from '../../simulator/data/kind.ts'
import { type BufferClass, deserialize } from '../../simulator/data/serialize.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Journal, TraceEvent } from '../../simulator/trace/journal.ts'
import { describeEvent } from '../../simulator/trace/transcript.ts'
import { checkSchedule, type Schedule } from '../schedules/schedule.ts'
import { checkSavedSteps, type SavedSteps } from '../steps/saved-steps.ts'
import { formatEventName } from './event-name.ts'
import { type MessageSummary, summarizeMessage } from './message-summary.ts'
import { computeTrail, isTrail, type Trail } from './prefix-hashes.ts'

/** Settings of a machine on which a run may depend. */
export interface HostSettings {
  readonly timeZone: string
  readonly locale: string
  /** The version of Node.js. */
  readonly node: string
}

/**
 * Everything needed to reproduce a failure, as plain JSON. Stored in replay tokens and corpus
 * files.
 */
export interface FailureRecord extends MessageSummary {
  readonly format: typeof failureFormat
  /** The version of lightcone that found it. */
  readonly engine: string
  /** The scenario's name, as `lightcone list` prints it. */
  readonly scenario: string
  /** For an inline test, its name in the test runner. */
  readonly test?: string
  /** @internal For the failure of a scenario, the call that found it; see `TestCall`. */
  readonly testCall?: string
  /** The path of the test's file in the project. Absent in older records. */
  readonly testPath?: string
  /** For a test without the option `title`, its name after those of its suites. */
  readonly testTitle?: string
  /** If several inline tests of a file have one title, which of them this is, from 1. */
  readonly sameTitle?: { readonly position: number; readonly count: number } | undefined
  /** For a test that did not run under vitest. `node` is node:test, or a script. */
  readonly testRunner?: 'jest' | 'mocha' | 'node'
  /** With a database, the versions of the servers and of Node.js, on which the hash depends. */
  readonly versions?: readonly string[]
  /** Where it was found. Absent in older records. */
  readonly host?: HostSettings
  /** If a test got the failure from a token, its digest. `original` may then be shrunk. */
  readonly fromToken?: string
  readonly property: string
  /** Set if the run failed an `assert` function of `check`, which only a test can evaluate. */
  readonly failsAssertion?: true
  /** @internal Which of its test's calls of `check` that was; see `AssertionOwner`. */
  readonly assertion?: { readonly number: number; readonly fingerprint: string }
  /** The run's inputs: its seed, faults, operations and fixed delays. */
  readonly plan: Plan
  /** The plan from which `plan` was shrunk. Absent in tokens and in older records. */
  readonly original?: Plan
  /** @internal In a token, that plan or the seed which gives it. */
  readonly shrunkFrom?: Plan | string
  /** @internal Marks a shrunk plan without its original, as in a token that has no room for it. */
  readonly isShrunk?: true
  /** The trace hash of the plan's run, with only this property checked. */
  readonly hash: string
  /** Prefix hashes of that run, used to locate a divergence. Absent in older records. */
  readonly trail?: Trail
  /** @internal What happened in that run, by name. Absent in tokens and in older records. */
  readonly schedule?: Schedule
  /** @internal Its steps, by their causes. Also absent if the run does not consist of steps. */
  readonly steps?: SavedSteps
}

/** Whether a plan is the shrunk one of a failure. Shrinking it again would renumber its steps. */
export function isShrunkPlan(failure: FailureRecord, plan: Plan): boolean {
  const { original, shrunkFrom, isShrunk } = failure
  return (original ?? shrunkFrom ?? isShrunk) !== undefined && equal(failure.plan, plan)
}

export const failureFormat = 'lightcone-failure/1'

/**
 * Runs up to this length also store their events' names. Longer ones do not, to keep records
 * small.
 */
const storedEventsMax = 500

/**
 * Computes the prefix hashes to store in a failure record, with the event names (`told`) of a
 * short run.
 */
export function computeSavedPrefixHashes(events: Journal): Trail {
  const trail = computeTrail(events)
  return events.length > storedEventsMax
    ? trail
    : { ...trail, told: [...events].map(formatEventName) }
}

/**
 * Parses a failure record from JSON.
 * @throws UsageError naming `where`, if the text is malformed, has a newer format or is not a
 *   failure record.
 */
export function parseFailure(text: string, where: string, buffers?: BufferClass): FailureRecord {
  checkStoredDepth(text, where)
  let value: unknown
  try {
    value = deserialize(text.replace(/^\uFEFF/, ''), buffers)
  } catch (error) {
    const marker = text.split('\n').findIndex((line) => /^(?:<{7}|={7}|>{7})/.test(line))
    if (marker >= 0)
      throw new UsageError(
        `${where} has a merge conflict marker in line ${marker + 1}. Resolve the conflict, or delete the file.`,
      )
    throw new UsageError(
      `Expected ${where} to be the JSON of a failure, but ${(error as Error).message}.`,
    )
  }
  try {
    return validateFailure(value, where)
  } catch (error) {
    throw explainOverflow(error, value, where)
  }
}

function validateFailure(value: unknown, where: string): FailureRecord {
  const record = value as Partial<Record<keyof FailureRecord, unknown>> | null
  const format = typeof record === 'object' ? record?.format : undefined
  if (typeof format !== 'string' || !format.startsWith('lightcone-failure/'))
    throw new UsageError(
      `Expected ${where} to be a failure with "format": "${failureFormat}", got ${JSON.stringify(format)}.`,
    )
  if (format !== failureFormat)
    throw new UsageError(
      `Expected ${where} to be of the format ${failureFormat}, got ${format}; it needs a newer lightcone, and is left as it is.`,
    )
  for (const field of ['engine', 'scenario', 'property', 'hash'] as const)
    if (typeof record![field] !== 'string')
      throw new UsageError(
        `Expected "${field}" in ${where} to be a string, got ${JSON.stringify(record![field])}.`,
      )
  for (const field of ['testPath', 'testCall'] as const)
    if (!['undefined', 'string'].includes(typeof record![field]))
      throw new UsageError(
        `Expected "${field}" in ${where} to be a string, got ${JSON.stringify(record![field])}.`,
      )
  validatePlan(record!.plan, 'plan', where)
  if (record!.original !== undefined) validatePlan(record!.original, 'original', where)
  if (record!.trail !== undefined && !isTrail(record!.trail))
    throw new UsageError(
      `Expected "trail" in ${where} to be { events, every, hashes } as it was saved, got ${JSON.stringify(record!.trail).slice(0, 100)}.`,
    )
  for (const field of ['schedule', 'steps'] as const)
    if (record![field] !== undefined) validateOptionalField(field, record![field], where)
  // Files up to 0.10.0 have the message itself.
  const { message, ...failure } = record as FailureRecord & { message?: unknown }
  return typeof message === 'string' ? { ...failure, ...summarizeMessage(message) } : failure
}

function validateOptionalField(field: 'schedule' | 'steps', value: unknown, where: string): void {
  try {
    if (field === 'schedule') checkSchedule(value, field)
    else checkSavedSteps(value, field)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    throw new UsageError(
      `The "${field}" in ${where} ${field === 'steps' ? 'are' : 'is'} damaged. ${error.message} Without that field, the plan can still be replayed.`,
    )
  }
}

/**
 * Checks only the plan's shape. Node names in faults and pins (fixed message or timer delays) are
 * checked later, against the scenario. `chances` lists the times at which the random streams are
 * reseeded.
 */
function validatePlan(plan: unknown, name: string, where: string): void {
  const fields = (plan ?? {}) as Record<string, unknown>
  const { seed, faults, conditions, operations, network, pins, timers, chances } = fields
  const fail = (field: string, expected: string, got: unknown): never => {
    throw new UsageError(
      `Expected ${name}.${field} in ${where} to be ${expected}, got ${JSON.stringify(got)}.`,
    )
  }
  if (typeof seed !== 'string' || seed === '') fail('seed', 'a non-empty string', seed)
  if (!Array.isArray(faults)) fail('faults', 'a list of { at, fault }', faults)
  for (const timed of faults as { at?: unknown; fault?: unknown }[])
    if (!Number.isSafeInteger(timed?.at) || typeof timed.fault !== 'object')
      fail('faults', 'a list of { at, fault } with times in whole µs', timed)
  if (!Array.isArray(conditions) || !conditions.every(Number.isSafeInteger))
    fail('conditions', 'a list of indexes', conditions)
  if (!isObject(operations) || !Object.values(operations).every(Array.isArray))
    fail('operations', 'lists by the names of nodes', operations)
  for (const field of ['nodes', 'omittedNodes']) {
    const { [field]: nodes = [] } = fields
    if (!Array.isArray(nodes) || nodes.some((node) => typeof node !== 'string'))
      fail(field, 'a list of names', nodes)
  }
  if (network !== undefined && !Array.isArray((network as { pins?: unknown } | null)?.pins))
    fail('network', '{ latency, pins }', network)
  if (timers !== undefined && !Array.isArray(timers)) fail('timers', 'a list of pins', timers)
  if (chances !== undefined && !Array.isArray(chances))
    fail('chances', 'a list of { at, seed }', chances)
  if (pins !== undefined && !Array.isArray(pins)) fail('pins', 'a list of pinned messages', pins)
}

/** An event on one line: `12.925 ms server ← c1 acquire`. */
export function formatEventLine(event: TraceEvent): string {
  const text = `${formatTime(event.at)} ${describeEvent(event)}`.replace(/\s+/g, ' ')
  return shorten(text, lineLengthMax)
}

const lineLengthMax = 160
