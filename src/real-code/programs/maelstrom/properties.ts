// The properties that Maelstrom's workloads check on the history of client operations.

import type { History, Operation } from '../../../simulator/checkers/history.ts'
import { findLogAnomalies, formatAnomalies } from '../../../simulator/checkers/logs/check.ts'
import { sum, sumBy } from '../../../simulator/data/collections.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { createHistoryProperty } from '../../../simulator/properties/history/history-property.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

/** A client operation. */
export interface Input {
  /** The operation's name, as in Jepsen. */
  readonly f: string
  readonly key?: number | string
  readonly value?: unknown
  /** Set on the final operation after recovery: the node that receives it. */
  readonly atLast?: string
}

/** A violation, with the operations that show it. */
interface Finding {
  readonly message: string
  readonly operations: History<Input>
}

/** @param findViolations receives the successful operations and the full history */
function defineHistoryProperty(
  name: string,
  findViolations: (completed: History<Input>, all: History<Input>) => Finding[],
): Property {
  return createHistoryProperty(name, (history) => {
    const all = history as History<Input>
    const completed = all.filter(({ outcome }) => outcome === 'ok')
    const [first] = findViolations(completed, all)
    if (!first) return { verdict: completed.length > 0 ? 'valid' : 'unknown', messages: [] }
    const cited = first.operations.map((operation) => all.indexOf(operation))
    return { verdict: 'invalid', messages: [first.message], cited }
  })
}

/** Without this property, a program that never responds would satisfy all the others. */
export function respondsAfterRecovery(quantifier: 'every' | 'some'): Property {
  return defineHistoryProperty(`${quantifier} node answers at last`, (completed, all) => {
    const getFinalNodes = (history: History<Input>) =>
      new Set(history.flatMap(({ input }) => input.atLast ?? []))
    const responding = getFinalNodes(completed)
    const silent = [...getFinalNodes(all)].filter((node) => !responding.has(node))
    if (silent.length === 0 || (quantifier === 'some' && responding.size > 0)) return []
    const message = `nothing that ${silent.join(', ')} was asked at the end succeeded, though all faults were over`
    const operations = silent.map((node) => all.findLast(({ input }) => input.atLast === node)!)
    return [{ message, operations }]
  })
}

export const echoesMatch = defineHistoryProperty('echoes are true', (completed) =>
  completed
    .filter(({ input, output }) => input.value !== output)
    .map((echo) => ({
      message: `${echo.process} sent ${shortJson(echo.input.value)}, and got ${shortJson(echo.output)}`,
      operations: [echo],
    })),
)

export const idsAreUnique = defineHistoryProperty('ids are unique', (completed) => {
  const firstById = new Map<string, Operation<Input>>()
  for (const operation of completed) {
    const id = fingerprint(operation.output)
    const first = firstById.get(id)
    if (first) {
      const message = `${first.process} and ${operation.process} both got ${id}`
      return [{ message, operations: [first, operation] }]
    }
    firstById.set(id, operation)
  }
  return []
})

const getAddedValues = (history: History<Input>, outcome: string) =>
  history
    .filter((operation) => operation.input.f === 'add' && operation.outcome === outcome)
    .map(({ input }) => input.value as number)

export const setsAreComplete = defineHistoryProperty(
  'all that was added reaches every node',
  (completed, all) => {
    const certain = getAddedValues(all, 'ok')
    const possible = new Set([...certain, ...getAddedValues(all, 'indeterminate')])
    return completed
      .filter(({ input }) => input.f === 'read')
      .flatMap((operation) => {
        const { process, input, output } = operation
        const read = new Set(output as number[])
        const unexpected = [...read].filter((value) => !possible.has(value))
        if (unexpected.length > 0)
          return {
            message: `${process} read ${shortJson(unexpected)}, which nobody added`,
            operations: [operation],
          }
        const lost = input.atLast ? certain.filter((value) => !read.has(value)) : []
        if (lost.length === 0) return []
        const add = completed.find(({ input }) => input.f === 'add' && input.value === lost[0])!
        return {
          message: `${input.atLast} ends without ${shortJson(lost)}`,
          operations: [add, operation],
        }
      })
  },
)

export const countersAddUp = defineHistoryProperty(
  'every node ends with the sum',
  (completed, all) => {
    const certain = sum(getAddedValues(all, 'ok'))
    const indeterminate = getAddedValues(all, 'indeterminate')
    const minSum = certain + sumBy(indeterminate, (delta) => Math.min(0, delta))
    // Bit n is set if some subset of the indeterminate additions gives the sum `minSum + n`.
    const sums = indeterminate.reduce((bits, delta) => bits | (bits << BigInt(Math.abs(delta))), 1n)
    const isPossible = (value: number) =>
      value >= minSum && ((sums >> BigInt(value - minSum)) & 1n) === 1n
    return completed
      .filter(({ input, output }) => input.atLast && !isPossible(output as number))
      .map((read) => ({
        message: `${read.input.atLast} ends with ${read.output}, though ${certain} was added${indeterminate.length > 0 ? `, and perhaps any of ${shortJson(indeterminate)}` : ''}`,
        operations: [read],
      }))
  },
)

/**
 * Like `intactLogs()`, but once clients have polled the logs to their end (drained them), a message
 * that was never polled is also an error.
 */
export const logsAreIntact = createHistoryProperty('intact logs', (history, isCutShort) => {
  const drained = !isCutShort && isDrained(history as History<Input>)
  const { verdict, anomalies, cited } = findLogAnomalies(history, { drained })
  return {
    verdict,
    messages: formatAnomalies(anomalies.filter(({ forbidden }) => forbidden)),
    cited,
  }
})

/**
 * Whether some client's final poll found nothing more, or every sender polled up to its own
 * messages.
 */
function isDrained(history: History<Input>): boolean {
  const lastOperations = new Map(history.map((operation) => [operation.process, operation]))
  const finished = [...lastOperations.values()].filter(
    ({ input, outcome }) => input.atLast && outcome === 'ok',
  )
  const foundNothing = ({ output }: History[number]) => {
    const [[, records]] = output as [['poll', Record<string, unknown[]>]]
    return Object.values(records).every(({ length }) => length === 0)
  }
  const processes = new Set(finished.map(({ process }) => process))
  const sends = history.filter(({ input, outcome }) => input.f === 'send' && outcome === 'ok')
  return finished.some(foundNothing) || sends.every(({ process }) => processes.has(process))
}
