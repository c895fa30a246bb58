import { appendFileSync, closeSync, fstatSync, fsyncSync, openSync, readSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { projectFolder } from '../../corpus/project.ts'
import { detectEncoding } from '../../corpus/text-file.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import { fromJson, glimpse, linesOf } from '../distributed/json-lines.ts'

const format = 'lightcone-ledger/1'
const recordStart = `{"format":"${format}"`

/** A property that did not hold in so many runs, and the first of them. */
export interface NotedFailure {
  readonly property: string
  readonly seed: string
  readonly count: number
}

/** In the place of a seed, for what fails of a run as a whole. */
export const allSeeds = 'all'

/** A line of the ledger: what was tried of one scenario since its line before. */
export interface Entry {
  /** When its run began, and when it was written; ISO 8601. */
  readonly run: string
  readonly at: string
  readonly scenario: string
  readonly code: string
  readonly engine: string
  readonly strategy: string
  readonly until?: Micros
  readonly seeds: readonly SeedRange[]
  readonly games: number
  readonly events: number
  readonly failed: number
  readonly hash: string
  readonly failures: readonly NotedFailure[]
  /** Those that added to the scenario's coverage. */
  readonly situations: readonly number[]
}

/** Where the ledger stands unless told, seen from where the command runs. */
export function usualLedger(): string {
  return relative(process.cwd(), join(projectFolder(), 'ledger.jsonl'))
}

type Rule = readonly [expected: string, fits: (value: unknown) => boolean]

const isText = (value: unknown) => typeof value === 'string'
const isCount = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0
const text: Rule = ['a string', isText]
const count: Rule = ['a whole number', isCount]
const moment: Rule = [
  'a time with its zone, such as "2030-01-31T22:00:00Z"',
  (value) =>
    isText(value) && /^\d{4}-.*(?:Z|[+-]\d\d:?\d\d)$/.test(value) && !Number.isNaN(Date.parse(value)),
]

function listOf<Item>(expected: string, fits: (item: Item) => boolean): Rule {
  return [
    `a list of ${expected}`,
    (value) => Array.isArray(value) && value.every((item) => item !== null && fits(item)),
  ]
}

const rules: Readonly<Record<Exclude<keyof Entry, 'until'>, Rule>> = {
  ...{ run: moment, at: moment, scenario: text, code: text, engine: text, strategy: text, hash: text },
  ...{ games: count, events: count, failed: count },
  seeds: listOf<SeedRange>(
    '{ first, last }',
    ({ first, last }) => isCount(first) && isCount(last) && first <= last,
  ),
  failures: listOf<NotedFailure>(
    '{ property, seed, count }',
    (one) => isText(one.property) && isText(one.seed) && isCount(one.count),
  ),
  situations: listOf('numbers', Number.isFinite),
}

/**
 * The entries of a ledger by time, each once, also where copies of it were put together.
 * @param note told of lines that a killed run left unfinished, whose seeds count as not tried
 * @throws UsageError for any other line that is no entry.
 */
export async function readLedger(path: string, note: (text: string) => void): Promise<Entry[]> {
  const what = 'a ledger that run --for wrote'
  const entries = new Map<string, Entry>()
  for await (const { text, where } of readRecords(path, what)) {
    const line = fromJson<Entry & Record<string, unknown>>(text)
    if (line === null && recordStart.startsWith(text.slice(0, recordStart.length))) {
      note(`${where} is cut off or damaged, and is left out.`)
      continue
    }
    if (line?.format !== format)
      throw new UsageError(
        `${where}: expected ${what} (${format}, one JSON object a line), got ${glimpse(text)}.`,
      )
    for (const [field, [expected, fits]] of Object.entries(rules))
      if (!fits(line[field]))
        throw new UsageError(
          `${where}: expected "${field}" to be ${expected}, got ${field in line ? glimpse(JSON.stringify(line[field])) : 'none'}; mend the line, or remove it.`,
        )
    entries.set(`${line.at} ${line.scenario} ${line.hash}`, line)
  }
  return [...entries.values()].sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
}

/** The records of a ledger. One that follows a torn record on the same line is separated from it. */
async function* readRecords(path: string, what: string): ReturnType<typeof linesOf> {
  for await (const { text, where } of linesOf(path, what, readRepaired)) {
    const [first = '', ...others] = text.split(recordStart)
    if (first !== '') yield { text: first, where }
    for (const rest of others) yield { text: recordStart + rest, where }
  }
}

/**
 * The bytes of a ledger without the debris of torn writes that is not text: the zeros that a file
 * system leaves after a power cut, and half a character at the end of a record.
 */
async function* readRepaired(path: string): AsyncGenerator<Uint8Array> {
  const bytes = await readFile(path)
  if (detectEncoding(bytes) !== 'utf-8') yield bytes
  else {
    const text = bytes
      .toString('latin1')
      .replace(/(?<![^\n])\0+/g, '{')
      .replaceAll('\0', '')
    yield Buffer.from(text.replace(/[\xc0-\xff][\x80-\xbf]{0,2}(?=\r?\n|\{"format"|$)/g, ''), 'latin1')
  }
}

/** Adds entries on lines of their own, and puts them on the disk; makes the file if need be. @throws UsageError when it can't. */
export function appendEntries(path: string, entries: readonly Entry[]): void {
  try {
    const file = openSync(path, 'a+')
    try {
      const [start, end] = [Buffer.alloc(2), Buffer.from('\n')]
      const { size } = fstatSync(file)
      if (size >= end.length) readSync(file, end, 0, end.length, size - end.length)
      readSync(file, start, 0, start.length, 0)
      if (size >= start.length && detectEncoding(start) !== 'utf-8') throw new Error('it is not in UTF-8')
      const lines = entries.map((entry) => `${JSON.stringify({ format, ...entry })}\n`)
      appendFileSync(file, (end.toString().endsWith('\n') ? '' : '\n') + lines.join(''))
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
  } catch (error) {
    throw new UsageError(
      `Expected to add to the ledger '${path}', but: ${(error as Error).message}; mend that, or name another with --ledger.`,
    )
  }
}

/** The entries that have the same key, in their order. */
export function groupedBy<Key>(entries: readonly Entry[], keyOf: (entry: Entry) => Key): Map<Key, Entry[]> {
  const groups = new Map<Key, Entry[]>()
  for (const entry of entries) {
    const key = keyOf(entry)
    if (groups.has(key)) groups.get(key)!.push(entry)
    else groups.set(key, [entry])
  }
  return groups
}
