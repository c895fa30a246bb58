import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { RedisServer } from '../../test/platform/runner/distributed/redis-server.ts'
import { commandLine } from '../project.ts'
import { Unavailable } from './programs.ts'

const threads = ['--jobs', '2']

/**
 * Nanoseconds for a Raft campaign on two threads, run directly or by a worker behind a local Redis
 * queue. Measures the command's wall-clock time.
 */
export async function fleetCampaign(isQueued: boolean, seeds: string): Promise<number> {
  if (spawnSync('redis-server', ['--version']).error)
    throw new Unavailable('no Redis here: apt-get install redis-server')
  return isQueued ? runThroughQueue(seeds) : run(seeds, threads)
}

async function run(seeds: string, extraArgs: readonly string[]): Promise<number> {
  const startedAt = performance.now()
  const args = [
    commandLine,
    'run',
    'raft/leader-crashes',
    '--seeds',
    seeds,
    '--no-corpus',
    ...extraArgs,
  ]
  const [code] = await once(spawn(process.execPath, args, { stdio: 'ignore' }), 'exit')
  if (code !== 0) throw new Error(`Expected the campaign to exit with 0, got ${code}.`)
  return (performance.now() - startedAt) * 1e6
}

async function runThroughQueue(seeds: string): Promise<number> {
  const redis = new RedisServer()
  await redis.start()
  const worker = spawn(process.execPath, [commandLine, 'worker', redis.url, ...threads])
  try {
    await once(worker.stderr, 'data')
    return await run(seeds, ['--queue', redis.url])
  } finally {
    if (worker.kill()) await once(worker, 'exit')
    await redis.remove()
  }
}
