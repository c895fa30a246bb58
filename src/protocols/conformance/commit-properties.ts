/**
 * The properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3), checked on the
 * nodes' `prepared` and `decided` outputs and on the clients' responses. A `prepared` output
 * includes the participant's work, whose id links the transaction to a client's request.
 */

import type { History } from '../../simulator/checkers/history.ts'
import { fromKeys, getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Output } from '../../simulator/node/effects.ts'
import type { CheckResult, Property } from '../../simulator/properties/property.ts'
import type { TraceMonitor } from '../../simulator/properties/trace-monitor.ts'
import { traceProperty } from '../../simulator/properties/trace-property.ts'
import type { Decision } from '../problems/atomic-commit.ts'
import { type AppendWork, appendResource, type Lists, type Transaction } from './commit-workload.ts'

/** What the nodes have output about one transaction. */
interface TransactionOutputs {
  readonly id: string
  readonly prepared: Map<NodeId, AppendWork>
  /** Each node's first decision. */
  readonly decided: Map<NodeId, Decision>
  /** The nodes that had prepared at the first decision. */
  voters?: NodeId[]
}

type CommitHistory = History<
  Transaction,
  { readonly transaction: unknown; readonly results?: Readonly<Record<NodeId, unknown>> }
>

/** What the nodes have output in one run. */
interface RecordedOutputs {
  readonly transactions: Map<string, TransactionOutputs>
  /** The work that participants have committed, in order. */
  readonly commits: { readonly node: NodeId; readonly work: AppendWork }[]
}

const createRecordedOutputs = (): RecordedOutputs => ({ transactions: new Map(), commits: [] })

function getTransaction(
  { transactions }: RecordedOutputs,
  transaction: unknown,
): TransactionOutputs {
  const id = String(transaction)
  return getOrCreate(transactions, id, () => ({ id, prepared: new Map(), decided: new Map() }))
}

/** Records an output, and returns whether it is well-formed and agrees with all earlier ones. */
function recordOutput(outputs: RecordedOutputs, { node, value }: Output): CheckResult | null {
  if (value.type !== 'prepared' && value.type !== 'decided') return null
  const { transaction, work, decision } = value
  const isNamed = typeof transaction === 'string' || typeof transaction === 'number'
  if (value.type === 'prepared') {
    if (!isNamed || !Array.isArray((work as AppendWork | null | undefined)?.keys))
      return `${node} output ${formatValue(value)}; expected { type: 'prepared', transaction, work } with its own share of the request's work`
    const { prepared } = getTransaction(outputs, transaction)
    const [earlier = work as AppendWork] = prepared.values()
    prepared.set(node, work as AppendWork)
    return (
      earlier.id === (work as AppendWork).id ||
      `${node} prepared the request ${(work as AppendWork).id} as ${transaction}, which already names ${earlier.id}`
    )
  }
  if (!isNamed || (decision !== 'commit' && decision !== 'abort'))
    return `${node} output ${formatValue(value)}; expected { type: 'decided', transaction, decision: 'commit' or 'abort' }`
  const recorded = getTransaction(outputs, transaction)
  const { prepared, decided } = recorded
  recorded.voters ??= [...prepared.keys()]
  const conflict = [...decided].find(([, earlier]) => earlier !== decision)
  if (!decided.has(node)) {
    decided.set(node, decision)
    if (decision === 'commit' && prepared.has(node))
      outputs.commits.push({ node, work: prepared.get(node)! })
  }
  return (
    conflict === undefined ||
    `${node} decided to ${decision} ${transaction}, but ${conflict[0]} had decided to ${conflict[1]} it`
  )
}

/** Creates a property that compares the outputs with the history when the run ends. */
function checkAtEnd(
  name: string,
  check: (outputs: RecordedOutputs, history: CommitHistory) => string | null,
): Property {
  return traceProperty(name, {
    memory: createRecordedOutputs,
    onOutput(outputs, output) {
      // A contradiction is reported by `commitAgreement`.
      recordOutput(outputs, output)
      return null
    },
    atEnd: (outputs, { history }) =>
      history.length === 0 ? null : (check(outputs, history as CommitHistory) ?? true),
  })
}

function getRequestId(transaction: Transaction): string {
  return Object.values(transaction)[0]!.id
}

/** AC1 and AC2: all nodes reach the same decision, and none reverses it. */
export function commitAgreement(): Property {
  return traceProperty('agreement', {
    memory: createRecordedOutputs,
    onOutput: recordOutput,
  })
}

