import { evenly, lan, ms, percent, scenario } from 'lightcone'
import {
  attemptsDoNotMultiply,
  type BalancerOptions,
  mesh,
  traffic,
} from 'lightcone/load-balancing'

/** Three layers that would each try four times, over a database that fails. */
export function layers(planted: Pick<BalancerOptions, 'bug'> = {}) {
  const meshNodes = mesh({
    services: {
      web: { calls: ['api'], work: ms(1) },
      api: { calls: ['db'], work: ms(1) },
      db: { errors: percent(100) },
    },
    sidecars: { retry: { attempts: 4, backoff: ms(1) }, ...planted },
    nodes: { users: traffic({ to: ['ingress'], arrivals: evenly(1) }) },
  })
  return { ...meshNodes, network: { topology: lan() }, until: ms(3_900) }
}

export default scenario({
  title: 'In a mesh only the sidecar next to the failure retries: 4 attempts, not 64',
  ...layers(),
  holds: [attemptsDoNotMultiply(4)],
})
