import { runInThisContext } from 'node:vm'
import { at, ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

const createTable = (sim: Sim) =>
  sim.fake('table', {
    async put(_row: unknown) {},
    async stamp() {
      return { at: Date.now() }
    },
    async *scan() {
      yield 1
    },
  })

it('ids are short, times are relative, and a long argument that recurs has a name', async () => {
  const summary = await summarizeTest(async (sim) => {
    const table = createTable(sim)
    await sim.sleep(ms(1_200))
    const row = { id: crypto.randomUUID(), at: Date.now(), note: 'a text of some length' }
    for (const each of [row, row, 0]) await table.put(each)
    expect(row.at).toBe(0)
  })
  expect(summary).toMatch(/put\(\$arg1=\{id: "\w{4}…", at: @1\.2s, .*\n.*put\(\$arg1\)/)
  expect(summary).toContain('@ marks a clock reading')
})

it('arguments that differ in bytes that are not printed share no name', async () => {
  const summary = await summarizeTest(async (sim) => {
    const table = sim.fake('table', {
      rows: [] as object[],
      async put(row: object) {
        this.rows.push(row)
      },
    })
    for (const text of 'abc')
      await table.put({ body: Buffer.alloc(5_000, text), note: 'long'.repeat(9) })
    expect.fail()
  })
  expect(new Set(summary.match(/(?<=checksum\s+)\w+/g)).size).toBe(3)
  // The last row keeps its values.
  expect(summary.match(/\$value\d/g)).toEqual(['$value1', '$value1', '$value2', '$value2'])
})

it('an async generator is called once', async () => {
  const summary = await summarizeTest(async (sim) => {
    for await (const item of createTable(sim).scan()) expect(item).toBe(2)
  })
  expect(summary).toContain('table: scan().next() →')
})

it('a source line names its package', async () => {
  const filename = '/app/node_modules/@acme/poller/dist/loop.js'
  const poll = runInThisContext('(table) => setTimeout(() => table.put(1), 1)', { filename })
  const summary = await summarizeTest(async (sim) => {
    poll(createTable(sim))
    await sim.sleep(ms(50))
    expect.fail()
  })
  expect(summary).toContain('(@acme/poller/dist/loop.js:1)')
})

it('a reply that differs only in its time is not compared with the run without faults', async () => {
  const call = { from: 'test', to: 'table', name: 'stamp', nth: 1, phase: 'request' } as const
  const summary = await summarizeTest(
    async (sim) => {
      const start = Date.now()
      expect((await createTable(sim).stamp()).at - start).toBeLessThan(90)
    },
    { faults: [at(0, { type: 'call', ...call, action: { type: 'hold', by: ms(100) } })] },
  )
  expect(summary).toContain('stamp() (delayed')
  expect(summary).not.toContain('without faults')
})

it.each([
  [['a'], 1],
  [['a', 'b'], 0],
])(
  'if a timer lapses at %j of three nodes, %i are unlike the others',
  { tags: 'slow' },
  async (lapsing, count) => {
    const summary = await summarizeTest(async (sim) => {
      for (const name of 'abc')
        sim.node(name, function wait() {
          setTimeout(() => lapsing.includes(name) || wait(), 20)
        })
      await sim.sleep(ms(50))
      expect.fail()
    })
    expect(summary.split('another node has it pending')).toHaveLength(count + 1)
  },
)

it('a message that only replaces a timer says so, and the timer says when it was set', async () => {
  const summary = await summarizeTest(async (sim) => {
    sim.node('valve', (node) => {
      const state = { isOpen: true }
      const close = () => Object.assign(state, { isOpen: false })
      const timer = setTimeout(close, 40)
      node.onMessage(() => [clearTimeout(timer), setTimeout(close, 90)])
      return state
    })
    sim.send('valve', { type: 'extend' })
    await sim.sleep(ms(200))
    expect.fail()
  })
  expect(summary).toContain('from test: cancels setTimeout(40 ms), sets setTimeout(90 ms)')
  expect(summary).toMatch(
    /(\d)\. +\d ms +valve gets.*close\(\) after 90 ms \(set in step \1\): isOpen: true → false/s,
  )
})

it('the changes of a slow reply are printed after what happened before it', {
  tags: 'slow',
}, async () => {
  const summary = await summarizeTest(async (sim) => {
    const table = createTable(sim)
    sim.node('printer', (node) => node.onMessage(() => sim.sleep(ms(90)).then(() => table.put(1))))
    const app = sim.node('app', (node) => ({ node, isDone: false }))
    await app.run(async (state) => {
      await state.node.call('printer', { type: 'print' })
      state.isDone = true
    })
    expect.fail()
  })
  expect(summary).toMatch(/put\(1\).*\n.*app gets printer's reply.*isDone: false → true/)
})

it('ids that keep their bytes in a buffer are told apart', async () => {
  class ObjectId {
    buffer = Buffer.alloc(3)
  }
  const summary = await summarizeTest(async (sim) => {
    const table = createTable(sim)
    const id = new ObjectId()
    for (; id.buffer[2]! < 2; id.buffer[2]!++) await table.put({ id })
    expect.fail()
  })
  expect(summary.match(/<hex \w+>/g)).toEqual(['<hex 000000>', '<hex 000001>'])
})

it('a step that sends another kind of message is not folded', { tags: 'slow' }, async () => {
  const summary = await summarizeTest(async (sim) => {
    let count = 0
    sim.node('peer', (node) => node.onMessage(() => {}))
    sim.node('arbiter', (node) => {
      setInterval(() => node.send('peer', { op: ++count === 20 ? 'granted' : 'busy', count }), 10)
    })
    await sim.sleep(ms(505))
    expect.fail()
  })
  expect(summary).toMatch(/sends busy to peer \(\d+ more.*sends granted/s)
})

it.each([
  [{ op: 'acquire' }, 'acquire'],
  [{ kind: 'QUERY' }, 'QUERY'],
  [{ type: 'put', op: 'add' }, 'put'],
  [{ owner: 'x' }, 'message'],
])('the sender of %j sends %s', { tags: 'slow' }, async (message, name) => {
  const summary = await summarizeTest(async (sim) => {
    sim.node('peer', (node) => node.onMessage(() => expect.fail()))
    sim.node('sender', (node) => node.send('peer', message))
    await sim.sleep(ms(10))
  })
  expect(summary).toContain(`sends ${name} to peer`)
})
