// A liveness check that shares no code with `verify`. Where that refines components and computes a
// fixed point, this tries every set of avoided timers, and every set of messages that are not stale.

import { type EndlessModel, type Input, messageTypes } from './endless-models.ts'

/** Timers and messages are named by their node's index and its input, such as `0 t1` or `1 m0`. */
export interface State {
  readonly modes: readonly number[]
  readonly pending: readonly string[]
  readonly drops: number
}

export interface Edge {
  readonly action: string
  /** The timers that it sets, and the message that it sends. */
  readonly added: readonly string[]
  readonly to: State
}

const isTimer = (action: string) => action[2] === 't'
const allMessages = [0, 1].flatMap((node) => messageTypes.map((type) => `${node} ${type}`))

export class ReferenceGraph {
  readonly initial: State
  readonly edges = new Map<State, Edge[]>()
  private readonly states = new Map<string, State>()
  private readonly model: EndlessModel
  private readonly strong: readonly string[]
  private readonly isSet: boolean

  constructor(model: EndlessModel) {
    const { network, drops, stronglyFair } = model.bounds
    this.model = model
    this.isSet = network === 'duplicating'
    this.strong = stronglyFair.flatMap((timer) => [`0 ${timer}`, `1 ${timer}`])
    const first = this.take({ modes: [0, 0], pending: [], drops }, '0 boot').to
    this.initial = this.intern(this.take(first, '1 boot').to)
    for (const state of this.states.values()) {
      const edges = state.pending.map((action) => this.take(state, action))
      for (const [index, action] of state.pending.entries()) {
        if (isTimer(action) || state.drops === 0) continue
        const to = { ...state, pending: state.pending.toSpliced(index, 1), drops: state.drops - 1 }
        edges.push({ action: `drop ${action}`, added: [], to })
      }
      this.edges.set(
        state,
        edges.map((edge) => ({ ...edge, to: this.intern(edge.to) })),
      )
    }
  }

  /** Whether a fair run can stay among the allowed states, and visit a wanted one for ever. */
  hasFairRun(isAllowed: (state: State) => boolean, isWanted: (state: State) => boolean): boolean {
    return listSubsets(this.strong).some((avoided) => {
      const mayVisit = (state: State) =>
        isAllowed(state) && !avoided.some((timer) => state.pending.includes(timer))
      const states = [...this.edges.keys()].filter(mayVisit)
      const reachable = new Map(states.map((state) => [state, this.reach(state, mayVisit)]))
      const unchecked = new Set(states.filter(isWanted))
      for (const state of unchecked) {
        const members = [...reachable.get(state)!].filter((other) =>
          reachable.get(other)!.has(state),
        )
        const edges = members.flatMap((member) => this.edges.get(member)!)
        if (
          this.isFair(
            state,
            edges.filter(({ to }) => members.includes(to)),
          )
        )
          return true
        for (const member of members) unchecked.delete(member)
      }
      return false
    })
  }

  /** Whether it is fair to repeat these edges, which begin and end at `entry`. */
  isFair(entry: State, edges: readonly Edge[]): boolean {
    const states = [entry, ...edges.map(({ to }) => to)]
    const untaken = [...new Set(states.flatMap(({ pending }) => pending))].filter(
      (action) => !edges.some((edge) => edge.action === action),
    )
    if (untaken.some((action) => this.strong.includes(action))) return false
    const waiting = untaken.filter((action) =>
      states.every(({ pending }) => pending.includes(action)),
    )
    if (!waiting.every(isTimer)) return false
    return listSubsets(allMessages).some((fresh) => {
      const added = edges.flatMap((edge) =>
        isTimer(edge.action) || fresh.includes(edge.action) ? edge.added : [],
      )
      return [...fresh, ...waiting].every((action) => added.includes(action))
    })
  }

  private reach(from: State, mayVisit: (state: State) => boolean): Set<State> {
    const found = new Set([from])
    for (const state of found)
      for (const { to } of this.edges.get(state)!) if (mayVisit(to)) found.add(to)
    return found
  }

  private take({ modes, pending, drops }: State, action: string): Edge {
    const node = Number(action[0])
    const { mode, send, set, cancel } =
      this.model.tables[node]![modes[node]!]![action.slice(2) as Input]
    const added = set.map((timer) => `${node} ${timer}`).concat(send ? `${1 - node} ${send}` : [])
    const consumed = isTimer(action) || !this.isSet ? pending.indexOf(action) : -1
    const ended = [...set, ...cancel].map((timer) => `${node} ${timer}`)
    const all = pending
      .filter((each, index) => index !== consumed && !ended.includes(each))
      .concat(added)
      .sort()
    return {
      action,
      added,
      to: { modes: modes.with(node, mode), pending: this.isSet ? [...new Set(all)] : all, drops },
    }
  }

  private intern(state: State): State {
    const key = JSON.stringify(state)
    if (!this.states.has(key)) this.states.set(key, state)
    return this.states.get(key)!
  }
}

function listSubsets(items: readonly string[]): string[][] {
  return items.reduce<string[][]>(
    (subsets, item) => subsets.flatMap((rest) => [rest, [...rest, item]]),
    [[]],
  )
}
