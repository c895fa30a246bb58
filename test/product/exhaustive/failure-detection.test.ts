import { cluster, constant, ms, scenario, seconds, simulate } from 'lightcone'
import { detectorTrial, swim } from 'lightcone/failure-detection'
import { expect, it } from 'vitest'

// Typed as `number`, so that the compiler does not enumerate 4,000 node names.
const size: number = 4_000

it.each([false, true])(
  'among 4,000 members, a crash is first suspected after 1/(1 − e^−q) periods; Lifeguard: %s',
  (lifeguard) => {
    const group = cluster(size, swim({ lifeguard, firstAfter: seconds(1), reportTo: 'trial' }))
    const world = scenario({
      title: 'One member of twenty goes',
      nodes: {
        ...group,
        trial: detectorTrial({ members: Object.keys(group), victims: 200, after: ms(1_999) }),
      },
      network: { latency: constant(ms(1)) },
      until: seconds(11),
    })
    const { measures, stats } = simulate(world, { seed: 1 })
    const times = [...measures['time to suspicion']!.values]
    const periods = times.reduce((sum, time) => sum + time, 0) / times.length / seconds(1)
    expect(times).toHaveLength(200)
    // Three standard errors of 200 geometric values.
    expect(Math.abs(periods - 1 / (1 - Math.exp(-0.95)))).toBeLessThan(0.22)
    expect(stats.notes).not.toHaveProperty('a false suspicion')
  },
)
