/**
 * The properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3), judged from
 * `prepared` and `decided` outputs and from what clients were told. Each property keeps its own
 * {@link Claims}, and relates transactions to requests through the work that `prepared` quotes.
 */
import type { History } from '../checkers/history.ts'
import type { Answer, Property } from '../checkers/property.ts'
import { type TraceMonitor, traceProperty } from '../checkers/trace-property.ts'
import { equal } from '../data/equal.ts'
import { formatValue } from '../data/format.ts'
import type { NodeId } from '../node/context.ts'
import type { Output } from '../node/effects.ts'
import type { Decision } from '../problems/atomic-commit.ts'
import type { AppendWork, Lists, Transaction } from './commit-workload.ts'

/** What the nodes have output about one transaction. */
interface TransactionClaims {
  readonly id: string
  readonly prepared: Map<NodeId, AppendWork>
  /** Each node's first decision. */
  readonly decided: Map<NodeId, Decision>
}

type CommitHistory = History<
  Transaction,
  { readonly transaction: unknown; readonly results?: Readonly<Record<NodeId, unknown>> }
>

/** What the nodes have output in one run. */
interface Claims {
  readonly transactions: Map<string, TransactionClaims>
  /** The work that participants have committed, in order. */
  readonly commits: { readonly node: NodeId; readonly work: AppendWork }[]
}

const createClaims = (): Claims => ({ transactions: new Map(), commits: [] })

function getTransaction({ transactions }: Claims, transaction: unknown): TransactionClaims {
  const id = String(transaction)
  if (!transactions.has(id)) transactions.set(id, { id, prepared: new Map(), decided: new Map() })
  return transactions.get(id)!
}

/** Records an output, and returns whether it is well-formed and agrees with all earlier ones. */
function recordClaim(claims: Claims, { node, value }: Output): Answer | null {
  if (value.type !== 'prepared' && value.type !== 'decided') return null
  const { transaction, work, decision } = value
  const isNamed = typeof transaction === 'string' || typeof transaction === 'number'
  if (value.type === 'prepared') {
    if (!isNamed || !Array.isArray((work as AppendWork | null | undefined)?.keys))
      return `${node} output ${formatValue(value)}; expected { type: 'prepared', transaction, work } with its own share of the request's work`
    const { prepared } = getTransaction(claims, transaction)
    const [earlier = work as AppendWork] = prepared.values()
    prepared.set(node, work as AppendWork)
    return (
      earlier.id === (work as AppendWork).id ||
      `${node} prepared the request ${(work as AppendWork).id} as ${transaction}, which already names ${earlier.id}`
    )
  }
  if (!isNamed || (decision !== 'commit' && decision !== 'abort'))
    return `${node} output ${formatValue(value)}; expected { type: 'decided', transaction, decision: 'commit' or 'abort' }`
  const { prepared, decided } = getTransaction(claims, transaction)
  const conflict = [...decided].find(([, earlier]) => earlier !== decision)
  if (!decided.has(node)) {
    decided.set(node, decision)
    if (decision === 'commit' && prepared.has(node))
      claims.commits.push({ node, work: prepared.get(node)! })
  }
  return (
    conflict === undefined ||
    `${node} decided to ${decision} ${transaction}, but ${conflict[0]} had decided to ${conflict[1]} it`
  )
}

/** Creates a property that compares the claims with the history when the run ends. */
function checkAtEnd(
  name: string,
  check: (claims: Claims, history: CommitHistory) => string | null,
): Property {
  return traceProperty(name, {
    memory: createClaims,
    onOutput(claims, output) {
      // A contradiction is reported by `commitAgreement`.
      recordClaim(claims, output)
      return null
    },
    atEnd: (claims, { history }) =>
      history.length === 0 ? null : (check(claims, history as CommitHistory) ?? true),
  })
}

function getRequestId(transaction: Transaction): string {
  return Object.values(transaction)[0]!.id
}

