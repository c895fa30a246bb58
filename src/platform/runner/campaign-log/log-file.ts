// The campaign log, which the command line calls the "ledger": an append-only JSON Lines file of
// the seeds that `run --for` has tried on each scenario, and their results.

import {
  appendFileSync,
  closeSync,
  fstatSync,
  fsyncSync,
  openSync,
  readSync,
  truncateSync,
} from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sortBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { formatPath, projectFolder } from '../../corpus/project.ts'
import { createDecoder } from '../../corpus/text-file.ts'
import type { SeedRange } from '../campaign/generations.ts'
import { excerpt, fromJson, readLines } from '../distributed/json-lines.ts'

const format = 'lightcone-ledger/2'
const firstFormat = 'lightcone-ledger/1'
const recordStart = '{"format":"lightcone-ledger/'

/** A violated property, the number of runs that violated it, and the first such seed. */
export interface LoggedFailure {
  readonly property: string
  /** For a thrown error, its type and place. Absent in older logs. */
  readonly origin?: string
  readonly seed: string
  readonly count: number
}

/** Placeholder seed for a failure that spans all seeds. */
export const ALL_SEEDS = 'all'

/** One line of the campaign log: a scenario's results since its previous line. */
export interface LogEntry {
  /** The start time of the command that wrote the entry, in ISO 8601. */
  readonly run: string
  /** When the entry was written, in ISO 8601. */
  readonly at: string
  readonly scenario: string
  /** The hash of the scenario's code. */
  readonly code: string
  /** lightcone's version and build hash. */
  readonly engine: string
  readonly strategy: string
  /** The early end time of each run in µs, if `--until` was given. */
  readonly until?: Micros
  readonly seeds: readonly SeedRange[]
  /** The number of guided runs, in which a search picks the faults as the run proceeds. */
  readonly guidedRuns: number
  readonly events: number
  /** The number of runs that failed. */
  readonly failed: number
  /** The combined trace hash of the runs. */
  readonly hash: string
  readonly failures: readonly LoggedFailure[]
  /**
   * Hashes of newly reached abstract states: those that changed the scenario's coverage estimate.
   */
  readonly situations: readonly number[]
  /** How far the systematic runs have come. Absent if the next run is to begin them again. */
  readonly faultQueue?: FaultQueuePosition
}

export interface FaultQueuePosition {
  /** The number in the seed of the systematic runs. */
  readonly number: number
  /** The number of single faults that have been tried. */
  readonly tried: number
}

/** Returns the default path of the campaign log, relative to the working directory. */
export function defaultLogPath(): string {
  return formatPath(join(projectFolder(), 'ledger.jsonl'))
}

type Rule = readonly [expected: string, fits: (value: unknown) => boolean]

const isText = (value: unknown) => typeof value === 'string'
const isCount = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0
const textRule: Rule = ['a string', isText]
const countRule: Rule = ['a whole number', isCount]
const timestampRule: Rule = [
  'a time with its zone, such as "2030-01-31T22:00:00Z"',
  (value) =>
    isText(value) &&
    /^\d{4}-.*(?:Z|[+-]\d\d:?\d\d)$/.test(value) &&
    !Number.isNaN(Date.parse(value)),
]

function createListRule<Item>(expected: string, isValid: (item: Item) => boolean): Rule {
  return [
    `a list of ${expected}`,
    (value) => Array.isArray(value) && value.every((item) => item !== null && isValid(item)),
  ]
}

const rules: Readonly<Record<Exclude<keyof LogEntry, 'until'>, Rule>> = {
  run: timestampRule,
  at: timestampRule,
  scenario: textRule,
  code: textRule,
  engine: textRule,
  strategy: textRule,
  hash: textRule,
  guidedRuns: countRule,
  events: countRule,
  failed: countRule,
  seeds: createListRule<SeedRange>(
    '{ first, last }',
    ({ first, last }) => isCount(first) && isCount(last) && first <= last,
  ),
  failures: createListRule<LoggedFailure>(
    '{ property, seed, count }',
    (failure) => isText(failure.property) && isText(failure.seed) && isCount(failure.count),
  ),
  situations: createListRule('numbers', Number.isFinite),
  faultQueue: [
    '{ number, tried }',
    (value) => {
      const position = value as FaultQueuePosition | null | undefined
      return position === undefined || (isCount(position?.number) && isCount(position?.tried))
    },
  ],
}

