import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { replicationScenarios } from './replication-scenarios.ts'

it.each(Object.entries(replicationScenarios))(
  '%s survives late messages, crashes and slow disks',
  (_name, world) => {
    for (let seed = 1; seed <= 200; seed++)
      expect(simulate(world, { seed }).violations, `seed ${seed}`).toEqual([])
  },
)
