import {
  always,
  cluster,
  crashes,
  defineNode,
  defineProgram,
  ms,
  percent,
  scenario,
  seconds,
  simulate,
  uniform,
} from 'lightcone'

/** Lists the first failing runs among the seeds. */
export function findFailures(world, count = 1, accepts = (_run) => true) {
  const runs = []
  for (let seed = 1; runs.length < count && seed <= 500; seed++) {
    const run = simulate(world, { seed })
    if (run.verdict === 'violated' && accepts(run)) runs.push(run)
  }
  if (runs.length < count) throw new Error(`Only ${runs.length} seeds fail.`)
  return runs
}

/** A server that forgets a lease in a crash, unless it is fixed. The holder may renew the lease. */
export function createLease({ isFixed = false, start = 0 } = {}) {
  const server = defineNode('server', {
    initial: () => ({ holder: '', lentUntil: 0 }),
    persistent: isFixed ? ['holder', 'lentUntil'] : [],
    on: {
      acquire(state, _message, ctx) {
        if (ctx.now < state.lentUntil && state.holder !== ctx.from) return
        state.holder = ctx.from
        state.lentUntil = ctx.now + ms(60)
        ctx.reply({ type: 'granted' })
      },
    },
  })
  const client = defineNode('client', {
    initial: () => ({ holds: false }),
    boot: (_state, ctx) => ctx.after([start + ms(10), start + ms(30)], 'ask'),
    on: {
      granted(state, _message, ctx) {
        state.holds = true
        ctx.after(ms(50), 'expire')
      },
    },
    timeout: {
      ask(_state, ctx) {
        ctx.send('server', { type: 'acquire' })
        ctx.after([ms(10), ms(30)], 'ask')
      },
      expire(state) {
        state.holds = false
      },
    },
  })
  return scenario({
    title: 'A lease has one holder',
    nodes: { server: server(), ...cluster(2, client(), 'c') },
    faults: [crashes({ nodes: ['server'], every: ms(200), downFor: [ms(1), ms(5)] })],
    until: ms(500),
    holds: [always('one holder', client, (all) => all.filter(({ holds }) => holds).length < 2)],
  })
}

/** A client retries deposits, and the bank applies one of 100 or more twice. */
export function createBank(amounts) {
  const bank = defineNode('bank', {
    initial: () => ({ applied: [] }),
    on: {
      deposit({ applied }, { id, amount }, ctx) {
        if (!applied.includes(id) || amount >= 100) applied.push(id)
        ctx.reply({ type: 'done' })
      },
    },
  })
  const client = defineProgram('client', {
    client: true,
    initial: () => ({}),
    operations: () => amounts.map((amount) => ({ after: 0, input: { amount } })),
    *run(_state, ctx) {
      for (const [id, { after, input }] of ctx.operations.entries()) {
        yield* ctx.sleep(after)
        while ((yield* ctx.call('bank', { type: 'deposit', id, ...input }, ms(50))) === null);
      }
    },
  })
  return scenario({
    title: 'A deposit is applied once',
    nodes: { bank: bank(), client: client() },
    network: { loss: percent(5) },
    until: seconds(1),
    holds: [always('once', bank, ([{ applied }]) => new Set(applied).size === applied.length)],
  })
}

const roundMax = 3

/**
 * Peers ping each other in rounds. The bug needs no fault: the reply to a late round overflows.
 * The options are edits of the code.
 */
export function createRounds(
  {
    ping = 'ping',
    tick = 'tick',
    period = ms(20),
    hasDetour = false,
    hasGossip = false,
    fix = '',
  } = {},
  settings = {},
) {
  const peer = defineNode('peer', {
    initial: () => ({ round: 0, confirmed: 0, pongs: 0 }),
    persistent: ['round', 'confirmed'],
    boot: (_state, ctx) => ctx.after([period, 2 * period], tick),
    timeout: {
      [tick](state, ctx) {
        if (hasGossip) ctx.broadcast({ type: 'gossip', nonce: ctx.random.int(1, 9) })
        ctx.broadcast({ type: ping, round: ++state.round, token: 'top secret' })
        ctx.after([period, 2 * period], tick, 'secret key')
      },
    },
    on: {
      [ping](_state, { round }, ctx) {
        if (fix === 'no reply' && round > roundMax) return
        if (hasDetour) ctx.send(ctx.self, { type: 'checked', round, caller: ctx.from })
        else ctx.reply({ type: 'pong', round })
      },
      checked: (_state, { round, caller }, ctx) => ctx.send(caller, { type: 'pong', round }),
      gossip() {},
      pong(state, { round }) {
        state.pongs++
        state.confirmed = fix === 'limit' ? Math.min(round, roundMax) : round
      },
    },
  })
  return scenario({ size: 3 }, ({ size }) => ({
    title: 'Confirmed rounds do not overflow',
    nodes: cluster(size, peer()),
    network: { latency: uniform(ms(1), ms(5)), loss: percent(1) },
    until: ms(400),
    seeds: 5,
    holds: [always('fits', peer, (all) => all.every(({ confirmed }) => confirmed <= roundMax))],
    ...settings,
  }))
}

