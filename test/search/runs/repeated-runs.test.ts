import crypto from 'node:crypto'
import {
  always,
  alwaysWithMemory,
  defineNode,
  each,
  ms,
  percent,
  scenario,
  seconds,
  simulate,
  traceProperty,
} from 'lightcone'
import { check } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { describe, expect, it } from 'vitest'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

/** A client sends three payments, which `handle` receives. */
function createPayments(handle, { holds = (_server) => [], ...fields } = {}) {
  const server = defineNode('server', {
    initial: () => ({ applied: [], token: 0 }),
    on: {
      pay: (state, { payment }) => {
        handle(state, payment)
      },
      ping() {},
    },
  })
  const client = defineNode('client', {
    initial: () => ({ sent: [] }),
    boot(state, ctx) {
      for (let count = 0; count < 100; count++) ctx.send('server', { type: 'ping' })
      for (const id of [1, 2, 3]) {
        state.sent.push({ id })
        ctx.send('server', { type: 'pay', payment: state.sent.at(-1) })
      }
    },
  })
  return scenario({
    title: 'Payments',
    nodes: { server: server(), client: client() },
    until: seconds(1),
    holds: [
      always(
        'no debt',
        server,
        each(({ token }) => token >= 0),
      ),
      ...holds(server, client),
    ],
    ...fields,
  })
}

const run = (subject, seeds = 3, policy = {}) =>
  runCampaign(subject, { seeds: listSeeds(1, seeds), firstGuidedRun: null, ...policy })

const outlives = 'Something outlives a run'
const byValue = 'compare objects by value'

function countInModule(fields) {
  let next = 0
  return createPayments((state) => (state.token = ++next), fields)
}

it('a random function that is imported by name is refused', () => {
  // vitest would turn a named import into a member of the module, which has a trap.
  const { randomInt } = crypto
  const subject = createPayments((state) => (state.token = randomInt(2 ** 47)))
  expect(() => run(subject)).toThrow('imported by name')
})

describe('a variable outside the state', () => {
  it('is refused if it keeps changing', () => {
    expect(() => run(countInModule())).toThrow(outlives)
    expect(run(createPayments((state) => state.token++)).batch).toMatchObject({ failed: 0 })
  })

  it('is refused if only the first run changes it', () => {
    const seen = new Set()
    const subject = createPayments((state, { id }) => {
      if (!seen.has(id)) state.token++
      seen.add(id)
    })
    expect(() => run(subject)).toThrow(outlives)
  })

  it('is refused by the matcher and by check', () => {
    expect(() => expect(countInModule()).toUphold({ seeds: 2 })).toThrow(outlives)
    expect(() => check(countInModule(), { runs: 2 })).toThrow(outlives)
  })

  it('is allowed if no node depends on it, and costs two runs that are not counted', () => {
    let calls = 0
    const { tally } = run(
      createPayments(() => calls++),
      10,
    )
    const withRepetitions = calls
    calls = 0
    expect(
      run(
        createPayments(() => calls++),
        10,
        { checksOnlySample: true },
      ).tally,
    ).toEqual(tally)
    expect(withRepetitions - calls).toBe(2 * 3)
  })

  it('is allowed in an external program', () => {
    const subject = countInModule()
    const { server } = subject.nodes
    const external = { ...server, definition: { ...server.definition, isExternal: true } }
    expect(run({ ...subject, nodes: { ...subject.nodes, server: external } }).failures).toEqual([])
  })

  it('changes no grade', () => {
    expect(run(countInModule(), 3, { checksOnlySample: true }).failures).toEqual([])
  })

  it('is refused at the start of a long run, whose rest is not repeated', { tags: 'slow' }, () => {
    let ticks = 0
    const createClock = (read) => {
      const clock = defineNode('clock', {
        initial: () => ({ last: 0 }),
        boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
        timeout: {
          tick(state, ctx) {
            state.last = read(++ticks)
            ctx.after(ms(1), 'tick')
          },
        },
      })
      return scenario({ title: 'Clock', nodes: { clock: clock() }, until: seconds(200) })
    }
    run(
      createClock(() => 0),
      1,
    )
    expect(ticks).toBeLessThanOrEqual(200_000 + 2 * 50_000)
    expect(() =>
      run(
        createClock((count) => count),
        1,
      ),
    ).toThrow(outlives)
  })
})

describe('a comparison by identity', () => {
  const network = { duplication: percent(5) }
  const dropDuplicates = (isSame) =>
    createPayments(
      ({ applied }, payment) =>
        applied.some((other) => isSame(other, payment)) || applied.push(payment),
      { network },
    )

  it('is refused in the first run that duplicates that type of message', () => {
    const subject = dropDuplicates(Object.is)
    const { messages } = simulate(subject, { seed: 1 }).stats
    expect([messages.ping.duplicated > 0, messages.pay.duplicated]).toEqual([true, 0])
    expect(() => run(subject, 40)).toThrow(byValue)
    expect(
      run(
        dropDuplicates((a, b) => a.id === b.id),
        40,
      ).failures,
    ).toEqual([])
  })

  it('is allowed in a property', () => {
    const holds = (server, client) => [
      always(
        'only what was sent',
        { server, client },
        ({ server: [{ applied }], client: [{ sent }] }) =>
          applied.every((payment) => sent.includes(payment)),
      ),
    ]
    const subject = createPayments(({ applied }, payment) => applied.push(payment), { holds })
    expect(run(subject).failures).toEqual([])
  })
})

