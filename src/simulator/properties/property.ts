import type { History } from '../checkers/history.ts'
import type { HistoryPicture } from '../checkers/history-diagram.ts'
import type { Micros } from '../kernel/time.ts'
import type { Estimate } from '../metrics/estimate.ts'
import type { Measures } from '../metrics/series.ts'
import type { NodeKind } from '../node/context.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { Output } from '../node/effects.ts'
import type { DirtyTracker } from '../node/instance/dirty-tracker.ts'
import { formatValue, invalid } from '../options/messages.ts'

/** A node as properties see it. A crashed node has the state it would restart with. */
export interface NodeView<State = unknown> {
  readonly id: string
  /** Zero-based index among the run's nodes. Use it to keep per-node data in arrays. */
  readonly index: number
  readonly up: boolean
  /**
   * Whether the node is a cluster member: false before it joins and after it leaves. Predicates
   * receive only members.
   */
  readonly isThere?: boolean
  /**
   * False once the node has crashed or lost links for good (see `permanentFaults`). From `healAt` on,
   * the healthy nodes are up and connected, so a goal should demand progress of them alone.
   */
  readonly isHealthy?: boolean
  readonly state: State
}

/**
 * A node with its clocks, as predicates receive it. The clocks also run while the node is paused or
 * down. `verify` refuses to read them without the bound `clock`.
 */
export interface ClockedNodeView<State = unknown> extends NodeView<State> {
  /** The node's wall clock in µs, as `ctx.now` would read it. */
  readonly now: Micros
  /** The node's monotonic clock in µs, as `ctx.steadyNow` would read it. */
  readonly steadyNow: Micros
}

/** A node as a simulation shows it to monitors, with the options that it runs with. */
export interface ConfiguredNodeView<State, Options> extends NodeView<State> {
  readonly options: Options
}

/** Gives built-in properties the details of a node's clock. The model checker's nodes do not. */
export interface ClockInspector {
  inspectClock?(): ClockReading | undefined
}

export interface ClockReading {
  /** The monotonic clock in µs, and how far it has advanced since the start of the run. */
  readonly steadyNow: Micros
  readonly uptime: Micros
  /** The largest drift so far, in parts per million. */
  readonly driftMax: number
}

/** A predicate's result: whether it holds, or a message that describes the violation. */
export type CheckResult = boolean | string

/** The data that a monitor receives at the end of a run. */
export interface Ending {
  /** Virtual time at the end of the run, in µs. */
  readonly at: Micros
  readonly history: History
  /**
   * Whether the run stopped before the scenario's end, for example at a time limit that the caller
   * set.
   */
  readonly isCutShort?: boolean
  /** The number of `ctx.note` calls per label. */
  readonly notes: ReadonlyMap<string, number>
  /** The metrics recorded after the warm-up. Always present in a simulation. */
  readonly measures?: Measures
}

/** The verdict on a statistical property, computed across many runs. */
export interface DistributionVerdict {
  /**
   * Whether the statistic is within its bound; `undecided` if the confidence interval straddles it.
   */
  readonly answer: 'holds' | 'violated' | 'undecided'
  /** `null` when nothing was measured. */
  readonly estimate: Estimate | null
  /** A message with the measured and the expected value. */
  readonly sentence: string
}

/** The result of a property that could not be decided within its budget. */
export const undecided: unique symbol = Symbol('undecided')

