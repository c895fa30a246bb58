import { connect, createServer } from 'node:net'
import { crash, seconds } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { runInlineScript } from '../inline-script.ts'
import { runOnce } from '../run-once.ts'

/** One queue for all nodes and runs, as promise libraries and loaders have. */
function createQueue(schedule: (flush: () => void) => unknown) {
  const jobs: ((value?: unknown) => void)[] = []
  const flush = () => {
    for (const job of jobs.splice(0)) job()
  }
  return () => new Promise((resolve) => jobs.push(resolve) === 1 && schedule(flush))
}

it("a module's queue still works after a run has dropped its immediate", {
  tags: 'slow',
}, async () => {
  const defer = createQueue((flush) => setImmediate(flush))
  await simulated({ seeds: 3, corpus: false }, async () => {
    await defer()
    defer()
  })
  await defer()
})

it("a hang behind an earlier run's timer is refused", async () => {
  const defer = createQueue((flush) => setTimeout(flush, 5))
  await expect(runOnce(defer)).rejects.toThrow(/one queue/)
})

it("a hang behind a crashed node's immediate is refused", async () => {
  const defer = createQueue((flush) => setImmediate(flush))
  const test = runOnce(async (sim) => {
    sim.node('a', defer)
    await sim.inject(crash('a'))
    await defer()
  })
  await expect(test).rejects.toThrow(/one queue/)
})

it('a failure that only follows from an earlier run is refused', { tags: 'slow' }, async () => {
  let runCount = 0
  const test = simulated({ seeds: 5, corpus: false }, () => expect(++runCount).toBeLessThan(5))
  await expect(test).rejects.toThrow(/Seed 1 gave two different runs/)
})

/** The clock of async-cache-dedupe, which caches the time in its module for a second. */
function createCachedClock(): () => number {
  let cached: number | undefined
  const clear = () => {
    cached = undefined
  }
  return () => {
    if (cached === undefined) setTimeout(clear, 1_000).unref()
    cached ??= Math.floor(Date.now() / 1_000)
    return cached
  }
}

it.for([false, true])("a module's cached time ends with its run (sleeps: %s)", async (sleeps) => {
  const now = createCachedClock()
  await simulated({ seeds: 3, corpus: false }, async (sim) => {
    if (sleeps) await sim.sleep(seconds(1))
    const start = now()
    await sim.sleep(seconds(10))
    expect(now() - start).toBe(10)
    if (sleeps) await sim.sleep(seconds(2))
  })
})

it('other timeouts are not called after their run', async () => {
  const called: string[] = []
  await runOnce(async (sim) => {
    sim.node('server', () => createServer().listen(80))
    await sim.sleep(1)
    setTimeout(() => called.push('plain'), 9_000)
    clearTimeout(setTimeout(() => called.push('cleared'), 9_000).unref())
    setTimeout(() => called.push('referenced again'), 9_000)
      .unref()
      .ref()
    setInterval(() => called.push('interval'), 9_000).unref()
    AbortSignal.timeout(9_000).addEventListener('abort', () => called.push('signal'))
    connect(80, 'server').setTimeout(9_000, () => called.push('socket'))
    await sim.sleep(seconds(1))
    expect(called).toEqual([])
  })
  expect(called).toEqual([])
})

it('a watchdog that is called after its run neither prints, nor fails, nor exits', {
  tags: 'slow',
}, () => {
  const { status, stdout, stderr } = runInlineScript(
    `setTimeout(() => console.error('forced exit'), 9_000).unref()
    setTimeout(() => process.exit(3), 9_000).unref()
    setTimeout(() => assert.fail('too slow'), 9_000).unref()
    console.log('the output of the run')
    await sim.sleep(1)
    assert.ok(true)`,
    {},
  )
  expect(status, stderr).toBe(0)
  expect(stdout + stderr).toContain('the output of the run')
  expect(stdout + stderr).not.toContain('forced exit')
})

it('a watchdog that is called after its run affects neither the next run nor the process', async () => {
  const { exitCode } = process
  await simulated({ seeds: 2, corpus: false, diagnostics: 'error' }, async (sim) => {
    setTimeout(() => console.assert(false), 9_000).unref()
    setTimeout(() => Object.assign(process, { exitCode: 3 }), 9_000).unref()
    setTimeout(() => process.abort(), 9_000).unref()
    await sim.sleep(1)
  })
  expect(process.exitCode).toBe(exitCode)
})

it('process.abort is refused in a run', () =>
  expect(runOnce(() => process.abort())).rejects.toThrow("'test' called process.abort"))
