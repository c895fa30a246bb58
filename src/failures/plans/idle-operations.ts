// A client pauses before each operation, so removing one makes all later ones start sooner. If the
// failure needs an operation after a fault or an election, those before it stay only to pass the time.
// They can go if the client waits instead, so that the others start when they did.

import { getThinkTime } from '../../search/fault-model/workload-limits.ts'
import { getClientName, type History } from '../../simulator/checkers/history.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Operations } from './generated-operations.ts'

/** An operation of a plan, and the period that the client spent on it, its pause included. */
export interface TimedOperation {
  readonly operation: object
  readonly start: Micros
  readonly end: Micros
}

/** Returns `null` unless the history shows the client's operations in order, each after its pause. */
export function timeOperations(
  operations: Operations,
  client: NodeId,
  history: History,
): TimedOperation[] | null {
  const invoked = history.filter(({ process }) => getClientName(process) === client)
  const starts: Micros[] = []
  for (const [index, { input, invokedAt }] of invoked.entries()) {
    const pause = getThinkTime(operations[index])
    if (pause === undefined || invokedAt === undefined) return null
    if (!equal(input, Object(operations[index]).input)) return null
    starts.push(index === 0 ? 0 : Math.max(starts.at(-1)!, invokedAt - pause))
  }
  return starts.map((start, index) => ({
    operation: Object(operations[index]),
    start,
    end: starts[index + 1] ?? Infinity,
  }))
}

/** Adds the time of the operations that are missing to the pause of the next one. */
export function keepStartTimes(kept: readonly TimedOperation[]): Operations {
  return kept.map(({ operation, start }, index) => ({
    ...operation,
    after: getThinkTime(operation)! + start - (kept[index - 1]?.end ?? 0),
  }))
}
