// A ticket office as each kind of node. Its bug issues a ticket twice.
import { always, crashes, defineProgram, ms, races } from 'lightcone'
import { dial, httpCall, program } from 'lightcone/host'
import { maelstrom } from 'lightcone/maelstrom'
import { defineServer } from './nodes.mjs'

const timeout = ms(50)

function* takeByMessage(ctx) {
  return (yield* ctx.call('office', { type: 'take' }, timeout))?.ticket
}

function* takeByHttp(ctx) {
  return (yield* httpCall(ctx, 'http://office:80/', { timeout })).body
}

/** Sends a command whose reply is an integer. */
function* callRedis(ctx, ...words) {
  const line = yield* dial(ctx, 'office:6379', timeout)
  line?.write(
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
  )
  const reply = line && (yield* line.readUntil('\r\n', timeout))
  line?.close()
  return reply?.startsWith(':') ? reply : undefined
}

async function createOffice(kind, bug) {
  if (kind === 'programs')
    return { office: program('./ticket-server.mjs', { env: { BUG: bug ?? '' } }), take: takeByHttp }
  if (kind === 'databases') {
    const { redis } = await import('lightcone/databases')
    function* take(ctx) {
      const ticket = yield* callRedis(ctx, 'APPEND', 'count', '.')
      return bug && ticket ? yield* callRedis(ctx, 'STRLEN', 'count') : ticket
    }
    return { office: await redis(), take }
  }
  if (kind === 'async code') {
    const office = (node) => {
      let count = node.load('count') ?? 0
      node.onMessage(() => {
        count++
        if (!bug) node.save('count', count)
        return { type: 'ticket', ticket: count }
      })
    }
    return { office, take: takeByMessage }
  }
  return { office: defineServer(kind, 'tickets', { bug })(), take: takeByMessage }
}

/** Only async code can call a fake, so an inline test gets a body in place of the nodes. */
function createFakeTickets(hasBug) {
  const createFake = (count = 0) => ({ increment: async () => ++count, read: async () => count })
  async function body(sim) {
    const office = sim.fake('office', createFake())
    const take = () => office.increment().then((ticket) => (hasBug ? office.read() : ticket))
    const [first, second] = await Promise.all([take(), take()])
    if (first === second) throw new Error('A ticket was issued twice.')
  }
  const parts = {
    title: 'A fake',
    nodes: { office: createFake() },
    faults: [races()],
    until: ms(5000),
  }
  // Not enumerable, because a scenario has no such part.
  return Object.defineProperty(parts, 'body', { value: body })
}

/** Returns the parts of a scenario. */
export async function createTickets({ kind, hasBug }) {
  if (kind === 'fakes') return createFakeTickets(hasBug)
  if (kind === 'Maelstrom programs') {
    const options = { workload: 'unique-ids', nodes: 2, duration: ms(200) }
    const program = { env: { BUG: hasBug ? 'yes' : '' } }
    return { title: 'Ids', ...maelstrom('./maelstrom-ids.mjs', { ...options, program }) }
  }
  const { office, take } = await createOffice(kind, hasBug ? 'forgets' : null)
  const customer = defineProgram('customer', {
    client: true,
    initial: () => ({ tickets: [] }),
    *run(state, ctx) {
      for (let round = 0; round < 2; round++) {
        const ticket = yield* take(ctx)
        if (ticket !== undefined) state.tickets.push(ticket)
        yield* ctx.sleep(ms(100))
      }
    },
  })
  const unique = always('unique tickets', customer, (customers) => {
    const tickets = customers.flatMap(({ tickets }) => tickets)
    return new Set(tickets).size === tickets.length
  })
  return {
    title: 'A ticket office',
    nodes: { office, alice: customer(), bob: customer() },
    faults: [crashes({ every: ms(60), downFor: [ms(1), ms(10)] })],
    until: ms(300),
    holds: [unique],
    verify: { crashes: 1, timeouts: 1 },
  }
}
