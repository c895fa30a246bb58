import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  cluster,
  counterModel,
  crash,
  crashes,
  eventually,
  isolate,
  linearizable,
  ms,
  raft,
  raftSafety,
  registerModel,
  seconds,
  uniform,
} from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type Property, undecided } from '../../../src/simulator/properties/property.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { inlineProgram, writeTempFile } from '../../real-code/programs/inline-programs.ts'

const network = { latency: uniform(ms(1), ms(20)) }

/** A ticket office that, with the bug, replies before it has saved its count. */
const takeTickets = (hasBug: boolean) => async (sim: Sim) => {
  sim.node('office', (node) => {
    let count = node.load<number>('count') ?? 0
    node.onMessage(() => {
      count++
      if (hasBug) setTimeout(() => node.save('count', count), 30)
      else node.save('count', count)
      return count
    })
  })
  const tickets: unknown[] = []
  for (let attempt = 0; attempt < 4; attempt++)
    await sim.call('office', 'take', ms(50)).then((ticket) => tickets.push(ticket), String)
  expect(tickets).toEqual([...new Set(tickets)])
}
const faults = [crashes({ every: ms(100), downFor: [ms(1), ms(5)] })]
const crashing = { network, faults, until: seconds(1), seeds: 20 }

describe('a failure', () => {
  it('is shrunk, explained, saved and replayed first, until it is fixed', {
    tags: 'slow',
  }, async () => {
    const corpus = mkdtempSync(join(tmpdir(), 'lightcone-inline-'))
    onTestFinished(() => rmSync(corpus, { recursive: true }))
    const options = { ...crashing, corpus, title: 'tickets', budget: seconds(600) }
    const error = await catchFailure(simulated(options, takeTickets(true)))
    expect(error).toMatchObject({ name: 'AssertionError', actual: expect.anything() })
    expect(error.stack).toMatch(/\n\s+at .*simulated.test.ts:\d+/)
    expect(error.message).toMatch(/crash office/)

    const [file] = readdirSync(corpus, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.endsWith('.json'),
    )
    const { plan, original } = JSON.parse(readFileSync(join(corpus, file!), 'utf8'))
    expect(plan.faults).toHaveLength(1)
    expect(original.seed).toBe(error.seed)
    const replayed = await catchFailure(simulated({ ...options, budget: 0 }, takeTickets(true)))
    expect(replayed.message).toContain(`The saved failure ${join(corpus, file!)} still fails`)
    const alone = { ...crashing, corpus: false, budget: 0 } as const
    const bySeed = await catchFailure(simulated({ ...alone, seed: error.seed }, takeTickets(true)))
    expect(bySeed.hash).toBe(error.hash)
    const byPlan = await catchFailure(simulated({ ...alone, plan }, takeTickets(true)))
    expect(byPlan.hash).toBe(replayed.hash)
    expect(await simulated(options, takeTickets(false))).toHaveLength(20)
  })

  it('that no seed shows is found by the guided search', { tags: 'slow' }, async () => {
    // The server is inconsistent for only 20 µs, which a crash at a random time rarely hits.
    const createBody = (recovery: 'now' | 'later' | 'sound') => async (sim: Sim) => {
      const server = sim.node('server', (node) => {
        const wasWriting = node.load('isWriting') === true
        const state = { isWriting: false, isTorn: wasWriting && recovery === 'now' }
        if (wasWriting && recovery === 'later')
          setTimeout(() => Object.assign(state, { isTorn: true }), 1)
        const setWriting = (isWriting: boolean) => {
          state.isWriting = isWriting
          node.save('isWriting', isWriting)
        }
        setInterval(() => {
          setWriting(true)
          setImmediate(() => setWriting(false))
        }, 50)
        return state
      })
      sim.always(() => !server.value?.isTorn)
      await sim.sleep(ms(900))
    }
    const rare = [crashes({ every: ms(400), downFor: [ms(1), ms(5)] })]
    const corpus = mkdtempSync(join(tmpdir(), 'lightcone-inline-'))
    onTestFinished(() => rmSync(corpus, { recursive: true }))
    const options = { faults: rare, until: seconds(1), corpus, title: 'torn', budget: 0 }
    const { message } = await catchFailure(simulated(options, createBody('now')))
    expect(message).toMatch(/returned false\n[\s\S]+\nFound by a search of targeted faults/)

    // The guided run's own plan ends at the violation, and must find a later one too.
    const path = join(corpus, `${readdirSync(corpus, { recursive: true }).at(-1)}`)
    const { original, ...saved } = JSON.parse(readFileSync(path, 'utf8'))
    writeFileSync(path, JSON.stringify({ ...saved, plan: original ?? saved.plan }))
    const replayed = await catchFailure(simulated({ ...options, seeds: 2 }, createBody('later')))
    expect(replayed.message).toContain('still fails')
    await simulated({ ...options, seeds: 5 }, createBody('sound'))
  })

  it('has the async callers in its stack trace, and no frames of lightcone', {
    tags: 'slow',
  }, async () => {
    async function inner() {
      await delay(1)
      throw new Error('planted')
    }
    async function outer() {
      await inner()
    }
    const { stack } = await catchFailure(runOnce(outer, { budget: 0 }))
    expect(stack).toMatch(/at inner .*\n\s+at (async )?outer .*$/)
  })

  it('lists the awaits of a deadlock', { tags: 'slow' }, async () => {
    const outside = new Promise(() => {})
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        sim.node('b', async () => await outside)
        await sim.node('a', () => 0).run(async () => await new Promise(() => {}))
      }),
    )
    expect(message).toMatch(/test waits at simulated.test.ts:\d+/)
    expect(message).toMatch(/a waits at simulated.test.ts:\d+ since 0 µs\n/)
    expect(message).toMatch(/b waits at simulated.test.ts:\d+ .* from outside this run/)
    expect(message).toMatch(/b is still starting.* then method/)
  })

  it('is found by sim.always in the last state of a supervised program', {
    tags: 'slow',
  }, async () => {
    const createBody = (last) => {
      const code = `let n = 0; probe.expose(() => ({ n })); setTimeout(() => process.exit(0, n = ${last}), 5)`
      const worker = inlineProgram(code, { state: { n: 0 }, restartAfter: ms(5) })
      return async (sim) => {
        const handle = sim.node('worker', worker)
        sim.always(() => handle.value?.n !== 1 || 'n is 1')
        await sim.sleep(ms(50))
      }
    }
    expect((await catchFailure(runOnce(createBody(1)))).message).toContain('n is 1')
    await runOnce(createBody(2))
  })

  it('is not caused by the options of a program in another variant', async () => {
    const file = writeTempFile("require('lightcone/probe').expose({ mode: process.env.ROLE })")
    const modes = new Set()
    await simulated({ seeds: 8, corpus: false, swarm: { mode: ['a', 'b'] } }, async (sim) => {
      const { mode } = sim.parameters
      const handle = sim.node('api', program(file, { env: () => ({ ROLE: mode }) }))
      await sim.sleep(ms(1))
      expect(handle.value.mode).toBe(mode)
      modes.add(mode)
    })
    expect(modes.size).toBe(2)
  })

  it('is not reported for an invalid declaration, which is a usage error', async () => {
    const error = await catchFailure(runOnce(async (sim) => sim.node('a', program('./absent.js'))))
    expect(error.name).toBe('UsageError')
    expect(error.message).toMatch(/^Expected the program .* with its extension\.$/)
  })
})