/** AC1 and AC2: all nodes reach the same decision, and none reverses it. */
export function commitAgreement(): Property {
  return traceProperty('agreement', {
    memory: createClaims,
    onOutput: recordClaim,
  })
}

/** AC3: a transaction commits only if all participants could vote yes, and did. */
export function commitNeedsAllVotes(): Property {
  return checkAtEnd('commit only if all voted yes', (claims, history) => {
    const requests = new Map(history.map(({ input }) => [getRequestId(input), input]))
    const committedAs = new Map<string, string>()
    for (const { id, prepared, decided } of claims.transactions.values()) {
      const committer = [...decided].find(([, decision]) => decision === 'commit')?.[0]
      if (committer === undefined) continue
      const [someWork] = prepared.values()
      const request = requests.get(someWork?.id ?? '')
      if (request === undefined)
        return `${committer} decided to commit ${id}, for which nobody prepared a client's request`
      for (const [participant, work] of Object.entries(request)) {
        if (work.vote === 'no')
          return `${committer} decided to commit ${id}, although ${participant} cannot do its work`
        if (!equal(prepared.get(participant), work))
          return `${committer} decided to commit ${id}, which ${participant} has not prepared`
      }
      const earlier = committedAs.get(someWork!.id)
      if (earlier !== undefined)
        return `the request ${someWork!.id} committed twice, as ${earlier} and as ${id}`
      committedAs.set(someWork!.id, id)
    }
    return null
  })
}

/** AC4: without faults and conflicts, a request that all participants can do commits. */
export function commitsWithoutFaults(isFaultFree: boolean): Property {
  return checkAtEnd('commit if all can and nothing fails', (_claims, history) => {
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

/** Outputs are claims, so they are compared with each client's outcome and with the data it read. */
export function outcomesMatchOutputs(): Property {
  return checkAtEnd('outcomes match the decisions', (claims, history) => {
    for (const { process, input, outcome, output } of history) {
      if (outcome === 'indeterminate') continue
      const id = getRequestId(input)
      if (outcome === 'failed') {
        const commit = claims.commits.find(({ work }) => work.id === id)
        if (commit === undefined) continue
        return `${process} was told that ${id} aborted, but ${commit.node} committed it`
      }
      const { prepared, decided } = getTransaction(claims, output!.transaction)
      const told = `${process} was told that ${id} committed as ${output!.transaction}`
      for (const [node, decision] of decided)
        if (decision === 'abort') return `${told}, but ${node} aborted it`
      for (const [participant, work] of Object.entries(input)) {
        if (work.vote === 'no' || prepared.get(participant)?.id !== id)
          return `${told}, but ${participant} did not vote yes`
        const expected = listEarlierCommits(claims, participant, work)
        const read = output!.results?.[participant]
        if (!equal(read, expected))
          return `${id} read ${formatValue(read)} at ${participant}, whose earlier commits give ${formatValue(expected)}`
      }
    }
    return null
  })
}

/** Returns the lists that a request must have read, going by a participant's outputs. */
function listEarlierCommits(claims: Claims, participant: NodeId, { id, keys }: AppendWork): Lists {
  const lists: Lists = Object.fromEntries(keys.map((key) => [key, []]))
  for (const { node, work } of claims.commits) {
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
    kinds: [],
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const claims = createClaims()
      const firstSeenAt = new Map<string, number>()
      return {
        onOutput(output) {
          const id = String(output.value.transaction)
          if (!firstSeenAt.has(id)) firstSeenAt.set(id, output.at)
          recordClaim(claims, output)
          return null
        },
        ended({ at }) {
          for (const { id, prepared, decided } of claims.transactions.values()) {
            if (at - firstSeenAt.get(id)! < graceTime) continue
            const waiting = nodes.find(
              (node) => node.up && prepared.has(node.id) && !decided.has(node.id),
            )
            if (waiting !== undefined) return `${waiting.id} prepared ${id}, and never decided it`
          }
          return null
        },
        exercised: () => claims.transactions.size,
      }
    },
  }
}
