import { UsageError } from '../../../kernel/errors.ts'
import { parseTime } from '../../../kernel/time.ts'
import type { ReportingOptions } from './run-session.ts'

export interface RunCommandOptions extends ReportingOptions {
  readonly seeds: string
  /** Only this seed. */
  readonly seed?: string
  readonly strategy: string
  /** True for the usual probability. */
  readonly untilQuiet?: string | true
  readonly jobs?: string
  readonly checkDeterminism?: true
  readonly until?: string
  readonly shard?: string
  readonly part?: string
  readonly queue?: string
  readonly wait: string
  readonly budget: string
  readonly for?: string
  readonly ledger?: string
}

type Name = keyof RunCommandOptions

/** Whether an option was written, and does not merely have its usual value. */
export type IsGiven = (name: Name) => boolean

const needs: readonly (readonly [option: Name, needed: Name, example: string])[] = [
  ['part', 'shard', '3/16'],
  ['wait', 'queue', 'redis://queue:6379'],
  ['budget', 'queue', 'redis://queue:6379'],
  ['ledger', 'for', '8h'],
]

const clashes: readonly (readonly [option: Name, others: readonly Name[], instead: string])[] = [
  ['shard', ['queue'], 'a queue divides the seeds by itself'],
  [
    'shard',
    ['for', 'untilQuiet'],
    "shards can't agree on when to stop; use --queue, or say how many --seeds",
  ],
  ['shard', ['report', 'export'], 'give the latter to merge, which knows the first failure'],
  ['part', ['json'], 'with --json, the part goes to standard output'],
  ['queue', ['jobs'], 'give --jobs to each worker'],
  [
    'for',
    ['seeds', 'seed', 'untilQuiet'],
    'the ledger says with which seed to begin, and the time when to stop',
  ],
]

/** @throws UsageError for options that would be without effect, or contradict each other. */
export function requireFitting(isGiven: IsGiven): void {
  const flag = (name: Name) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`
  for (const [option, needed, example] of needs)
    if (isGiven(option) && !isGiven(needed))
      throw new UsageError(
        `Expected ${flag(option)} together with ${flag(needed)}, such as ${flag(needed)} ${example}, got it alone.`,
      )
  for (const [option, others, instead] of clashes) {
    const other = others.find(isGiven)
    if (isGiven(option) && other !== undefined)
      throw new UsageError(`Expected ${flag(option)} or ${flag(other)}, got both: ${instead}.`)
  }
}

/** A length of real time, ms. @throws UsageError naming the option, unless it is one of a second or more. */
export function parseSpan(text: string, flag: string): number {
  const days = /^(\d+)d$/.exec(text)?.[1]
  try {
    const span = parseTime(days === undefined ? text : `${24 * Number(days)}h`) / 1000
    if (span >= 1000) return span
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
  }
  throw new UsageError(`Expected ${flag} to be a second or more, such as 90s, 30m, 8h or 7d, got '${text}'.`)
}
