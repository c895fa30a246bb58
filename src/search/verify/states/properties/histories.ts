import type { Operation, Outcome } from '../../../../simulator/checkers/history.ts'
import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { type Property, undecided } from '../../../../simulator/properties/property.ts'
import { Interned } from '../interned.ts'
import type { StepViolation } from '../nodes/local-state.ts'
import type { LocalStates } from '../nodes/local-states.ts'
import type { HistoryStep } from '../nodes/recording-context.ts'
import { PairTable } from '../pair-table.ts'
import { type MonitorState, OutputMonitors } from './output-monitors.ts'

/** An operation, with its real-time predecessors in place of timestamps. */
interface Entry {
  readonly input: unknown
  /** For each client, the index after its last operation that had returned at this invocation. */
  readonly after: readonly number[]
  readonly outcome: Outcome
  readonly output?: unknown
}

/** The operations of each node, in the order in which it invoked them. */
type ClientHistories = readonly (readonly Entry[])[]

/**
 * The clients' operations, plus the state of any properties over node outputs (`monitors`). Saved
 * searches store this form.
 */
type HistoryState =
  ClientHistories | { readonly clients: ClientHistories; readonly monitors: MonitorState }

/**
 * Interns client histories. Event orders with the same real-time precedence between operations are
 * one history, because linearizability depends on nothing else (Herlihy & Wing 1990). The state of
 * properties over outputs is interned with them.
 */
export class Histories {
  readonly values = new Interned<HistoryState>()
  readonly initial: number
  private readonly localStates: LocalStates
  private readonly properties: readonly Property[]
  private readonly monitors: OutputMonitors
  /** False if the properties read only outputs. */
  private readonly tracksOperations: boolean
  private readonly transitionCache = new PairTable()
  private readonly violations: (readonly StepViolation[])[] = []

  constructor(localStates: LocalStates, properties: readonly Property[]) {
    this.localStates = localStates
    this.properties = properties
    this.monitors = new OutputMonitors(properties)
    const readsOutputs = properties.some(({ rule }) => rule?.type === 'outputs')
    this.tracksOperations =
      !readsOutputs ||
      this.monitors.readsHistory ||
      properties.some(({ rule }) => rule?.type === 'history')
    const clients = localStates.ids.map(() => [])
    this.initial = this.intern(
      readsOutputs ? { clients, monitors: this.monitors.createInitial() } : clients,
    )
  }

  /** Memory use in bytes, partly estimated. */
  get bytes(): number {
    return this.values.bytes + this.transitionCache.bytes + this.violations.length * 8
  }

  /**
   * Returns the id of the history after one step of a node. `stepListId` identifies the outputs,
   * invocations and returns of that step.
   */
  next(historyId: number, node: number, stepListId: number): number {
    const cached = this.transitionCache.get(historyId, stepListId)
    if (cached >= 0) return cached
    const next = this.extend(historyId, node, stepListId)
    this.transitionCache.add(historyId, stepListId, next)
    return next
  }

  getViolations(historyId: number): readonly StepViolation[] {
    return this.violations[historyId]!
  }

  private extend(historyId: number, node: number, stepListId: number): number {
    const before = this.values.values[historyId]!
    const steps = this.localStates.histories.values[stepListId]!
    if (!('monitors' in before)) return this.intern(this.addOperations(before, node, steps))
    return this.intern({
      clients: this.addOperations(before.clients, node, steps),
      monitors: this.monitors.advance(before.monitors, this.localStates.ids[node]!, steps),
    })
  }

