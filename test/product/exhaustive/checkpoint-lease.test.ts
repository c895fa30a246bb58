import { scenario, seconds, verify } from 'lightcone'
import {
  type CheckpointModelOptions,
  checkpointModel,
  oneTurnAtATime,
} from 'lightcone/checkpoint-lease'
import { expect, it } from 'vitest'

const search = (options: CheckpointModelOptions) =>
  verify(
    scenario({
      title: 'Turns',
      nodes: { group: checkpointModel(options) },
      until: seconds(1),
      holds: [oneTurnAtATime],
      verify: {},
    }),
  )

it('CK8 is found after 11 steps, in the twelfth state', () => {
  expect(search({ bug: 'hands-its-own-lease-on' }).violations).toMatchObject([{ depth: 11 }])
})

it('three replicas take turns under two leases in every order of steps', {
  timeout: 600_000,
}, () => {
  expect(search({})).toMatchObject({ verdict: 'verified', states: 71_561 })
})
