import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Redis } from 'ioredis'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { readHostSettings } from '../../../src/platform/corpus/host.ts'
import { mergeRanges } from '../../../src/platform/runner/campaign/generations.ts'
import { readCampaignLog } from '../../../src/platform/runner/campaign-log/log-file.ts'
import { JobStream, listOpenRuns } from '../../../src/platform/runner/distributed/job-stream.ts'
import { connectToRedis } from '../../../src/platform/runner/distributed/redis.ts'
import { DigestSum } from '../../../src/simulator/kernel/trace-hash.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { BackgroundCommand } from '../../front-ends/cli/started-command.ts'
import { RedisServer } from '../../platform/runner/distributed/redis-server.ts'
import {
  charges,
  chargesTwice,
  failsInGuidedRun,
  failsLate,
  looping,
  measuring,
  readCorpusFiles,
  restarts,
} from '../../platform/runner/distributed/scenario-fixtures.ts'

let command: BuiltCommand
let server: RedisServer
let redis: Redis
const started: BackgroundCommand[] = []

function start(line: string, from?: string): BackgroundCommand {
  started.push(new BackgroundCommand(command, line, from))
  return started.at(-1)!
}
const cli = (line: string) => command.run(line.split(' '))
const worker = (from?: string) => start(`worker ${server.url} --jobs 1`, from)
const queued = (line: string) => start(`${line} --queue ${server.url}`)

beforeEach(async () => {
  command = new BuiltCommand()
  const worlds = {
    late: failsLate,
    game: failsInGuidedRun,
    measuring,
    looping,
    often: restarts(6),
    sound: restarts(99),
  }
  for (const [name, text] of Object.entries(worlds)) command.write(`scenarios/${name}.ts`, text)
  server = new RedisServer()
  await server.start()
  redis = await connectToRedis(server.url)
})

afterEach(async () => {
  await Promise.all(started.splice(0).map((one) => one.signal('SIGKILL').ended))
  redis.disconnect()
  await server.remove()
  command.remove()
})

/** Suspends a worker at a moment when it holds jobs. */
async function suspendWhileBusy(victim: BackgroundCommand): Promise<BackgroundCommand> {
  await victim.waitForStderr('working')
  const [, name, run] = /Worker (\S+) waits.*Run (\w+)/s.exec(victim.err)!
  for (;;) {
    victim.signal('SIGCONT')
    await setTimeout(randomInt(20, 200))
    victim.signal('SIGSTOP')
    if ((await redis.xpending(`lightcone:${run}:jobs`, 'workers', '-', '+', 1, name!)).length > 0)
      return victim
  }
}