/** Checks one property during one run. Its hooks return a violation message, or `null`. */
export interface Monitor {
  /** Called once, in the initial state: all nodes have booted and no event has been handled. */
  started?(): void
  /** Called when a node of a kind that the property reads has run, crashed or started. */
  changed?(node: NodeView, now: Micros): string | null
  /**
   * Called instead of `changed` while the node's writes are not yet durable. The change is not
   * checked now, but is visible when another node changes. `now` is given if the monitor may
   * evaluate the step: it knows of all that the step changed, and `changed` follows, even on a crash.
   */
  missed?: ((node: NodeView, now?: Micros) => void) | undefined
  /**
   * Whether the monitor currently needs `changed` calls. Polled at the start of the run and after
   * each `changed` and `healed`. If omitted, the monitor is always active.
   */
  isAttentive?(): boolean
  /**
   * Called on a membership change: a node of a kind that the property reads has left, or is joining
   * and has not started yet. See `NodeView.isThere`.
   */
  regrouped?(node: NodeView, now: Micros): string | null
  /** Called once, when all faults end (at the scenario's `healAt`). */
  healed?(now: Micros): string | null
  /** Called once, when the run is over. */
  ended?(ending: Ending): string | null | typeof undecided
  /**
   * Returns a detailed message to replace the one from `ended`. It is called only when the message
   * is read, so it may be slower than the check.
   */
  explained?(): string
  /** The number of non-vacuous checks, in which the property could have failed. */
  exercised(): number
  /** This run's sample for a statistical property, or `undefined` if it has none. */
  measured?(): { readonly value: number; readonly unit: string } | undefined
}

/** The nodes of a run. The objects keep their identity throughout; only their fields change. */
export type WatchedNodes = readonly (NodeView & NodeKind<unknown>)[]

/**
 * A property in the form that the model checker needs. The checker visits states out of execution
 * order, so anything a monitor would remember must be explicit state. `begin` binds a predicate to
 * the nodes.
 * - `state`: a predicate on one state. For liveness, `mustStay` requires it to hold forever from
 *   some state on.
 * - `step`: a predicate (`holds`) on one node's state before and after a step.
 * - `memory`: an observer of the changed node and a history variable. It returns `null` for a
 *   vacuous check.
 * - `history`: a check (`judge`) of the client history.
 * - `outputs`: an observer of outputs with a memory, and a check that must pass wherever a run
 *   ends. Each returns a violation message, or `null`.
 * - `note`: some handler must call `ctx.note` with the property's name.
 * - `progress`: a predicate on all nodes that says whether anything is pending. Nothing may stay
 *   pending forever, even if crashed nodes never restart.
 */
export type Rule = {
  /** @internal For a rule whose checks can be vacuous: whether one has not been. */
  readonly usage?: { isExercised: boolean } | undefined
  /** @internal For `progress`: a memory of what is pending although no state shows it. */
  readonly guard?: Rule | false | undefined
  /** @internal For a `guard`: whether its memory holds something pending. */
  isPending?(memory: object): boolean
  /** @internal For `memory`: the observer is also called once before any node has booted. */
  readonly observesUnbooted?: true
} & (
  | {
      readonly type: 'state'
      readonly mustStay?: true
      begin(nodes: WatchedNodes): () => CheckResult
      /** For a property of nested protocols, binds the predicate to each of their groups. */
      beginGroups?(nodes: WatchedNodes): GroupPredicate
    }
  | {
      readonly type: 'step'
      view(state: unknown): unknown
      holds(before: unknown, after: unknown, node: NodeView): CheckResult
    }
  | ({ readonly type: 'memory' } & MemoryRule)
  | { readonly type: 'history'; judge(history: History): string | null | typeof undecided }
  | {
      readonly type: 'outputs'
      memory(): unknown
      onOutput?(memory: unknown, output: Output): string | null
      atEnd?(memory: unknown, ending: Ending): string | null
    }
  | { readonly type: 'note' }
  | { readonly type: 'progress'; begin(nodes: WatchedNodes): () => CheckResult }
)

/** A predicate on each group of parts (see `parts/groups.ts`) in the nodes' current state. */
export interface GroupPredicate {
  /** Lists the groups that have a member. */
  listPresent(): readonly string[]
  /** Returns the violation message for a group that has been present, or `null`. */
  check(group: string): string | null
  /** The same for a run in which no group ever exists. */
  checkWithoutGroups(): string | null
}

