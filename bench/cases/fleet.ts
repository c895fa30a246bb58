import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { RedisServer } from '../../test/runner/distributed/redis-server.ts'
import { Unavailable } from './programs.ts'

const main = 'dist/cli/main.js'
const threads = ['--jobs', '2']

/**
 * Nanoseconds for a Raft campaign on two threads, run directly or by a worker behind a local Redis
 * queue. Measures the command's wall-clock time, or the CPU time of all processes.
 */
export async function fleetCampaign(
  isQueued: boolean,
  seeds: string,
  byClock: boolean,
): Promise<number> {
  if (!existsSync(main)) throw new Unavailable('dist is not built: npm run build')
  if (spawnSync('redis-server', ['--version']).error)
    throw new Unavailable('no Redis here: apt-get install redis-server')
  if (!(byClock || existsSync('/proc/self/stat')))
    throw new Unavailable('the CPU time of child processes is available only on Linux')
  const elapsed = await (isQueued ? runThroughQueue(seeds) : run(seeds, threads))
  return byClock ? elapsed : childCpuTime()
}

async function run(seeds: string, extraArgs: readonly string[]): Promise<number> {
  const startedAt = performance.now()
  const args = [main, 'run', 'raft/leader-crashes', '--seeds', seeds, '--no-corpus', ...extraArgs]
  const [code] = await once(spawn(process.execPath, args, { stdio: 'ignore' }), 'exit')
  if (code !== 0) throw new Error(`Expected the campaign to exit with 0, got ${code}.`)
  return (performance.now() - startedAt) * 1e6
}

async function runThroughQueue(seeds: string): Promise<number> {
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

/**
 * User and system time of all exited children: fields 16 and 17 of proc(5), in hundredths of a
 * second.
 */
function childCpuTime(): number {
  const fieldsFromThird = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ')
  return (Number(fieldsFromThird[13]) + Number(fieldsFromThird[14])) * 1e7
}
