import { type Property, scenario, seconds, simulate, verify } from 'lightcone'
import { type IsrModelOptions, isrModel, strongIsr, weakIsr } from 'lightcone/kafka'
import { expect, it } from 'vitest'
import { chaosScenarios } from '../../catalogue/systems/kafka/worlds.ts'

function search(options: IsrModelOptions, holds: readonly Property[]) {
  return verify(
    scenario({
      title: 'One partition',
      nodes: { partition: isrModel(options) },
      until: seconds(1),
      holds,
      verify: {},
    }),
  )
}

it.each([
  ['high-watermark', 10_131, []],
  ['kip-101', 9_045, []],
  ['kip-279', 9_027, [strongIsr]],
  ['kip-320', 5_973, [weakIsr, strongIsr]],
] as const)(
  'two replicas by %s have the %i states of the TLA+ module',
  (replication, states, holds) => {
    expect(search({ replicas: 2, replication }, holds)).toMatchObject({
      verdict: 'verified',
      states,
    })
  },
)

it.each<[IsrModelOptions, number]>([
  [{ replicas: 2, maxLeaderEpoch: 3 }, 28_939],
  [{ replicas: 3, maxLeaderEpoch: 1 }, 39_619],
])('KIP-320 with %j has %i states', (options, states) => {
  expect(search(options, [weakIsr, strongIsr])).toMatchObject({ verdict: 'verified', states })
})

it.each<[IsrModelOptions, number]>([
  [{ replicas: 2, replication: 'high-watermark' }, 9],
  [{ replicas: 2, replication: 'kip-101' }, 11],
  [{ replication: 'high-watermark' }, 8],
  [{ replication: 'kip-279' }, 10],
  [{ bug: 'truncates-to-its-watermark' }, 11],
  [{ bug: 'asks-for-one-epoch' }, 13],
  [{ bug: 'counts-followers-of-other-epochs' }, 12],
  [{ bug: 'joins-at-the-watermark' }, 11],
])('%j breaks StrongIsr after %i steps', (options, depth) => {
  expect(search({ ...options, symmetry: true }, [strongIsr]).violations).toMatchObject([{ depth }])
})

it('KIP-101 breaks WeakIsr too', () => {
  expect(search({ replicas: 2, replication: 'kip-101', symmetry: true }, [weakIsr]).verdict).toBe(
    'violated',
  )
})

it.each(Object.entries(chaosScenarios))('%s holds under chaos', (_name, world) => {
  for (let seed = 1; seed <= 15; seed++)
    expect(simulate(world, { seed }).violations, `seed ${seed}`).toEqual([])
})
