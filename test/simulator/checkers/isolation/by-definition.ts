import type { History, Operation } from '../../../../src/simulator/checkers/history.ts'
import type {
  Json,
  ReadWrite,
  Transaction,
} from '../../../../src/simulator/checkers/isolation/transaction.ts'

/** The cycles that a level forbids, and the order added to the data dependencies. */
export type Cycles =
  'none by ww' | 'none by ww and wr' | 'none with one rw' | 'none without adjacent rw' | 'none'
export type Ordering = 'data' | 'sessions' | 'real time'

type Relation = readonly (readonly boolean[])[]

/**
 * Brute force: whether some version order of the registers has none of the forbidden cycles. Cycles
 * are defined by relational algebra, as in Cerone & Gotsman (2016) and Adya (1999).
 */
export function hasVersionOrder(history: History, cycles: Cycles, ordering: Ordering): boolean {
  const members = listCommitted(history)
  const effects = members.map(collectEffects)
  const size = members.length
  const keys = [
    ...new Set(effects.flatMap(({ reads, writes }) => [...reads.keys(), ...writes.keys()])),
  ]
  const relation = (holds: (a: number, b: number) => boolean): Relation =>
    Array.from({ length: size }, (_, a) =>
      Array.from({ length: size }, (_, b) => a !== b && holds(a, b)),
    )
  const before = relation((a, b) => {
    const [first, second] = [members[a]!, members[b]!]
    if (ordering === 'data' || first.returned === null || first.returned > second.invoked)
      return false
    return ordering === 'real time' || first.process === second.process
  })
  const wr = relation((a, b) =>
    keys.some(
      (key) =>
        effects[a]!.writes.has(key) && effects[a]!.writes.get(key) === effects[b]!.reads.get(key),
    ),
  )
  const writersOf = keys.map((key) =>
    [...members.keys()].filter((member) => effects[member]!.writes.has(key)),
  )
  return someCombination(writersOf.map(permutations), (orders) => {
    const versionIndex = (key: number, value: unknown) =>
      value === null
        ? -1
        : orders[key]!.findIndex((writer) => effects[writer]!.writes.get(keys[key]!) === value)
    const ww = relation((a, b) =>
      keys.some(
        (_, key) => orders[key]!.includes(a) && orders[key]!.indexOf(a) < orders[key]!.indexOf(b),
      ),
    )
    const rw = relation((a, b) =>
      keys.some((name, key) => {
        const read = effects[a]!.reads.get(name)
        return (
          read !== undefined &&
          effects[b]!.writes.has(name) &&
          versionIndex(key, read) < orders[key]!.indexOf(b)
        )
      }),
    )
    switch (cycles) {
      case 'none by ww':
        return isAcyclic(union(before, ww))
      case 'none by ww and wr':
        return isAcyclic(union(before, ww, wr))
      case 'none with one rw': {
        const visible = closure(union(before, ww, wr))
        return !isReflexive(visible) && !isReflexive(compose(visible, rw))
      }
      case 'none without adjacent rw': {
        const visible = union(before, ww, wr)
        return isAcyclic(union(visible, compose(visible, rw)))
      }
      case 'none':
        return isAcyclic(union(before, ww, wr, rw))
    }
  })
}

/** Brute force: whether some serial order lets every transaction read the latest writes. */
export function isSerializable(history: History, ordering: Ordering): boolean {
  const members = listCommitted(history)
  const effects = members.map(collectEffects)
  const run = (left: readonly number[], state: ReadonlyMap<Json, Json>): boolean =>
    left.length === 0 ||
    left.some((next) => {
      const { reads, writes } = effects[next]!
      const isFirst = left.every((other) => {
        const [earlier, later] = [members[other]!, members[next]!]
        if (ordering === 'data' || earlier.returned === null || earlier.returned > later.invoked)
          return true
        return ordering === 'sessions' && earlier.process !== later.process
      })
      if (!isFirst || [...reads].some(([key, value]) => (state.get(key) ?? null) !== value))
        return false
      return run(
        left.filter((other) => other !== next),
        new Map([...state, ...writes]),
      )
    })
  return run([...members.keys()], new Map())
}

