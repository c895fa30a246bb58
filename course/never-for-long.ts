import { formatTime, type Micros, type NodeKind, type NodeView, type Property } from 'lightcone'

/** A run's nodes by id, as properties see them. */
type Nodes = Readonly<Record<string, NodeView>>

/**
 * A property that tolerates a problem, such as an undetected crash, for at most `within` µs (0: not
 * at all). `findProblem` returns a description of the problem, or `null`.
 */
export function neverForLong(
  name: string,
  kinds: readonly NodeKind<unknown>[],
  within: Micros,
  findProblem: (nodes: Nodes) => string | null,
): Property {
  const names = kinds.map(({ kind }) => kind)
  return {
    name,
    type: 'always',
    kinds: names,
    monitor(watched) {
      const nodes = Object.fromEntries(watched.map((node) => [node.id, node]))
      let problem: { readonly since: Micros; readonly message: string } | null = null
      let exercised = 0
      const checkDuration = (now: Micros) =>
        problem !== null && now - problem.since > within
          ? `${problem.message}, for more than ${formatTime(within)}`
          : null
      return {
        changed(_node, now) {
          const violation = checkDuration(now)
          if (violation !== null) return violation
          const found = findProblem(nodes)
          exercised++
          problem = found === null ? null : { since: problem?.since ?? now, message: found }
          return within === 0 ? found : null
        },
        ended: ({ at }) => checkDuration(at),
        exercised: () => exercised,
      }
    },
  }
}