/**
 * Reads the campaign log. Entries are sorted by time and deduplicated, so copies of a log can be
 * concatenated.
 * @param warn called for each line that a killed run left incomplete; its seeds count as not run
 * @throws UsageError for any other invalid line.
 */
export async function readCampaignLog(
  path: string,
  warn: (text: string) => void,
): Promise<LogEntry[]> {
  const description = 'a ledger that run --for wrote'
  const entries = new Map<string, LogEntry>()
  for await (const { text, location } of readRecords(path, description)) {
    const line = fromJson<Record<string, unknown>>(text)
    if (line === null && recordStart.startsWith(text.slice(0, recordStart.length))) {
      warn(`${location} is cut off or damaged, and is left out.`)
      continue
    }
    if (line?.format !== format && line?.format !== firstFormat)
      throw new UsageError(
        `${location}: expected ${description} (${format}, one JSON object a line), got ${excerpt(text)}.`,
      )
    const entry = parseEntry(line, location)
    entries.set(`${entry.at} ${entry.scenario} ${entry.hash}`, entry)
  }
  return sortBy(entries.values(), ({ at }) => Date.parse(at))
}

/** Checks the fields of a line in either format, and gives them today's names. */
function parseEntry(line: Record<string, unknown>, location: string): LogEntry {
  const entry = { ...line }
  for (const [field, [expected, isValid]] of Object.entries(rules)) {
    const key = line.format === firstFormat && field === 'guidedRuns' ? 'games' : field
    if (!isValid(line[key]))
      throw new UsageError(
        `${location}: expected "${key}" to be ${expected}, got ${key in line ? excerpt(JSON.stringify(line[key])) : 'none'}; fix the line, or remove it.`,
      )
    entry[field] = line[key]
  }
  return entry as unknown as LogEntry
}

/** Yields the log's records, separating one that follows a torn record on the same line. */
async function* readRecords(path: string, description: string): ReturnType<typeof readLines> {
  for await (const { text, location } of readLines(path, description, readRepaired)) {
    const [first = '', ...others] = text.split(recordStart)
    if (first !== '') yield { text: first, location }
    for (const rest of others) yield { text: recordStart + rest, location }
  }
}

/**
 * Reads the log without the non-text remains of torn writes: zeros left by the file system after a
 * power cut, and a partial UTF-8 character at the end of a record.
 */
async function* readRepaired(path: string): AsyncGenerator<Uint8Array> {
  const bytes = await readFile(path)
  if (createDecoder(bytes).encoding !== 'utf-8') yield bytes
  else {
    // Zeros at the start of a line become `{`, so that the line is reported as a torn record.
    const text = bytes
      .toString('latin1')
      .replace(/(?<![^\n])\0+/g, '{')
      .replaceAll('\0', '')
    yield Buffer.from(
      text.replace(/[\xc0-\xff][\x80-\xbf]{0,2}(?=\r?\n|\{"format"|$)/g, ''),
      'latin1',
    )
  }
}

/**
 * Appends entries, one per line, and fsyncs. Creates the file if necessary.
 * @throws UsageError if that fails.
 */
export function appendEntries(path: string, entries: readonly LogEntry[]): void {
  try {
    const file = openSync(path, 'a+')
    try {
      const start = Buffer.alloc(2)
      const end = Buffer.from('\n')
      const { size } = fstatSync(file)
      if (size >= end.length) readSync(file, end, 0, end.length, size - end.length)
      readSync(file, start, 0, start.length, 0)
      if (createDecoder(start).encoding !== 'utf-8') throw new Error('it is not in UTF-8')
      const lines = entries.map((entry) => `${JSON.stringify({ format, ...entry })}\n`)
      try {
        appendFileSync(file, (end.toString().endsWith('\n') ? '' : '\n') + lines.join(''))
      } catch (error) {
        // A full disk may have stored a part of a line.
        if (fstatSync(file).size > size) truncateSync(path, size)
        throw error
      }
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
  } catch (error) {
    throw new UsageError(
      `Expected to add to the ledger '${path}', but: ${(error as Error).message}; fix that, or name another with --ledger.`,
    )
  }
}
