import type { NodeKind } from '../node/context.ts'
import { type Answer, type NodeView, ofKind, type WatchedNodes } from './property.ts'

/** The states of each of several kinds. */
export type StatesOf<K extends Readonly<Record<string, NodeKind<unknown>>>> = {
  readonly [Name in keyof K]: K[Name] extends NodeKind<infer State> ? readonly State[] : never
}

/**
 * What is asked of the states of all nodes of a kind, and how to answer it from those that have changed. `always`,
 * `eventually` and `sometimes` take it as they take a function of your own.
 */
export interface Predicate<State, Said extends Answer = Answer> {
  (states: readonly State[], nodes: readonly NodeView<State>[]): Said
  /** Begins to follow the nodes of a run. */
  readonly follow: (nodes: readonly NodeView<State>[]) => Follower<Said>
}

/** Answers a predicate time and again, given the places of the nodes that have changed since: all, the first time. */
export type Follower<Said extends Answer = Answer> = (changed: readonly number[]) => Said

/** A predicate at work on one run. */
export interface Evaluation {
  /** What it answers now that this node has changed. */
  answer(changed: NodeView | null): Answer
  /** A node has changed at a moment in which nobody asks; where this is missing, it need not be told. */
  readonly missed?: (node: NodeView) => void
}

type Kinds = NodeKind<unknown> | Readonly<Record<string, NodeKind<unknown>>>

/** The names of the kinds that a property reads. */
export function kindsRead(kinds: Kinds): string[] {
  return isKind(kinds) ? [kinds.kind] : Object.values(kinds).map(({ kind }) => kind)
}

/** A function that collects the states of the kinds anew and asks the predicate; of nodes that are there as this is called. */
export function evaluator(
  kinds: Kinds,
  holds: (states: never, nodes: never) => Answer,
  nodes: WatchedNodes,
): () => Answer {
  const ask = holds as (states: unknown, nodes: unknown) => Answer
  if (isKind(kinds)) {
    const read = present(nodes, kinds)
    return () =>
      ask(
        read.map(({ state }) => state),
        read,
      )
  }
  const read = Object.entries(kinds).map(([name, kind]) => [name, present(nodes, kind)] as const)
  return () => {
    const states: Record<string, readonly unknown[]> = {}
    for (const [name, views] of read) states[name] = views.map(({ state }) => state)
    return ask(states, null)
  }
}

/**
 * Evaluates a predicate over the nodes that are present now. It is incremental only for predicates
 * that say how (`each`, `summed`, `alike`); any other function gets all states every time.
 */
export function evaluation(
  kinds: Kinds,
  holds: (states: never, nodes: never) => Answer,
  nodes: WatchedNodes,
): Evaluation {
  const answer = evaluator(kinds, holds, nodes)
  const { follow } = holds as Partial<Predicate<unknown>>
  if (follow === undefined || !isKind(kinds)) return { answer }
  const read = present(nodes, kinds)
  return new Following(nodes.length, read, follow(read), answer)
}

/** Remembers who has changed until somebody asks. */
class Following implements Evaluation {
  private follower: Follower | null
  private readonly anew: () => Answer
  /** Where each node of the run stands among those of the kind; −1 for others. */
  private readonly places: Int32Array
  private changed: number[] = []

  constructor(all: number, read: readonly NodeView[], follower: Follower, anew: () => Answer) {
    this.follower = follower
    this.anew = anew
    this.places = new Int32Array(all).fill(-1)
    for (const [place, { index }] of read.entries()) {
      this.places[index] = place
      this.changed.push(place)
    }
  }

  answer(node: NodeView | null): Answer {
    if (node !== null) this.missed(node)
    if (this.follower === null) return this.anew()
    try {
      const answer = this.follower(this.changed)
      // Mostly there was one; setting the length takes longer.
      while (this.changed.length > 0) this.changed.pop()
      return answer
    } catch {
      // Asked one by one, a predicate may see a state that it can't judge, and would not have come to: that one decides.
      this.follower = null
      return this.anew()
    }
  }

  readonly missed = ({ index }: NodeView): void => {
    const place = this.places[index]!
    if (place >= 0) this.changed.push(place)
  }
}

function present(nodes: WatchedNodes, kind: NodeKind<unknown>): NodeView[] {
  return ofKind(nodes, kind).filter(({ isThere }) => isThere !== false)
}

function isKind(kinds: Kinds): kinds is NodeKind<unknown> {
  return typeof kinds.kind === 'string'
}
