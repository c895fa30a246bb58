import {
  findReaction,
  initialState,
  perform,
  type RandomProtocol,
  type Reaction,
  type TableMessage,
  type TableState,
} from './random-protocol.ts'

interface ReferenceNode {
  up: boolean
  state: TableState
  timers: string[]
}

interface Sent {
  from: number
  to: number
  type: TableMessage['type']
}

interface ReferenceState {
  nodes: ReferenceNode[]
  network: Sent[]
  crashes: number
  drops: number
  duplicates: number
  timeouts: number[]
}

/**
 * A naive reference model checker, which copies whole states and compares them as text. Returns
 * `null` if there are more than `limit` states.
 */
export function referenceSearch(protocol: RandomProtocol, limit: number) {
  const starts = initial(protocol)
  const seen = new Map(starts.map((start) => [key(start), 0]))
  const queue = [...new Map(starts.map((start) => [key(start), start])).values()]
  let generated = starts.length
  let unchanged = 0
  let depth = 0
  let ends = 0
  for (const state of queue) {
    if (seen.size > limit) return null
    const here = key(state)
    const at = seen.get(here)!
    depth = at
    const next = successors(protocol, state)
    generated += next.length
    const selfLoops = next.filter((other) => key(other) === here).length
    unchanged += selfLoops
    if (selfLoops === next.length) ends++
    for (const other of next) {
      if (seen.has(key(other))) continue
      seen.set(key(other), at + 1)
      queue.push(other)
    }
  }
  return { states: seen.size, generated, unchanged, depth, ends, snapshots: queue.map(snapshot) }
}

/** Serializes the part of a state that `visit` receives. */
function snapshot({ nodes, network }: ReferenceState): string {
  return JSON.stringify({
    nodes: nodes.map(({ up, state }) => ({ up, state })),
    messages: network.map(({ from, to, type }) => `${from}>${to} ${type}`).sort(),
  })
}

function initial(protocol: RandomProtocol): ReferenceState[] {
  const state: ReferenceState = {
    nodes: protocol.tables.map(({ fuel }) => ({ up: true, state: initialState(fuel), timers: [] })),
    network: [],
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: protocol.tables.map(() => 0),
  }
  let states = [state]
  for (const node of protocol.tables.keys())
    states = states.flatMap((before) => handle(protocol, before, node, 0, []))
  for (const { network } of states)
    network.sort(protocol.bounds.network === 'ordered' ? byLink : byText)
  return states
}

/** Returns a copy of the state for each way in which a node can react to an input. */
function handle(
  protocol: RandomProtocol,
  state: ReferenceState,
  node: number,
  input: number,
  pending: readonly Sent[],
): ReferenceState[] {
  const { tables } = protocol
  const peers = [...tables.keys()].flatMap((index) => (index === node ? [] : `n${index + 1}`))
  const listLeaves = (reaction: Reaction): Reaction[] =>
    reaction.choice?.between.flatMap(listLeaves) ?? [reaction]
  return listLeaves(findReaction(tables[node]!, state.nodes[node]!.state, input)).flatMap((leaf) =>
    (leaf.isToRandomPeer ? peers : [null]).map((peer) => {
      const next = structuredClone(state)
      apply(protocol, next, node, leaf, peer, input === 0 ? null : pending)
      return next
    }),
  )
}

/** @param pending The messages before the step; `null` for a boot. */
function apply(
  { tables, bounds }: RandomProtocol,
  { nodes, network }: ReferenceState,
  node: number,
  reaction: Reaction,
  peer: string | null,
  pending: readonly Sent[] | null,
): void {
  const self = nodes[node]!
  const before = JSON.stringify(self)
  const sends: Sent[] = []
  perform(tables[node]!, self.state, reaction, peer, {
    self: `n${node + 1}`,
    nodes: tables.map((_, index) => `n${index + 1}`),
    send(to, { type }) {
      const sent = { from: node, to: Number(to.slice(1)) - 1, type }
      if (isSet(bounds) && sent.to !== node && network.some((one) => isSameMessage(one, sent)))
        return
      sends.push(sent)
      if (sent.to !== node) network.push(sent)
    },
    after: (_delay, timer) => {
      self.timers = [...new Set([...self.timers, timer])].sort()
    },
    cancel: (timer) => {
      self.timers = self.timers.filter((name) => name !== timer)
    },
    invoke: noCall,
    complete: noCall,
  })
  const mayRepeat = isSet(bounds) && before === JSON.stringify(self) && pending !== null
  for (const sent of sends.filter(({ to }) => to === node))
    if (!mayRepeat || pending.filter((one) => isSameMessage(one, sent)).length < 2)
      network.push(sent)
}

