import { isQuorum, type Quorums } from '../../../../src/protocols/problems/quorums/quorums.ts'

/**
 * The specification of Flexible Paxos (Howard, `FPaxos.tla`) as a transition system, for comparing
 * state counts and the depth at which non-intersecting quorums choose two values. Ballots, values
 * and acceptors are numbers.
 */
interface Spec {
  readonly quorums: Quorums
  readonly acceptors: readonly string[]
  readonly values: number
  readonly ballots: number
}

/**
 * Each acceptor's promised ballot and last accepted ballot and value (-1 for none), and all
 * messages ever sent.
 */
interface State {
  readonly acceptors: readonly (readonly [ballot: number, acceptedIn: number, accepted: number])[]
  readonly messages: ReadonlySet<string>
}

const isSent = ({ messages }: State, ...message: readonly (string | number)[]) =>
  messages.has(message.join(' '))
const withMessage = (state: State, ...message: readonly (string | number)[]): State => ({
  ...state,
  messages: new Set([...state.messages, message.join(' ')]),
})

function* range(count: number): Generator<number> {
  for (let number = 0; number < count; number++) yield number
}

/** Returns the promises for a ballot, each with the acceptor's last accepted ballot and value. */
function findPromises(ballot: number, { messages }: State) {
  return [...messages].flatMap((message) => {
    const [type, by, of, acceptedIn, accepted] = message.split(' ')
    return type === '1b' && Number(of) === ballot
      ? [{ by: Number(by), acceptedIn: Number(acceptedIn), accepted: Number(accepted) }]
      : []
  })
}

/** Whether some quorum of promises lets a value be proposed. */
function mayPropose(
  { quorums, acceptors }: Spec,
  state: State,
  ballot: number,
  value: number,
): boolean {
  const promises = findPromises(ballot, state)
  const subsets = Array.from({ length: 2 ** promises.length }, (_, bits) =>
    promises.filter((_promise, index) => (bits >> index) & 1),
  )
  return subsets.some((subset) => {
    const names = subset.map(({ by }) => acceptors[by]!)
    if (!isQuorum(quorums, 1, names)) return false
    const highest = Math.max(-1, ...subset.map(({ acceptedIn }) => acceptedIn))
    return (
      highest === -1 ||
      subset.some(({ acceptedIn, accepted }) => acceptedIn === highest && accepted === value)
    )
  })
}

function* generateSuccessors(spec: Spec, state: State): Generator<State> {
  const change = (acceptor: number, to: State['acceptors'][number]): State => ({
    ...state,
    acceptors: state.acceptors.with(acceptor, to),
  })
  for (const ballot of range(spec.ballots)) {
    yield withMessage(state, '1a', ballot)
    const isProposed = [...range(spec.values)].some((value) => isSent(state, '2a', ballot, value))
    for (const value of range(spec.values)) {
      if (!isProposed && mayPropose(spec, state, ballot, value))
        yield withMessage(state, '2a', ballot, value)
      for (const [acceptor, [promised]] of state.acceptors.entries())
        if (isSent(state, '2a', ballot, value) && ballot >= promised)
          yield withMessage(
            change(acceptor, [ballot, ballot, value]),
            '2b',
            acceptor,
            ballot,
            value,
          )
    }
    for (const [acceptor, [promised, acceptedIn, accepted]] of state.acceptors.entries())
      if (isSent(state, '1a', ballot) && ballot > promised)
        yield withMessage(
          change(acceptor, [ballot, acceptedIn, accepted]),
          '1b',
          acceptor,
          ballot,
          acceptedIn,
          accepted,
        )
  }
}

/** Whether quorums have accepted two values. */
function hasTwoChosenValues({ quorums, acceptors, values, ballots }: Spec, state: State): boolean {
  const isChosen = (value: number) =>
    [...range(ballots)].some((ballot) =>
      isQuorum(
        quorums,
        2,
        acceptors.filter((_name, acceptor) => isSent(state, '2b', acceptor, ballot, value)),
      ),
    )
  return [...range(values)].filter(isChosen).length > 1
}

/**
 * Searches breadth-first. Returns the number of states, or the depth at which two values are
 * chosen.
 */
export function searchStates(
  spec: Spec,
): { readonly states: number } | { readonly disagreesAfter: number } {
  const toKey = ({ acceptors, messages }: State) =>
    `${acceptors.join('|')}#${[...messages].sort().join('|')}`
  let level: State[] = [{ acceptors: spec.acceptors.map(() => [-1, -1, -1]), messages: new Set() }]
  const seen = new Set(level.map(toKey))
  for (let depth = 0; level.length > 0; depth++) {
    if (level.some((state) => hasTwoChosenValues(spec, state))) return { disagreesAfter: depth }
    const reached: State[] = []
    for (const state of level)
      for (const after of generateSuccessors(spec, state)) {
        const key = toKey(after)
        if (seen.has(key)) continue
        seen.add(key)
        reached.push(after)
      }
    level = reached
  }
  return { states: seen.size }
}