/** A node that counts ticks, and fails at the time of its one operation. */
export function createAlarm(drawTime) {
  const alarm = defineNode('alarm', {
    initial: () => ({ ticks: 0, rangAfter: 0 }),
    operations: (_options, random) => [{ at: drawTime(random) }],
    boot(_state, ctx) {
      ctx.after(ms(10), 'tick')
      for (const { at } of ctx.operations) ctx.after(at, 'ring')
    },
    timeout: {
      tick(state, ctx) {
        state.ticks++
        ctx.after(ms(10), 'tick')
      },
      ring(state) {
        state.rangAfter = state.ticks
      },
    },
  })
  return scenario({
    title: 'An alarm',
    nodes: { alarm: alarm() },
    holds: [
      always('silent', alarm, ([{ rangAfter }]) => rangAfter === 0 || `after ${rangAfter} ticks`),
    ],
    until: seconds(1),
  })
}

export const fixedPlan = {
  seed: '1',
  faults: [],
  conditions: [],
  operations: {},
  network: { latency: ms(1), pins: [] },
}

export const pinLosses = (from, to, ...positions) => ({
  latency: ms(1),
  pins: positions.map((nth) => ({ from, to, nth, arrivals: [] })),
})

/**
 * The node `s` has the given handlers, and the property fails once they set its `error`.
 * @param script What `c` sends to it: the time in ms, and the type of the message.
 */
export function createScripted(script, { initial = {}, ...handlers }, settings = {}) {
  const server = defineNode('server', {
    initial: () => ({ error: '', ...structuredClone(initial) }),
    on: {},
    ...handlers,
  })
  const client = defineNode('client', {
    client: true,
    initial: () => ({}),
    boot(_state, ctx) {
      for (const [index, [time]] of script.entries()) ctx.after(ms(time), 'send', String(index))
    },
    timeout: {
      send: (_state, ctx, key) => ctx.send('s', { type: script[key][1], position: Number(key) }),
    },
    on: {},
  })
  return scenario({
    title: 'A server receives a script',
    nodes: { s: server(), c: client() },
    network: { latency: uniform(ms(1), ms(2)) },
    until: ms(400),
    holds: [always('no error', server, ([{ error }]) => error === '' || error)],
    ...settings,
  })
}

/**
 * A backup takes over when heartbeats stop, and the primary stops them after its fifth write. With a
 * witness, the backup needs a message to take over. `usesConnection` keeps the run from consisting of steps.
 */
export function createFailover(
  { isFixed = false, hasWitness = false, usesConnection = false } = {},
  settings = {},
) {
  const server = defineNode('server', {
    initial: (_options, self) => ({ isPrimary: self === 'a', writes: 0 }),
    boot(_state, ctx) {
      if (ctx.self === 'a') ctx.after(ms(50), 'beat')
      if (ctx.self === 'b') ctx.after(ms(200), 'suspect')
    },
    timeout: {
      beat(_state, ctx) {
        ctx.send('b', { type: 'heartbeat' })
        ctx.after(ms(50), 'beat')
      },
      suspect: (_state, ctx) => ctx.send(hasWitness ? 'witness' : 'b', { type: 'ask' }),
    },
    on: {
      heartbeat: (_state, _message, ctx) => ctx.after(ms(200), 'suspect'),
      ask: (_state, _message, ctx) => ctx.reply({ type: 'takeOver' }),
      takeOver(state) {
        state.isPrimary = true
      },
      write(state, _message, ctx) {
        if (usesConnection) ctx.send(ctx.connect('b'), { type: 'written' })
        if (++state.writes === 5 && !isFixed) ctx.after(ms(400), 'beat')
      },
      written() {},
      disconnected() {},
    },
  })
  const client = defineNode('client', {
    client: true,
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(70), 'next'),
    timeout: {
      next(_state, ctx) {
        ctx.send('a', { type: 'write' })
        ctx.after(ms(70), 'next')
      },
    },
    on: {},
  })
  return scenario({
    title: 'One primary',
    nodes: { a: server(), b: server(), witness: server(), c: client() },
    network: { latency: uniform(ms(1), ms(5)) },
    until: seconds(1),
    holds: [always('one primary', server, (all) => all.filter((s) => s.isPrimary).length < 2)],
    ...settings,
  })
}

/** A client with operations, each of which it retries until the server answers. */
export function createRequests(handlers, { count = 40, ...settings } = {}) {
  const server = defineNode('server', { initial: () => ({ error: '' }), ...handlers })
  const client = defineProgram('client', {
    client: true,
    initial: () => ({}),
    operations: () => Array.from({ length: count }, () => ({ after: ms(5), input: { f: 'get' } })),
    *run(_state, ctx) {
      for (const { after, input } of ctx.operations) {
        yield* ctx.sleep(after)
        const operation = ctx.invoke(input)
        for (let attempt = 1; !(yield* ctx.call('s', { type: 'get', attempt }, ms(5))); attempt++);
        ctx.complete(operation, null)
      }
    },
  })
  return scenario({
    title: 'A server answers requests',
    nodes: { s: server(), c: client() },
    network: { latency: uniform(ms(1), ms(2)) },
    until: ms(400),
    holds: [always('no error', server, ([{ error }]) => error === '' || error)],
    ...settings,
  })
}