describe('properties', { tags: 'slow' }, () => {
  const names = Object.keys(cluster(3, raft()))
  const hasLeader = eventually('a leader', raft, (all) =>
    all.some(({ role }) => role.type === 'leader'),
  )

  it('are checked on built-in protocols that the test drives', () =>
    simulated({ seeds: 3, network, holds: raftSafety }, async (sim) => {
      const servers = names.map((name) => sim.node(name, raft()))
      const leaders = () => servers.filter(({ value }) => value?.role.type === 'leader')
      const first = await sim.until(() => leaders()[0])
      await sim.inject(isolate(first.name))
      const second = await sim.until(() => leaders().find((other) => other !== first))
      expect(await sim.call(second.name, { type: 'register' })).toHaveProperty('session')
    }))

  it('of liveness get the whole run, although the body has returned', async () => {
    const crashAndReturn = (count: number) => async (sim: Sim) => {
      for (const name of names) sim.node(name, raft())
      for (const name of names.slice(0, count)) await sim.inject(crash(name))
    }
    const options = { holds: [hasLeader], until: seconds(1), budget: 0 }
    await runOnce(crashAndReturn(1), options)
    await expect(runOnce(crashAndReturn(2), options)).rejects.toThrow(/a leader is violated/)
  })

  it('of histories see recorded operations', async () => {
    const writeAndRead = (read: number) => async (sim: Sim) => {
      await sim.record({ f: 'write', value: 1 }, () => delay(1))
      await delay(1)
      await sim.record({ f: 'read' }, () => delay(1, read))
    }
    const options = { holds: [linearizable(registerModel())] }
    await runOnce(writeAndRead(1), options)
    await expect(runOnce(writeAndRead(2), options)).rejects.toThrow(/linearizability is violated/)
  })
})

describe('a test does not pass', { tags: 'slow' }, () => {
  it('if no property is exercised', async () => {
    const test = simulated({ seeds: 2, holds: [linearizable(counterModel())] }, () => {})
    await expect(test).rejects.toThrow(/vacuously/)
  })

  it('if a checker is undecided at the end time', async () => {
    const holds: Property[] = [
      {
        name: 'too hard',
        type: 'eventually',
        kinds: [],
        monitor: () => ({ exercised: () => 1, ended: () => undecided }),
      },
    ]
    await expect(runOnce(() => {}, { holds })).rejects.toThrow(/could not be decided/)
  })

  it('if its body is a generator', () => {
    expect(() => simulated({}, function* () {})).toThrow(/Write an async function/)
  })

  it('if it always ends before its first fault', async () => {
    const test = simulated({ seeds: 2, faults }, (sim) => sim.node('a', () => 0))
    await expect(test).rejects.toThrow(/before its first fault/)
  })

  it('if state outside the body changes its events or its outcome', async () => {
    let count = 0
    await expect(runOnce(() => delay(++count))).rejects.toThrow(/two different runs.*\n.*first run/)
    count = 0
    await expect(runOnce(() => expect(++count).toBe(3))).rejects.toThrow(/Only one of them fails/)
  })

  it('if state outside the body changes its messages, unless deepHash is off', async () => {
    let id = 0
    const body = (sim: Sim) => {
      sim.send('test', ++id)
      return sim.sleep(ms(50))
    }
    await expect(runOnce(body)).rejects.toThrow(/deepHash: false/)
    await runOnce(body, { deepHash: false })
  })
})

it('concurrent tests give one hash among real timers', { tags: 'slow' }, async () => {
  const noise = setInterval(() => Promise.resolve().then(Math.random), 1)
  onTestFinished(() => clearInterval(noise))
  const tests = [1, 2, 3].map(() => runOnce(takeTickets(false), crashing))
  expect(new Set((await Promise.all(tests)).map(([run]) => run!.hash)).size).toBe(1)
})
