// Reads the tables of docs/combinations.md, and lists the cells that they promise.

import { readFileSync } from 'node:fs'
import { optionCases } from './project/option-cases.mjs'

export interface Cell {
  readonly frontEnd: string
  /** Without a suite, the cell has a scenario of its own. */
  readonly suite?: string
  readonly kind?: string | undefined
  /** The name of an entry in `optionCases`. */
  readonly optionCase?: string
  /** Replaces the bug of the suite or the option. */
  readonly bug?: string
  /** What the refusal must name; `null` if the combination works. */
  readonly alternative: string | null
}

/** The text of each cell, by the headings of its row and its column. */
type Table = Record<string, Record<string, string>>

function readTable(heading: string): Table {
  const sections = readFileSync('docs/combinations.md', 'utf8').split(/^## /m)
  const [columns, , ...rows] = sections
    .find((section) => section.startsWith(heading))!
    .match(/^\|.*\|$/gm)!
    .map((line) => line.split('|').slice(1, -1))
  const toName = (text: string) => text.replace(/\(\S+\.md\S*\)|[[\]`]/g, '').trim()
  return Object.fromEntries(
    rows.map(([row, ...texts]) => [
      toName(row!),
      Object.fromEntries(texts.map((text, index) => [toName(columns![index + 1]!), text.trim()])),
    ]),
  )
}

export const frontEndsByKind = readTable('Kinds of node')
export const frontEndsBySuite = readTable('Suites')
export const kindsBySuite = readTable('The servers of a suite')
export const optionsBySuite = Object.fromEntries(
  Object.entries(readTable('The options of a suite')).map(([suite, { Options }]) => [
    suite,
    Options!.match(/(?<=`)\w+(?=`)/g)!,
  ]),
)

function parseAlternative(text: string): string | null {
  if (text === 'yes') return null
  const alternative = /^use `(.+)`$/.exec(text)?.[1]
  if (alternative === undefined) throw new Error(`Expected yes or use \`…\`, got '${text}'.`)
  return alternative
}

function listEntries(table: Table): [row: string, column: string, alternative: string | null][] {
  return Object.entries(table).flatMap(([row, texts]) =>
    Object.entries(texts).map(([column, text]) => [row, column, parseAlternative(text)]),
  )
}

function listAccepted(row: Record<string, string>): string[] {
  return Object.keys(row).filter((column) => row[column] === 'yes')
}

function listFrontEnds(suite: string): string[] {
  return suite.startsWith('checkConformance')
    ? ['checkConformance']
    : listAccepted(frontEndsBySuite[suite]!)
}

/** Each case meets each front end, and one of those cells goes to each further kind of server. */
function listOptionCells(suite: string): Cell[] {
  const kinds = listAccepted(kindsBySuite[suite] ?? {})
  const frontEnds = listFrontEnds(suite)
  const length = Math.max(kinds.length, frontEnds.length)
  return Object.keys(optionCases[suite]).flatMap((optionCase, row) =>
    Array.from({ length }, (_, column) => {
      const frontEnd = frontEnds[column] ?? frontEnds[0]!
      const kind = kinds[(row + column) % length] ?? kinds[0]
      return { frontEnd, suite, kind, optionCase, alternative: null }
    }),
  )
}

export function nameCell({ frontEnd, suite, kind, optionCase }: Cell): string {
  return [frontEnd, suite, kind, optionCase].filter(Boolean).join(', ')
}

export function listCells(): Cell[] {
  const cells: Cell[] = [
    ...listEntries(frontEndsByKind).map(([kind, frontEnd, alternative]) => {
      return { frontEnd, kind, alternative }
    }),
    ...listEntries(frontEndsBySuite).map(([suite, frontEnd, alternative]) => {
      return { frontEnd, suite, kind: listAccepted(kindsBySuite[suite] ?? {})[0], alternative }
    }),
    ...listEntries(kindsBySuite).flatMap(([suite, kind, alternative]) =>
      listFrontEnds(suite).map((frontEnd) => ({ frontEnd, suite, kind, alternative })),
    ),
    ...Object.keys(optionsBySuite).flatMap(listOptionCells),
  ]
  // The tables of the suites overlap in the cells of handlers.
  return [...new Map(cells.map((cell) => [nameCell(cell), cell])).values()]
}