/** AC3: a transaction commits only if all participants could vote yes, and did. */
export function commitNeedsAllVotes(): Property {
  return checkAtEnd('commit only if all voted yes', (outputs, history) => {
    const requests = new Map(history.map(({ input }) => [getRequestId(input), input]))
    const committedAs = new Map<string, string>()
    for (const { id, prepared, decided, voters } of outputs.transactions.values()) {
      const committer = [...decided].find(([, decision]) => decision === 'commit')?.[0]
      if (committer === undefined) continue
      const [someWork] = prepared.values()
      const request = requests.get(someWork?.id ?? '')
      if (request === undefined)
        return `${committer} decided to commit ${id}, for which nobody prepared a client's request`
      for (const [participant, work] of Object.entries(request)) {
        if (!couldDoWork(outputs, participant, work))
          return `${committer} decided to commit ${id}, although ${participant} cannot do its work`
        if (!equal(prepared.get(participant), work))
          return `${committer} decided to commit ${id}, which ${participant} has not prepared`
        if (!voters!.includes(participant))
          return `${id} was decided before ${participant} prepared it`
      }
      const earlier = committedAs.get(someWork!.id)
      if (earlier !== undefined)
        return `the request ${someWork!.id} committed twice, as ${earlier} and as ${id}`
      committedAs.set(someWork!.id, id)
    }
    return null
  })
}

/** Whether a participant could do its work on the data that its earlier commits had left. */
function couldDoWork(outputs: RecordedOutputs, participant: NodeId, work: AppendWork): boolean {
  if (work.vote !== 'if-even') return work.vote === 'yes'
  return appendResource.canPromise(listEarlierCommits(outputs, participant, work), work)
}

/** AC4: without faults and conflicts, a request that all participants can do commits. */
export function commitsWithoutFaults(isFaultFree: boolean): Property {
  return checkAtEnd('commit if all can and nothing fails', (_outputs, history) => {
    if (!isFaultFree) return null
    const refused = history.find(
      ({ input, outcome }) =>
        outcome === 'failed' && Object.values(input).every(({ vote }) => vote === 'yes'),
    )
    return refused === undefined
      ? null
      : `the request ${getRequestId(refused.input)} was aborted, although all participants could do it and nothing failed`
  })
}

/** Outputs are self-reported, so compare them with each client's outcome and the data it read. */
export function outcomesMatchOutputs(): Property {
  return checkAtEnd('outcomes match the decisions', (outputs, history) => {
    for (const { process, input, outcome, output } of history) {
      if (outcome === 'indeterminate') continue
      const id = getRequestId(input)
      if (outcome === 'failed') {
        const commit = outputs.commits.find(({ work }) => work.id === id)
        if (commit === undefined) continue
        return `${process} was told that ${id} aborted, but ${commit.node} committed it`
      }
      const { prepared, decided } = getTransaction(outputs, output!.transaction)
      const messageStart = `${process} was told that ${id} committed as ${output!.transaction}`
      for (const [node, decision] of decided)
        if (decision === 'abort') return `${messageStart}, but ${node} aborted it`
      for (const [participant, work] of Object.entries(input)) {
        if (work.vote === 'no' || prepared.get(participant)?.id !== id)
          return `${messageStart}, but ${participant} did not vote yes`
        const expected = listEarlierCommits(outputs, participant, work)
        const read = output!.results?.[participant]
        if (!equal(read, expected))
          return `${id} read ${formatValue(read)} at ${participant}, whose earlier commits give ${formatValue(expected)}`
      }
    }
    return null
  })
}

/** Returns the lists that a request must have read, going by a participant's outputs. */
function listEarlierCommits(
  outputs: RecordedOutputs,
  participant: NodeId,
  { id, keys }: AppendWork,
): Lists {
  const lists: Lists = fromKeys(keys, () => [])
  for (const { node, work } of outputs.commits) {
    if (node !== participant) continue
    if (work.id === id) break
    for (const key of work.keys) lists[key]?.push(work.id)
  }
  return lists
}

/**
 * AC5: every running node decides each transaction that it has prepared.
 * @param graceTime Transactions that began this many µs before the end, or later, are exempt.
 */
export function preparedNodesDecide(graceTime: number): Property {
  return {
    name: 'prepared participants decide',
    type: 'eventually',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const outputs = createRecordedOutputs()
      const firstSeenAt = new Map<string, number>()
      return {
        onOutput(output) {
          const id = String(output.value.transaction)
          if (!firstSeenAt.has(id)) firstSeenAt.set(id, output.at)
          recordOutput(outputs, output)
          return null
        },
        ended({ at }) {
          for (const { id, prepared, decided } of outputs.transactions.values()) {
            if (at - firstSeenAt.get(id)! < graceTime) continue
            const waiting = nodes.find(
              (node) => node.up && prepared.has(node.id) && !decided.has(node.id),
            )
            if (waiting !== undefined) return `${waiting.id} prepared ${id}, and never decided it`
          }
          return null
        },
        // The number of checks that could have failed.
        exercised: () => outputs.transactions.size,
      }
    },
  }
}
