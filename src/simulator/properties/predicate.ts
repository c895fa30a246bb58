import { mapValues } from '../data/collections.ts'
import type { NodeKind } from '../node/context.ts'
import { clockReads } from './guards/clock-reads.ts'
import {
  type CheckResult,
  type ClockedNodeView,
  type DerivedKind,
  filterByKind,
  type NodeView,
  type Property,
  type WatchedNodes,
} from './property.ts'

/** Maps a record of node kinds to the states of each kind's nodes. */
export type StatesOf<K extends Readonly<Record<string, NodeKind<unknown>>>> = {
  readonly [Name in keyof K]: K[Name] extends NodeKind<infer State> ? readonly State[] : never
}

/**
 * The states of a kind's nodes. A scenario declares at least one, so `([first]) => …` needs no
 * check, unless all of them are added later or removed.
 */
export type KindStates<State> = readonly State[] & { readonly 0: State }

/** The predicate for a kind that is one of several, such as `useRaft ? raft : multiPaxos`. */
export type UnionPredicate<Kind extends NodeKind<unknown>, Result> = (
  states: KindStates<Required<Kind>['stateType']>,
  nodes: readonly ClockedNodeView<Required<Kind>['stateType']>[],
) => Result

export type KindRecord = Readonly<Record<string, NodeKind<unknown>>>

/** Like `StatesOf`, as a predicate receives them. */
export type StatesByKind<K extends KindRecord> = {
  readonly [Name in keyof K]: K[Name] extends NodeKind<infer State> ? KindStates<State> : never
}

/** Maps a record of node kinds to each kind's nodes. */
export type NodeViewsOf<K extends Readonly<Record<string, NodeKind<unknown>>>> = {
  readonly [Name in keyof K]: K[Name] extends NodeKind<infer State>
    ? readonly ClockedNodeView<State>[]
    : never
}

/**
 * A predicate over the states of all nodes of a kind that can also be evaluated incrementally.
 * `always`, `eventually` and `sometimes` accept it in place of a plain function.
 */
export interface Predicate<State, Result extends CheckResult = CheckResult> {
  (states: readonly State[], nodes: readonly NodeView<State>[]): Result
  /** Creates an incremental evaluator (a `Follower`) for the nodes of one run. */
  readonly follow: (nodes: readonly NodeView<State>[]) => Follower<Result>
}

/**
 * An incremental evaluator of a predicate. It receives the indices of the nodes that changed since
 * the previous call, or all indices on the first call.
 */
export type Follower<Result extends CheckResult = CheckResult> = (
  changed: readonly number[],
) => Result

/** A predicate bound to the nodes of one run. A `CheckResult` is a boolean or a violation message. */
export interface Evaluation {
  /**
   * Evaluates the predicate after the given node has changed; `null` if there is no change to
   * record.
   */
  answer(changed: NodeView | null): CheckResult
  /**
   * Records a change to a node without evaluating the predicate. Only incremental evaluations need
   * this.
   */
  readonly missed?: (node: NodeView) => void
}

export type Kinds = NodeKind<unknown> | KindRecord

/** Returns the fields of a property that say what it reads. */
export function getKindFields(kinds: Kinds): Pick<Property, 'kinds' | 'derivedKinds'> {
  const list = isKind(kinds) ? [kinds] : Object.values(kinds)
  const derivedKinds = list.filter((kind): kind is DerivedKind => 'bindProperty' in kind)
  return { kinds: list.map(({ kind }) => kind), ...(derivedKinds.length > 0 && { derivedKinds }) }
}

/**
 * Returns a function that evaluates the predicate on the current states. The set of nodes is fixed
 * to those present at this call.
 */
export function createEvaluator<Result = CheckResult>(
  kinds: Kinds,
  userPredicate: (states: never, nodes: never) => Result,
  nodes: WatchedNodes,
): () => Result {
  const predicate = userPredicate as (states: unknown, nodes: unknown) => Result
  if (isKind(kinds)) {
    const kindNodes = findPresentNodes(nodes, kinds)
    return () =>
      predicate(
        kindNodes.map(({ state }) => state),
        kindNodes,
      )
  }
  const nodesByName = Object.entries(kinds).map(
    ([name, kind]) => [name, findPresentNodes(nodes, kind)] as const,
  )
  const viewsByName = Object.fromEntries(nodesByName)
  return () => {
    const states: Record<string, readonly unknown[]> = {}
    for (const [name, views] of nodesByName) states[name] = views.map(({ state }) => state)
    return predicate(states, viewsByName)
  }
}