function noCall(): never {
  throw new Error('the reference search does not support client operations')
}

function isSet({ network }: RandomProtocol['bounds']): boolean {
  return network === 'set' || network === 'duplicating'
}

function deliver(
  protocol: RandomProtocol,
  next: ReferenceState,
  { to, type }: Sent,
  pending: Sent[],
): ReferenceState[] {
  return type === 'word2' ? [next] : handle(protocol, next, to, type === 'word0' ? 1 : 2, pending)
}

function successors(protocol: RandomProtocol, state: ReferenceState): ReferenceState[] {
  const { bounds } = protocol
  const all: ReferenceState[] = []
  const step = (change: (next: ReferenceState) => ReferenceState[]) => {
    all.push(...change(structuredClone(state)))
  }
  for (const [index, sent] of state.network.entries()) {
    const earlier = state.network.slice(0, index)
    const isLoopback = sent.from === sent.to
    const isKept = isSet(bounds) && !isLoopback
    const isHidden =
      bounds.network === 'ordered' || isLoopback
        ? earlier.some(({ from, to }) => from === sent.from && to === sent.to)
        : earlier.some((one) => isSameMessage(one, sent))
    if (isHidden) continue
    const isUp = state.nodes[sent.to]!.up
    if (isUp || !isKept)
      step((next) => {
        if (!isKept) next.network.splice(index, 1)
        return isUp ? deliver(protocol, next, sent, state.network) : [next]
      })
    if (isLoopback) continue
    if (isUp && state.duplicates < bounds.duplicates)
      step((next) => {
        next.duplicates++
        return deliver(protocol, next, sent, state.network)
      })
    if (state.drops < bounds.drops)
      step((next) => {
        next.drops++
        next.network.splice(index, 1)
        return [next]
      })
  }
  for (const [node, { up, timers }] of state.nodes.entries()) {
    if (!up) {
      step((next) => {
        next.nodes[node]!.up = true
        return handle(protocol, next, node, 0, state.network)
      })
      continue
    }
    if (state.timeouts[node]! < bounds.timeouts)
      for (const timer of timers)
        step((next) => {
          next.timeouts[node]!++
          next.nodes[node]!.timers = timers.filter((name) => name !== timer)
          return handle(protocol, next, node, timer === 'timer0' ? 3 : 4, state.network)
        })
    if (state.crashes < bounds.crashes)
      step((next) => {
        next.crashes++
        const { kept, fuel } = state.nodes[node]!.state
        next.nodes[node] = { up: false, state: initialState(fuel, kept), timers: [] }
        return [next]
      })
  }
  // In an unordered network, the order of the list is irrelevant.
  if (bounds.network !== 'ordered') for (const next of all) next.network.sort(byText)
  else for (const next of all) next.network.sort(byLink)
  return all
}

function isSameMessage(a: Sent, b: Sent): boolean {
  return a.from === b.from && a.to === b.to && a.type === b.type
}

/** Messages of a node to itself keep their order. */
function byText(a: Sent, b: Sent): number {
  const text = ({ from, to, type }: Sent) => `${from}>${to} ${from === to ? '' : type}`
  return text(a).localeCompare(text(b))
}

/** The sort is stable, so messages on one link keep their order. */
function byLink(a: Sent, b: Sent): number {
  return a.from - b.from || a.to - b.to
}

function key(state: ReferenceState): string {
  return JSON.stringify(state)
}