/**
 * The definition of a property with a memory: a history variable (as in TLA+) that records facts
 * about the run so far and that the nodes never see.
 */
interface MemoryRule<Memory extends object = object> {
  /** @internal Set if the user has laid out the memory, so that a report may quote it. */
  readonly hasUserMemory?: boolean
  /** Creates the initial memory, which must be plain data. */
  readonly memory: () => Memory
  /** Binds the check to the nodes. It sees each changed node, and returns `null` if vacuous. */
  readonly observer: (
    nodes: WatchedNodes,
  ) => (memory: Memory, state: unknown, node: NodeView) => CheckResult | null
  /** A final check at the end of a run. The model checker does not call it. */
  readonly ending?: (nodes: WatchedNodes) => (memory: Memory) => CheckResult
}

/**
 * A correctness condition that runs are checked against.
 * - `always`: safety; must hold in every state.
 * - `eventually`: liveness; must become true.
 * - `history`: a check of the client history.
 * - `sometimes`: reachability; at least one of the runs (seeds) must reach it, and no single run
 *   can violate it.
 * - `distribution`: a bound on a statistic across runs.
 */
export interface Property {
  readonly name: string
  readonly type: 'always' | 'eventually' | 'history' | 'sometimes' | 'distribution'
  /** The node kinds whose changes the monitor receives. */
  readonly kinds: readonly string[]
  /** Set for properties that read outputs and messages instead of states. */
  readonly readsTrace?: true
  /** @internal Those of `kinds` that no node has. Absent if there are none. */
  readonly derivedKinds?: readonly DerivedKind[]
  /** The subset of `kinds` that a scenario may omit. */
  readonly optionalKinds?: readonly string[]
  /**
   * Creates a change detector (`DirtyTracker`) for the node with this id, which returns a dirty
   * mask: one bit per part of the state that changed. The monitor is skipped when nothing it reads
   * is dirty. If omitted, the monitor is called on every change.
   */
  readonly news?: (node: string) => DirtyTracker
  /**
   * The bits of the dirty mask (see `news`) that this property depends on.
   * @defaultValue all bits
   */
  readonly reads?: number
  /**
   * How a check that is skipped, because none of `reads` is dirty, is counted: `'holds'` as a
   * passed check (see `Monitor.exercised`), `'nothing at risk'` as vacuous.
   * @defaultValue `'holds'`
   */
  readonly unread?: 'holds' | 'nothing at risk'
  /** For `distribution` properties: computes the verdict from one sample per seed. */
  readonly judge?: (values: readonly number[], unit: string) => DistributionVerdict
  /** @internal The compared view, from `watchView`. `hasValue` is absent until it is evaluated. */
  readonly watchedView?: { hasValue?: boolean } | undefined
  /** Creates the monitor for one run. */
  monitor(nodes: WatchedNodes): Monitor
  /** The form used by the model checker. Without it, the property is checked in simulation only. */
  readonly rule?: Rule
  /** Returns diagram data for the checked history, or `null` if that would take too long. */
  readonly depict?: (history: History) => HistoryPicture | null
  /** @internal Without `depict`: the indexes of the operations that its first violation names. */
  readonly cite?: (history: History) => readonly number[]
}

/**
 * @internal A kind whose "nodes" are computed from a run's real ones, as `committedState` returns.
 * It carries the code for that, so a bundle that has no such kind leaves the code out.
 */
export interface DerivedKind extends NodeKind<unknown> {
  /** Returns a property that reads real nodes, and shows `property` all of its derived kinds. */
  readonly bindProperty: (property: Property, specs: Readonly<Record<string, NodeSpec>>) => Property
}

