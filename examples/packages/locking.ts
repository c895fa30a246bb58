import { always, cluster, eventually, seconds } from 'lightcone'
import { program } from 'lightcone/host'

/** Three Redis-protocol servers, and two workers that use redlock over ioredis. */
export const nodes = (env: Record<string, string> = {}) => ({
  ...cluster(3, program('./programs/redis.js'), 'r'),
  ...cluster(
    2,
    program('./programs/worker.js', { env, client: true, state: { role: 'waiting', turns: 0 } }),
    'w',
  ),
})

const worker = nodes().w1

export const mutualExclusion = always(
  'mutual exclusion',
  worker,
  (all) => all.filter(({ role }) => role === 'working').length < 2,
)

export const progress = eventually(
  'somebody gets the lock',
  worker,
  (all) => all.some(({ turns }) => turns > 0),
  { within: seconds(4) },
)