/**
 * Returns a function that groups the nodes that are present at its call, and their states, by the
 * names in `kinds`.
 */
export function createKindReader(
  kinds: KindRecord,
  nodes: WatchedNodes,
): () => { states: Record<string, unknown[]>; views: Record<string, NodeView[]> } {
  const namedKinds = Object.entries(kinds).map(([name, { kind }]) => ({ name, kind }))
  // Copying a record is faster than adding fields to an empty one.
  const template = mapValues(kinds, () => [])
  return () => {
    const states: Record<string, unknown[]> = { ...template }
    const views: Record<string, NodeView[]> = { ...template }
    for (const { name, kind } of namedKinds) {
      const present = nodes.filter((node) => node.kind === kind && node.isThere !== false)
      views[name] = present
      states[name] = present.map(({ state }) => state)
    }
    return { states, views }
  }
}

/**
 * Binds a predicate to the nodes that are present now. Evaluation is incremental only for
 * predicates that support it (`each`, `summed`, `allEqual`); a plain function gets all states every
 * time.
 */
export function prepareEvaluation(
  kinds: Kinds,
  userPredicate: (states: never, nodes: never) => CheckResult,
  nodes: WatchedNodes,
): Evaluation {
  const answer = createEvaluator(kinds, userPredicate, nodes)
  const { follow } = userPredicate as Partial<Predicate<unknown>>
  if (follow === undefined || !isKind(kinds)) return { answer }
  const kindNodes = findPresentNodes(nodes, kinds)
  return new IncrementalEvaluation(kindNodes, follow(kindNodes), answer)
}

/** Collects the changed nodes until the next evaluation. */
class IncrementalEvaluation implements Evaluation {
  private evaluator: Follower | null
  private readonly evaluateAll: () => CheckResult
  /** Maps a node's index in the run to its index within the kind; −1 for other kinds. */
  private readonly indexInKind: Int32Array
  private changed: number[] = []

  constructor(kindNodes: readonly NodeView[], evaluator: Follower, evaluateAll: () => CheckResult) {
    this.evaluator = evaluator
    this.evaluateAll = evaluateAll
    // A group of parts has the indexes of its hosts, which may exceed the size of the group.
    const indexMax = kindNodes.reduce((max, { index }) => Math.max(max, index), -1)
    this.indexInKind = new Int32Array(indexMax + 1).fill(-1)
    for (const [position, { index }] of kindNodes.entries()) {
      this.indexInKind[index] = position
      this.changed.push(position)
    }
  }

  answer(node: NodeView | null): CheckResult {
    if (node !== null) this.missed(node)
    if (this.evaluator === null) return this.evaluateAll()
    try {
      const readCount = clockReads.count
      const result = this.evaluator(this.changed)
      // A result that depends on a clock cannot be cached until its node changes.
      if (clockReads.count !== readCount) this.evaluator = null
      // There is usually one entry, and popping it is faster than setting `length`.
      while (this.changed.length > 0) this.changed.pop()
      return result
    } catch {
      // Incremental evaluation may throw on a node that a full evaluation would never reach, so
      // fall back to full evaluation.
      this.evaluator = null
      return this.evaluateAll()
    }
  }

  readonly missed = ({ index }: NodeView): void => {
    const position = this.indexInKind[index] ?? -1
    if (position >= 0 && this.evaluator !== null) this.changed.push(position)
  }
}

/** Returns the nodes of a kind that are currently cluster members (`isThere`). */
function findPresentNodes(nodes: WatchedNodes, kind: NodeKind<unknown>): NodeView[] {
  return filterByKind(nodes, kind).filter(({ isThere }) => isThere !== false)
}

export function isKind(kinds: unknown): kinds is NodeKind<unknown> {
  return typeof (kinds as { readonly kind?: unknown } | null)?.kind === 'string'
}
