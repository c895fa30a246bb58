import net from 'node:net'
import { crashes, defineNode, delayMessages, ms, seconds } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'

const unsaved = { corpus: false } as const

describe('operations', () => {
  it('must not be empty in every run', { tags: 'slow' }, () =>
    expect(simulated({ ...unsaved, seeds: 2, operations: () => [] }, () => {})).rejects.toThrow(
      /empty list in all 2 seeds.*not-exercised:operations/,
    ),
  )

  it('are shrunk, and named in the timeline', { tags: 'slow' }, async () => {
    const operations = (random) =>
      Array.from({ length: 40 }, () => ({
        f: random.pick(['add', 'remove']),
        key: random.int(1, 20),
      }))
    const { message } = await catchFailure(
      simulated({ ...unsaved, operations }, async (sim) => {
        const app = sim.node('app', () => new Set())
        const model = new Set()
        for (const { f, key } of sim.operations) {
          model[f === 'add' ? 'add' : 'delete'](key)
          await app.run((set) => f === 'add' && set.add(key).size)
        }
        expect(app.value.size).toBe(model.size)
      }),
    )
    const named = [
      ...message.replace(/\s+/g, ' ').matchAll(/takes the operation \{f: "(\w+)", key: (\d+)/g),
    ]
    expect(named.map(([, f]) => f)).toEqual(['add', 'remove'])
    expect(named[0]![2]).toBe(named[1]![2])
  })

  it('cannot be changed for later runs', { tags: 'slow' }, async () => {
    const [run] = await runOnce((sim) => sim.operations[0].count++, {
      operations: () => [{ count: 0 }],
    })
    expect(run!.plan.operations).toEqual({ test: [{ count: 0 }] })
  })

  it('must be declared, as JSON', async () => {
    await expect(runOnce((sim) => sim.operations)).rejects.toThrow(/needs the option operations/)
    await expect(runOnce(() => {}, { operations: () => [new Map()] })).rejects.toThrow(/JSON/)
    const cyclic: unknown[] = []
    cyclic.push(cyclic)
    await expect(runOnce(() => {}, { operations: () => cyclic })).rejects.toThrow(/JSON/)
  })
})

describe('messageType', () => {
  const messageType = (message) => message.body?.kind

  it('names the type that faults select, and leaves the message unchanged', () =>
    runOnce(
      async (sim) => {
        sim.node('echo', (node) => node.onMessage((message) => message))
        await sim.inject(delayMessages({ type: 'heartbeat', by: seconds(5) }))
        const vote = { type: 'packet', body: { kind: 'vote' } }
        expect(await sim.call('echo', vote)).toEqual(vote)
        expect(await sim.call('echo', 'unnamed')).toBe('unnamed')
        await expect(sim.call('echo', { body: { kind: 'heartbeat' } })).rejects.toThrow(
          /did not reply/,
        )
      },
      { messageType },
    ))

  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n'
  it.each([
    ['a socket', ['vote', 'beat']],
    ['a WebSocket', [upgrade, '\x89\x00', '\x81\x04vote', '\x82\x04beat']],
  ])('names each write to %s', async (_, writes) => {
    const named = new Set()
    await runOnce(
      async (sim) => {
        const send = (socket) => writes.map((bytes) => socket.write(bytes, 'latin1'))
        sim.node('server', () => net.createServer(send).listen(7))
        await sim.inject(delayMessages({ type: 'beat', by: seconds(5) }))
        let received = ''
        net.connect(7, 'server').on('data', (data) => (received += data.toString('latin1')))
        await sim.sleep(seconds(1))
        expect(received).toBe(writes.slice(0, -1).join(''))
        await sim.until(() => received === writes.join(''))
      },
      { messageType: (data) => named.add(`${data}`) && `${data}` },
    )
    expect([...named]).toEqual(['vote', 'beat'])
  })

  it('does not apply to messages for handler nodes', () => {
    const server = defineNode('server', {
      initial: () => ({}),
      on: { ping: (_state, _message, ctx) => ctx.reply({ type: 'pong' }) },
    })()
    return runOnce(
      async (sim) => {
        sim.node('n1', server)
        expect(await sim.call('n1', { type: 'ping' })).toEqual({ type: 'pong' })
      },
      { messageType: () => 'other' },
    )
  })

  it('is refused if it throws', () =>
    expect(runOnce((sim) => sim.send('test', null), { messageType })).rejects.toThrow(
      /messageType .* threw TypeError/,
    ))
})

describe('swarm', () => {
  it('varies the nodes and the faults by seed', async () => {
    const sizes = new Set()
    const runs = await simulated(
      {
        ...unsaved,
        seeds: 10,
        swarm: { size: [1, 3], hasCrashes: [false, true] },
        faults: ({ hasCrashes }) =>
          hasCrashes ? [crashes({ every: ms(5), downFor: [ms(1), ms(2)], atMost: 1 })] : [],
        healAt: ms(30),
      },
      async (sim) => {
        const nodes = Array.from({ length: sim.parameters.size }, (_, index) =>
          sim.node(`n${index}`, () => 1),
        )
        await sim.sleep(ms(40))
        sizes.add(nodes.filter(({ value }) => value === 1).length)
      },
    )
    expect(sizes).toEqual(new Set([1, 3]))
    for (const { plan } of runs) expect(plan.faults.length > 0).toBe(plan.parameters!.hasCrashes)
    expect(runs).toMatchObject({ length: 10 })
    expect([runs.seeds, runs.failed]).toEqual([10, 0])
    expect(runs.guidedRuns).toBeGreaterThan(0)
  })
})

describe('fails', () => {
  const options = { ...unsaved, seeds: 10, swarm: { size: [1, 2, 3] } }
  const body = ({ parameters: { size } }) => {
    if (size > 1) throw new Error(`too large: ${size}`)
  }

  it('counts the expected failures', async () => {
    const runs = await simulated({ ...options, fails: /too large/g }, body)
    expect(runs.failed).toBe(runs.filter(({ plan }) => plan.parameters!.size !== 1).length)
    expect(runs.failed).toBeGreaterThan(1)
  })

  it('reports any other failure', { tags: 'slow' }, () =>
    expect(simulated({ ...options, fails: /too large: 2/ }, body)).rejects.toThrow(/too large: 3/),
  )

  it('does not match the name that all uncaught errors have', { tags: 'slow' }, () =>
    expect(simulated({ ...options, fails: /crash/, budget: 0 }, body)).rejects.toThrow(/too large/),
  )

  it('does not match the file in which a hang waits', { tags: 'slow' }, () =>
    expect(
      simulated({ ...unsaved, seeds: 1, budget: 0, fails: /options/ }, async () => {
        await new Promise(() => {})
      }),
    ).rejects.toThrow(/still waiting/),
  )

  it('rejects if no run fails', () =>
    expect(simulated({ ...options, fails: /too large/ }, () => {})).rejects.toThrow(
      /Expected a run to fail/,
    ))
})
