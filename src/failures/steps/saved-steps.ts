// The stored form of a list of steps. A run may have hundreds, so each is a row and not an object.

import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Step, StepName } from './step.ts'

type NameRow = readonly [
  kind: StepName['kind'],
  node: NodeId,
  from: NodeId,
  name: string,
  cause: number,
  nth: number,
  keyHash: number,
]
type StepRow = readonly [...name: NameRow, at: Micros, delay: Micros, ...draws: number[]]

/** The steps of a saved failure. It has names, times and hashes, but no contents of messages. */
export interface SavedSteps {
  /** The latency of a message that no step asks for. */
  readonly latency: Micros
  /** The id of a step is its position, from 1. */
  readonly taken: readonly StepRow[]
  readonly losses: readonly NameRow[]
  /** The ids of the steps that suffice for the failure. */
  readonly slice: readonly number[]
  /** The names of all messages and timers of the run, to tell which are new. */
  readonly names: readonly string[]
}

export function encodeName({ kind, node, from, name, cause, nth, keyHash }: StepName): NameRow {
  return [kind, node, from, name, cause, nth, keyHash]
}

export function encodeStep(step: Step): StepRow {
  return [...encodeName(step), step.at, step.delay, ...step.draws]
}

export function decodeName(row: NameRow | StepRow): StepName {
  const [kind, node, from, name, cause, nth, keyHash] = row
  return { kind, node, from, name, cause, nth, keyHash }
}

export function decodeStep(row: StepRow, index: number): Step {
  const [at, delay, ...draws] = row.slice(nameLength) as [Micros, Micros, ...number[]]
  return { ...decodeName(row), id: index + 1, at, delay, draws }
}

const textLength = 4
const nameLength = 7

function checkRow<Row extends NameRow | StepRow>(lengthMin: number): is.Check<Row> {
  return is.satisfying<Row>(
    `a list of a kind of step, three names and at least ${lengthMin - textLength} whole numbers`,
    (row) =>
      Array.isArray(row) &&
      row.length >= lengthMin &&
      ['boot', 'deliver', 'timeout', 'work'].includes(row[0]) &&
      row.every((cell, index) =>
        index < textLength ? typeof cell === 'string' : Number.isSafeInteger(cell),
      ),
  )
}

export const checkSavedSteps: is.Check<SavedSteps> = is.options<SavedSteps>(
  {
    latency: is.integer({ min: 0 }),
    taken: is.list(checkRow<StepRow>(nameLength + 2), { min: 1 }),
    losses: is.list(checkRow<NameRow>(nameLength)),
    slice: is.list(is.integer({ min: 1 }), { min: 1 }),
    names: is.list(is.satisfying<string>('a string', (name) => typeof name === 'string')),
  },
  ['latency', 'taken', 'losses', 'slice', 'names'],
)
