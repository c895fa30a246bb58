import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import swarm from '../../scenarios/cassandra/swarm-test.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('cassandra', {
  'replicas-converge-after-a-repair': 5,
  'quorum-reads-see-quorum-writes': 6,
  'swarm-test': 12,
  'hint-is-delivered': 3,
  'merkle-trees-find-one-row': 3,
  'retried-write-keeps-its-timestamp': 2,
  'repair-covers-only-what-it-compared': 2,
  'slow-read-repair-is-retried': 2,
  'newest-cell-wins': 1,
  'reads-merge-and-repair-rows': 1,
  'levels-need-their-replicas': 1,
  'replicas-span-racks': 1,
  'hints-survive-restarts-and-losses': 1,
  'tombstones-last-for-the-grace-period': 1,
  'restarted-nodes-ignore-old-replies': 1,
  'compare-and-set-runs-once': 1,
  'ballots-keep-their-messages-apart': 1,
  'ring-changes-move-all-state': 1,
  'statements-span-a-join': 1,
  'concurrent-joins-take-turns': 1,
  'driver-retries-at-the-next-server': 1,
  'driver-ignores-late-responses': 1,
  'repair-reaches-every-replica': 1,
  'client-history-has-exact-outcomes': 1,
  'two-compare-and-sets': 6,
  'serial-reads-disagree': 3,
  'nodes-join-and-leave-under-chaos': 5,
})

it.each([
  ['mutation', 503_544],
  ['Paxos commit', 504_045],
])(
  'replicas may differ by a %s that is lost after the last repair',
  { tags: 'slow' },
  (_write, seed) => {
    expect(simulate(swarm, { seed }).violations).toEqual([])
  },
)

it('replicas that missed earlier writes do not converge without repairs', { tags: 'slow' }, () => {
  const { plan } = simulate(swarm, { seed: 503_544 })
  const nodes = 'n1 n2 n3 n4 c1 c2 c3 app caller auditor'.split(' ')
  const { violations } = simulate(swarm, { plan: { ...plan, nodes } })
  expect(violations.map(({ property }) => property)).toEqual(['replicas converge'])
})