/**
 * Brute force: whether some total commit order satisfies an axiom of Biswas and Enea. If a reader
 * reads a key from one writer, every other visible writer commits before that one.
 */
export function hasCommitOrder(
  history: History,
  level: 'read-atomic' | 'causal' | 'prefix',
): boolean {
  const members = listCommitted(history)
  const effects = members.map(collectEffects)
  const all = [...members.keys()]
  const findSource = (key: Json, value: Json) =>
    effects.findIndex(({ writes }) => writes.get(key) === value)
  const direct = members.map((first, a) =>
    members.map(
      (second, b) =>
        (a < b && first.outcome === 'ok' && first.process === second.process) ||
        [...effects[b]!.reads].some(([key, value]) => findSource(key, value) === a),
    ),
  )
  const transitive = closure(direct)
  return permutations(all).some((order) => {
    // The initial state, which `findSource` gives as -1, has the position -1 too.
    const position = (member: number) => order.indexOf(member)
    const isVisible = (writer: number, reader: number) =>
      level === 'prefix'
        ? all.some((seen) => direct[seen]![reader] && position(writer) <= position(seen))
        : (level === 'causal' ? transitive : direct)[writer]![reader]
    if (all.some((a) => all.some((b) => direct[a]![b] && position(a) >= position(b)))) return false
    return all.every((reader) =>
      [...effects[reader]!.reads].every(([key, value]) =>
        all.every(
          (writer) =>
            !effects[writer]!.writes.has(key) ||
            !isVisible(writer, reader) ||
            position(writer) <= position(findSource(key, value)),
        ),
      ),
    )
  })
}

const microOperations = ({ input, output }: Operation) =>
  (output ?? (input as Transaction<ReadWrite>).value) as readonly ReadWrite[]

/** Drops the indeterminate transactions whose writes were never read. */
function listCommitted(history: History): History {
  const read = new Set<Json>()
  for (const operation of history)
    if (operation.outcome === 'ok')
      for (const [f, , value] of microOperations(operation)) if (f === 'r') read.add(value)
  return history.filter(
    (operation) =>
      operation.outcome === 'ok' ||
      microOperations(operation).some(([f, , value]) => f === 'w' && read.has(value)),
  )
}

/** Returns a transaction's external reads, if known, and its final writes. */
function collectEffects(operation: Operation) {
  const reads = new Map<Json, Json>()
  const writes = new Map<Json, Json>()
  for (const [f, key, value] of microOperations(operation)) {
    if (f === 'w') writes.set(key, value)
    else if (operation.outcome === 'ok' && !reads.has(key) && !writes.has(key))
      reads.set(key, value)
  }
  return { reads, writes }
}

const union = (...relations: readonly Relation[]): Relation =>
  relations[0]!.map((row, a) => row.map((_, b) => relations.some((relation) => relation[a]![b]!)))

const compose = (first: Relation, second: Relation): Relation =>
  first.map((row, a) => row.map((_, c) => row.some((_, b) => first[a]![b]! && second[b]![c]!)))

const isReflexive = (relation: Relation) => relation.some((row, a) => row[a]!)

function closure(relation: Relation): Relation {
  const extended = union(relation, compose(relation, relation))
  return extended.every((row, a) => row.every((holds, b) => holds === relation[a]![b]))
    ? relation
    : closure(extended)
}

const isAcyclic = (relation: Relation) => !isReflexive(closure(relation))

function permutations(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length === 0) return [[]]
  return items.flatMap((item) =>
    permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
  )
}

/** Whether some combination of one item from each list passes. */
function someCombination<Item>(
  choices: readonly (readonly Item[])[],
  passes: (chosen: readonly Item[]) => boolean,
): boolean {
  const choose = (chosen: readonly Item[]): boolean =>
    chosen.length === choices.length
      ? passes(chosen)
      : choices[chosen.length]!.some((item) => choose([...chosen, item]))
  return choose([])
}
