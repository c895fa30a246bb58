import { always, defineNode, ms, scenario } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as solution from './solution.ts'

const before = ['n1', 'n2', 'n3']
const after = ['n3', 'n4', 'n5']
const all = ['n1', 'n2', 'n3', 'n4', 'n5']

/** Every split of the servers into a group and its complement. */
const splits = Array.from({ length: 2 ** all.length }, (_, bits) => {
  const isIn = (_name: string, index: number) => (bits >> index) % 2 === 1
  return [all.filter(isIn), all.filter((name, index) => !isIn(name, index))] as const
})
const hasMajority = (votes: readonly string[], members: readonly string[]) =>
  members.filter((member) => votes.includes(member)).length > 1

/** A placeholder node: the properties enumerate all groups, so nothing needs to run. */
const cluster = defineNode('cluster', { initial: () => ({}) })

export default fillIn<typeof solution>({
  seeds: 1,
  world({ isEnough }) {
    const enough = (votes: readonly string[]) => isEnough(votes, before, after)
    const never = (
      name: string,
      isWrong: (some: readonly string[], others: readonly string[]) => boolean,
      how: string,
    ) =>
      always(name, cluster, () => {
        const found = splits.find(([some, others]) => isWrong(some, others))
        return found === undefined || `${found[0].join(', ')} ${how} ${found[1].join(', ')}`
      })
    return scenario({
      title: 'A cluster moves to other machines',
      nodes: { cluster: cluster() },
      until: ms(1),
      holds: [
        never(
          'who knows the old members alone decides nothing else',
          (some, others) => enough(some) && hasMajority(others, before),
          'decide one thing, and another is decided by',
        ),
        never(
          'who knows the new members alone decides nothing else',
          (some, others) => enough(some) && hasMajority(others, after),
          'decide one thing, and another is decided by',
        ),
        never(
          'a server may be down',
          (some) => some.length === 4 && !enough(some),
          'can decide nothing without',
        ),
      ],
    })
  },
})
