import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { RedisServer } from '../../test/runner/distributed/redis-server.ts'
import { Unavailable } from './programs.ts'

const main = 'dist/cli/main.js'
const threads = ['--jobs', '2']

/**
 * A campaign of Raft on two threads, of the command itself or of a worker that waits at a Redis on loopback, ns: of the
 * command on the clock, or in the processor of all three.
 */
export async function fleetCampaign(isQueued: boolean, seeds: string, byClock: boolean): Promise<number> {
  if (!existsSync(main)) throw new Unavailable('dist is not built: npm run build')
  if (spawnSync('redis-server', ['--version']).error)
    throw new Unavailable('no Redis here: apt-get install redis-server')
  if (!(byClock || existsSync('/proc/self/stat')))
    throw new Unavailable('only Linux tells the time of other processes')
  const elapsed = await (isQueued ? queued(seeds) : run(seeds, threads))
  return byClock ? elapsed : timeOfChildren()
}

async function run(seeds: string, where: readonly string[]): Promise<number> {
  const begun = performance.now()
  const given = [main, 'run', 'raft/leader-crashes', '--seeds', seeds, '--no-corpus', ...where]
  const [code] = await once(spawn(process.execPath, given, { stdio: 'ignore' }), 'exit')
  if (code !== 0) throw new Error(`Expected the campaign to exit with 0, got ${code}.`)
  return (performance.now() - begun) * 1e6
}

async function queued(seeds: string): Promise<number> {
  const redis = new RedisServer()
  await redis.start()
  const worker = spawn(process.execPath, [main, 'worker', redis.url, ...threads])
  try {
    await once(worker.stderr, 'data')
    return await run(seeds, ['--queue', redis.url])
  } finally {
    if (worker.kill()) await once(worker, 'exit')
    await redis.remove()
  }
}

/** User and system time of all that have ended: the 16th and 17th field of proc(5), in hundredths of a second. */
function timeOfChildren(): number {
  const fromThird = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ')
  return (Number(fromThird[13]) + Number(fromThird[14])) * 1e7
}