/** Creates a safety property with a history variable. */
export function createMemoryProperty<Memory extends object>(
  name: string,
  kinds: readonly string[],
  definition: MemoryRule<Memory>,
): Property {
  const usage = { isExercised: false }
  const observer: typeof definition.observer = (nodes) => {
    const observe = definition.observer(nodes)
    return (memory, state, node) => {
      const result = observe(memory, state, node)
      if (result === null) return null
      usage.isExercised = true
      return requireAnswer(result, name)
    }
  }
  return {
    name,
    type: 'always',
    kinds,
    // The observer only ever receives its own memory.
    rule: { type: 'memory', usage, ...({ ...definition, observer } as unknown as MemoryRule) },
    monitor: (nodes) => new MemoryMonitor(name, definition, nodes),
  }
}

/** A `MemoryRule` that sees only the nodes of one kind, and so knows the type of their state. */
interface KindRule<State, Memory> {
  readonly memory?: () => Memory
  readonly observer: (
    nodes: NodeView<State>[],
  ) => (memory: Memory, state: State, node: NodeView<State>) => CheckResult | null
}

/** Like `createMemoryProperty`, for one kind of node. The memory is empty by default. */
export function createKindProperty<State, Memory extends object>(
  name: string,
  kind: NodeKind<State>,
  { memory = () => ({}) as Memory, observer }: KindRule<State, Memory>,
): Property {
  return createMemoryProperty(name, [kind.kind], {
    memory,
    observer: (nodes) => observer(filterByKind(nodes, kind)) as ReturnType<MemoryRule['observer']>,
  })
}

/** @internal */
export class MemoryMonitor<Memory extends object> implements Monitor {
  private readonly name: string
  memory: Memory
  private readonly observe: (memory: Memory, state: unknown, node: NodeView) => CheckResult | null
  private readonly finalCheck: ((memory: Memory) => CheckResult) | null
  private checkCount = 0

  constructor(name: string, { memory, observer, ending }: MemoryRule<Memory>, nodes: WatchedNodes) {
    this.name = name
    this.memory = memory()
    this.observe = observer(nodes)
    this.finalCheck = ending === undefined ? null : ending(nodes)
  }

  changed(node: NodeView): string | null {
    const { observe } = this
    const result = observe(this.memory, node.state, node)
    if (result === null) return null
    this.checkCount++
    return result === true ? null : toViolationMessage(requireAnswer(result, this.name))
  }

  ended(): string | null {
    return this.finalCheck === null ? null : toViolationMessage(this.finalCheck(this.memory))
  }

  exercised(): number {
    return this.checkCount
  }
}

/**
 * Returns the violation message for a predicate's result, or `null` if it holds. A value that is
 * not a `CheckResult`, such as `undefined`, is a violation; safety properties reject it earlier with
 * `requireAnswer`.
 */
export function toViolationMessage(answer: CheckResult): string | null {
  if (answer === true) return null
  if (answer === false) return ''
  return typeof answer === 'string'
    ? answer
    : `the predicate returned ${describeResult(answer)}, not true`
}

/** @throws UsageError, naming the property, unless its predicate returned a boolean or a string. */
export function requireAnswer(answer: CheckResult, property: string): CheckResult {
  if (typeof answer === 'boolean' || typeof answer === 'string') return answer
  throw invalid(
    `Expected the predicate of '${property}' to return true, false or a message, but it returned ${describeResult(answer)}; return true where the property holds.`,
  )
}

function describeResult(result: unknown): string {
  return result === undefined ? 'nothing' : formatValue(result)
}

export function filterByKind<State>(nodes: WatchedNodes, kind: NodeKind<State>): NodeView<State>[] {
  // All nodes of a kind have the state type declared in `defineNode`.
  return nodes.filter((node) => node.kind === kind.kind) as unknown as NodeView<State>[]
}

/**
 * Whether `changed` follows each of the node's steps and crashes. A dirty tracker (`news`) may skip
 * the crash that loses a pending write.
 */
export function readsEveryStep({ kinds, news }: Property, { kind }: WatchedNodes[number]): boolean {
  return news === undefined && kinds.includes(kind)
}