describe("a property's memory", () => {
  const loseEntries = ({ applied }, { id }) => applied.splice(0, 1, id)
  const keepEntries = (keep) => (server) => [
    alwaysWithMemory(
      'kept',
      server,
      () => ({ list: [] }),
      (memory, { applied }) => {
        const isKept = memory.list.every((id, index) => applied[index] === id)
        memory.list = keep(applied)
        return isKept
      },
    ),
  ]

  it("may not keep a node's own list", () => {
    const keeping = (keep) => createPayments(loseEntries, { holds: keepEntries(keep) })
    expect(() => run(keeping((list) => list))).toThrow('a node changed memory.list')
    expect(run(keeping((list) => [...list])).failures).toHaveLength(1)
  })

  it('may keep the view of a node, which is meant to be live', () => {
    const holds = (server) => [
      alwaysWithMemory(
        'views',
        server,
        () => [],
        (views, _state, node) => views.push(node) > 0,
      ),
    ]
    expect(run(createPayments(loseEntries, { holds })).failures).toEqual([])
  })

  it('may keep a message only if it never changes', () => {
    const holds = () => [
      traceProperty('sent', {
        memory: () => [],
        onSend: (all, { message }) => all.push(message) > 0,
      }),
    ]
    expect(run(createPayments(() => {}, { holds })).failures).toEqual([])
    const node = defineNode('node', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send(ctx.self, { type: 'hop', count: 0 }),
      on: {
        hop(_state, message, ctx) {
          if (message.count++ === 0) ctx.send(ctx.self, { ...message })
        },
      },
    })
    const hop = scenario({ title: 'Hop', nodes: { n1: node() }, until: seconds(1), holds: holds() })
    expect(() => run(hop)).toThrow('a node changed memory[0]')
  })
})

describe('a returned record with only fields of the state', () => {
  const newState = 'returned a new state'
  /** The handler gets 40 messages, in the runs in which `isReached` says so. */
  function returning(handler, isReached = (_ctx) => true) {
    const node = defineNode('node', {
      initial: () => ({ count: 0, queue: Array.from({ length: 40 }, () => ({ count: 5 })) }),
      boot(_state, ctx) {
        if (isReached(ctx))
          for (let count = 1; count <= 40; count++)
            ctx.send(ctx.self, { type: 'go', job: { count } })
      },
      on: { go: handler },
    })
    const holds = [always('counts', node, ([{ count }]) => count >= 0)]
    return scenario({ title: 'Jobs', nodes: { n1: node() }, until: seconds(1), holds })
  }
  const count = (state) => ({ count: state.count + 1 })

  it.each([
    ['a changed field', count],
    ['a changed list', (state) => ({ queue: [...state.queue, 1] })],
    [
      'new after a removed item',
      (state) => (state.queue.length > 38 ? state.queue.pop() : count(state)),
    ],
  ])('is refused if it is %s', (_what, handler) => {
    expect(() => run(returning(handler))).toThrow(newState)
  })

  it.each([
    ['a removed item', (state) => state.queue.shift()],
    ['an assigned item', (state) => (state.queue[0] = { count: 7 })],
    ['part of the message', (_state, { job }) => job],
  ])('is ignored if it is %s', (_what, handler) => {
    expect(run(returning(handler)).failures).toEqual([])
  })

  it('is refused in the first seed that returns it', () => {
    const subject = returning(count, (ctx) => ctx.random.int(0, 9) === 0)
    expect(run(subject, 1).failures).toEqual([])
    expect(() => run(subject, 60)).toThrow(newState)
  })

  it("is ignored under the grader's policy", () => {
    expect(run(returning(count), 3, { checksOnlySample: true }).failures).toEqual([])
  })
})

it('the command line refuses both, with threads and in a shard', { tags: 'slow' }, async () => {
  const command = new BuiltCommand()
  const write = (name, handler) =>
    command.write(
      name,
      `
import { defineNode, percent, scenario, seconds } from 'lightcone'
let next = 0
const node = defineNode('node', {
  initial: () => ({ seen: [] }),
  boot: (_state, ctx) => ctx.broadcast({ type: 'pay', payment: {} }),
  on: { pay: ({ seen }, { payment }) => void (${handler}) },
})
export default scenario({ title: 'Pay', nodes: { n1: node(), n2: node() }, network: { duplication: percent(5) }, until: seconds(1) })
`,
    )
  try {
    write('variable.js', 'seen.push(++next)')
    write('identity.js', 'seen.includes(payment) || seen.push(payment)')
    for (const [file, message] of [
      ['variable.js', outlives],
      ['identity.js', byValue],
    ])
      for (const flags of [
        ['--jobs', '2'],
        ['--shard', '1/2'],
      ]) {
        const { code, out, err } = await command.run([
          'run',
          file,
          '--seeds',
          '200',
          '--no-corpus',
          ...flags,
        ])
        expect(`${out}${err}`.replace(/\s+/g, ' ')).toContain(message)
        expect(code).not.toBe(0)
      }
  } finally {
    command.remove()
  }
})