  private addOperations(before: ClientHistories, node: number, steps: readonly HistoryStep[]) {
    if (!this.tracksOperations) return before
    const clients = before.map((entries) => [...entries])
    const clientOperations = clients[node]!
    for (const step of steps)
      if (step.type === 'invoke') {
        const after = clients.map(
          (entries) => entries.findLastIndex(({ outcome }) => outcome !== 'indeterminate') + 1,
        )
        clientOperations.push({ input: step.input, after, outcome: 'indeterminate' })
      } else if (step.type === 'return') {
        const entry = clientOperations[step.operation]
        if (entry === undefined || entry.outcome !== 'indeterminate')
          throw new UsageError(
            `Expected ctx.complete or ctx.fail once for each number that ctx.invoke(…) gave, got ${step.operation} at ${this.localStates.ids[node]}${entry === undefined ? '' : ' twice'}.`,
          )
        if (step.operation !== clientOperations.length - 1)
          throw new UsageError(
            `Expected each client to have at most one operation in flight when it is verified, but operation ${step.operation} of ${this.localStates.ids[node]} returned after another was invoked.`,
          )
        const { outcome, output } = step
        clientOperations[step.operation] = {
          ...entry,
          outcome,
          ...(output !== undefined && { output }),
        }
      }
    return clients
  }

  /** Interns a history, and checks it if it is new. */
  intern(state: HistoryState): number {
    const { clients, monitors } = 'monitors' in state ? state : { clients: state, monitors: null }
    const key = `history ${stateFingerprint(clients, () => 'an operation')}`
    const id = this.values.getOrAdd(
      monitors === null ? key : `${key} ${this.monitors.toKey(monitors)}`,
      () => state,
    )
    if (id === this.violations.length)
      this.violations.push([
        ...this.checkOperations(clients),
        ...(monitors === null ? [] : this.monitors.check(monitors)),
      ])
    return id
  }

  private checkOperations(clients: ClientHistories): StepViolation[] {
    return this.properties.flatMap(({ name, rule }) => {
      // `judge` checks a history, and returns a violation message, `null` or `undecided`.
      const message =
        rule?.type === 'history' ? rule.judge(toHistory(clients, this.localStates.ids)) : null
      if (message === undecided)
        throw new UsageError(
          `Expected '${name}' to be decided within its budget, but a history needs more; give it a larger one.`,
        )
      return message === null
        ? []
        : [{ property: name, message: message || `${name} does not hold` }]
    })
  }
}

/** Builds a total order of invocations and returns that has exactly the recorded precedence. */
function toHistory(clients: ClientHistories, ids: readonly string[]): Operation[] {
  const operations: Operation[][] = clients.map(() => [])
  /** For each client, the index after its last operation that has returned. */
  const returned = clients.map(() => 0)
  let position = 0
  const mayInvoke = (client: number) => {
    const entry = clients[client]![operations[client]!.length]
    return entry?.after.every((index, other) => returned[other]! >= index) ?? false
  }
  /**
   * Whether the client's last operation can return: no remaining invocation must come before that.
   */
  const mayReturn = (client: number) => {
    const last = operations[client]!.length - 1
    const entry = clients[client]![last]
    if (entry === undefined || entry.outcome === 'indeterminate' || returned[client] === last + 1)
      return false
    return clients.every((entries, other) =>
      entries
        .slice(operations[other]!.length)
        .every(({ after }) => other === client || after[client]! > last),
    )
  }
  for (;;) {
    const invokingClient = clients.findIndex((_, client) => mayInvoke(client))
    if (invokingClient >= 0) {
      const clientOperations = operations[invokingClient]!
      const { input, outcome, output } = clients[invokingClient]![clientOperations.length]!
      const incarnation = clientOperations.filter(
        (operation) => operation.outcome === 'indeterminate',
      ).length
      clientOperations.push({
        process: incarnation === 0 ? ids[invokingClient]! : `${ids[invokingClient]}#${incarnation}`,
        input,
        outcome,
        ...(output !== undefined && { output }),
        invoked: position++,
        returned: null,
      })
      continue
    }
    const returningClient = clients.findIndex((_, client) => mayReturn(client))
    if (returningClient < 0) return operations.flat().sort((a, b) => a.invoked - b.invoked)
    const clientOperations = operations[returningClient]!
    clientOperations[clientOperations.length - 1] = {
      ...clientOperations.at(-1)!,
      returned: position++,
    }
    returned[returningClient] = clientOperations.length
  }
}