describe('a queue', { timeout: 900_000 }, () => {
  it('gives the same results and corpus as one machine, for concurrent runs, and cleans up', async () => {
    const lines = [
      'run late game measuring --seeds 2100 --json',
      'run sound --seeds 9000 --until-quiet 0.5% --check-determinism --json',
    ]
    worker()
    worker()
    const ended = await Promise.all(lines.map((line) => queued(`${line} --budget 0s`).ended))
    for (const [index, line] of lines.entries()) {
      const { code, out } = await cli(`${line} --jobs 1 --corpus alone`)
      expect(ended[index]).toMatchObject({ code, out })
    }
    expect(Object.keys(readCorpusFiles(command, 'alone'))).toHaveLength(2)
    expect(readCorpusFiles(command, 'corpus')).toEqual(readCorpusFiles(command, 'alone'))
    expect(await redis.keys('*:jobs')).toEqual([])
    for (const key of await redis.keys('*')) expect(await redis.ttl(key)).not.toBe(-1)
  })

  it('runs all seeds after a failure, even without --seeds', async () => {
    command.write('scenarios/early.ts', restarts(1))
    worker()
    const { code, out } = await queued('run early --no-corpus --budget 0s').ended
    expect([code, out]).toEqual([1, expect.stringContaining('Runs: 100 seeds')])
  })

  it('gives the systematic runs of one machine, and shrinks their failure', async () => {
    command.write('scenarios/once.ts', charges())
    command.write('scenarios/twice.ts', chargesTwice)
    const line = 'run twice once --seeds 1100 --json --no-corpus'
    worker()
    const { code, out, err } = await queued(line).ended
    expect(await cli(`${line} --jobs 1`)).toMatchObject({ code, out })
    expect(out).toContain('callCoverage')
    expect(err).toContain('twice, a systematic run, shrunk by a worker')
  })

  it('counts each seed once, although Redis restarts empty or stale, a worker is suspended and two are killed', async () => {
    const line = 'run sound --seeds 40000 --json'
    const run = queued(line)
    const sleeper = await suspendWhileBusy(worker())
    for (const [index, isStale] of [false, true].entries()) {
      if (isStale) {
        await redis.save()
        await suspendWhileBusy(sleeper)
      }
      await server.kill()
      await server.start()
      await expect
        .poll(() => run.err.split('open jobs to the queue').length)
        .toBeGreaterThan(index + 1)
      await expect.poll(() => redis.status).toBe('ready')
    }
    for (let killed = 0; killed < 2; killed++)
      await (await suspendWhileBusy(worker())).signal('SIGKILL').ended
    worker()
    await run.waitForStderr('is not responding')
    sleeper.signal('SIGCONT')
    expect(await run.ended).toMatchObject({ code: 0, out: (await cli(`${line} --jobs 1`)).out })
  })

  it('reports and shrinks failures while the run continues, and stops cleanly', async () => {
    const [run, one] = [queued('run often --seeds 1000000000'), worker()]
    await run.waitForStderr('Replay: ')
    expect(run.err).toMatch(
      /✗ often, seed \d+: 'few starts' does not hold.*often, seed 38, shrunk by a worker/s,
    )
    expect((await one.signal('SIGTERM').ended).code).toBe(0)
    await run.waitForStderr('It was stopped')
    expect(await run.signal('SIGINT').ended).toMatchObject({
      code: 130,
      out: expect.stringContaining('stopped'),
    })
    const [replay, path] = /replay (corpus\/\S+)/.exec(run.err)!
    expect(JSON.parse(String(command.read(path!))).host).toEqual(readHostSettings())
    expect(await cli(replay)).toMatchObject({
      code: 1,
      out: expect.stringContaining('few starts is violated'),
    })
  })

  it('gives no job to a worker with different code, or without the scenario', async () => {
    command.write('other/scenarios/sound.ts', restarts(98))
    command.write('lacking/scenarios/else.ts', restarts(99))
    const run = queued('run sound')
    worker('other')
    worker('lacking')
    await run.waitForStderr("left the run: Expected the code of 'sound' to have the hash")
    await run.waitForStderr("left the run: Expected the scenario 'sound'")
    expect((await run.signal('SIGINT').ended).err).toContain('0 of 100 runs')
  })

  it('accepts no result from code that changed after the worker joined', async () => {
    command.write('other/scenarios/measuring.ts', measuring)
    command.write('other/scenarios/sound.ts', restarts(99))
    const run = queued('run measuring sound --seeds 20000')
    await worker('other').waitForStderr('working')
    command.write('other/scenarios/sound.ts', restarts(1))
    await run.waitForStderr("left the run: Expected the code of 'sound'")
    expect((await run.signal('SIGINT').ended).out).not.toContain('violated')
  })

  it('gives up on a job that repeatedly kills its worker', async () => {
    const run = queued('run sound')
    await run.waitForStderr('Waiting for workers')
    const stream = new JobStream(redis, (await listOpenRuns(redis))[0]!)
    for (let count = 0; count < 10; count++) await stream.sendMessage({ type: 'takeover', job: 0 })
    expect(await run.ended).toMatchObject({
      code: 2,
      err: expect.stringContaining('had seeds 1..5 of sound'),
    })
  })

  it('times out instead of waiting forever, and prints no password', async () => {
    const { url, password } = server
    const ended = [
      await cli(`run sound --queue ${url} --wait 3s`),
      await cli(`worker ${url} --idle 1s`),
      await cli(`worker ${url.replace(password, `${password}s`)}`),
      await cli(`worker ${url.replace('redis', 'reddis')}`),
    ]
    await server.kill()
    ended.push(await cli(`run sound --queue ${url}`))
    const expected = [
      [2, 'no worker for 3 s'],
      [0, 'waits for runs'],
      [64, 'WRONGPASS'],
      [64, 'the address of a Redis'],
      [64, 'ECONNREFUSED'],
    ] as const
    expect(ended).toMatchObject(
      expected.map(([code, words]) => ({ code, err: expect.stringContaining(words) })),
    )
    expect(JSON.stringify(ended)).not.toContain(password)
  })
})

it('reports a hanging handler identically on one machine, in shards and on a queue', async () => {
  const line = 'run looping sound --seeds 40 --stall 2s'
  const { code, out } = await cli(`${line} --jobs 1`)
  expect(out).toContain('37 seeds  seed 38: n2 has been busy')
  for (const shard of [1, 2, 3]) await cli(`${line} --jobs 1 --shard ${shard}/3`)
  expect(await cli('merge .')).toMatchObject({ code, out })
  worker()
  expect(await queued(line).ended).toMatchObject({ code, out })
})

it('resumes with new seeds after being killed, and logs exactly the runs that were made', async () => {
  const read = () => readCampaignLog(join(command.folder, 'ledger.jsonl'), () => undefined)
  const killed = start('run often --for 8h --strategy random --jobs 1')
  await killed.waitForStderr('Saved as')
  await expect.poll(read).not.toEqual([])
  await killed.signal('SIGKILL').ended
  const before = (await read()).length
  worker()
  const stopped = queued('run often --for 8h --strategy random')
  await expect.poll(async () => (await read()).length).toBeGreaterThan(before)
  expect((await stopped.signal('SIGTERM').ended).code).toBe(130)
  const { code, out } = await cli(
    'run often --for 1s --strategy random --jobs 1 --report ledger.html',
  )
  expect([code, out]).toEqual([
    1,
    expect.stringContaining("New failures:\n  often: 'few starts' does not hold in"),
  ])
  expect(`${command.read('ledger.html')}`).toMatch(/Failures.*Coverage.*Speed/s)
  const entries = await read()
  const [noted, made] = [new DigestSum(), new DigestSum()]
  for (const { hash } of entries) noted.merge(hash)
  for (const { first, last } of mergeRanges(entries.flatMap(({ seeds }) => seeds))) {
    const again = await cli(
      `run often --seeds ${first}..${last} --strategy random --jobs 1 --json --no-corpus`,
    )
    made.merge(JSON.parse(again.out.split('\n')[0]!).hash)
  }
  expect(noted.digest()).toBe(made.digest())
})
