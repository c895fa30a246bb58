/**
 * Returns a correct scenario with one change, which `name` selects. It is also written to a file,
 * so it uses only its arguments.
 */
export function createCase(library, name, diagnostics?) {
  const { always, alwaysStep, crash, defineNode, eventually, ms, scenario, sometimes } = library
  const counter = defineNode('counter', {
    initial: () => ({ total: 0, pongs: 0 }),
    persistent: ['total'],
    boot(_state, ctx) {
      ctx.measure('boots', 1)
      ctx.after([ms(1), ms(5)], 'add')
    },
    on: {
      [name === 'a misspelt handler' ? 'pongs' : 'pong'](state) {
        state.pongs++
      },
    },
    timeout: {
      add(state, ctx) {
        if (state.total === 2) return
        if (name === 'a handler that throws') throw new Error('planted')
        state.total++
        ctx.measure('total', state.total)
        if (name === 'a primitive memory') ctx.output({ type: 'added' })
        ctx.send('echo', { type: 'ping' })
        if (name === 'an ignored broadcast') ctx.send('echo', { type: 'pong' })
        const operation = ctx.invoke({ f: 'read' })
        if (name !== 'no completed operation') ctx.complete(operation, null)
        ctx.after([ms(1), ms(5)], 'add')
      },
    },
  })
  const echo = defineNode('echo', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.measure('boots', 1),
    on: { ping: (_state, _message, ctx) => ctx.reply({ type: 'pong' }) },
  })
  const member = defineNode('member', {
    initial: () => ({ peers: 0, leads: false }),
    boot(_state, ctx) {
      ctx.measure('boots', 1)
      ctx.broadcast({ type: 'hello' })
      ctx.after(ms(150), 'elect')
    },
    on: { hello: (state) => state.peers++ },
    timeout: {
      elect(state) {
        state.leads = true
      },
    },
  })
  const flickering = defineNode('flickering', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(1), 'set'),
    timeout: {
      set(state, ctx) {
        ctx.measure('sets', 1)
        if (ctx.random.chance(1, 4)) state.rare = 1
        ctx.after(ms(1), 'clear')
      },
      clear: (state) => delete state.rare,
    },
  })
  const atMost = (limit) => always(`at most ${limit}`, counter, ([{ total }]) => total <= limit)
  const idle = library.alwaysWithMemory(
    'idle',
    counter,
    () => ({}),
    () => null,
  )
  const never = { when: () => false, fault: crash('counter', { lasts: ms(1) }) }
  const createClient = (operations) =>
    defineNode('client', { initial: () => ({}), operations: () => operations })
  const changes = {
    'no property': { holds: [] },
    'a violation': { holds: [atMost(1)] },
    'an expected violation': { violates: [atMost(1)] },
    'an expected violation that never occurs': { violates: [atMost(5)] },
    'a goal that is never reached': { reaches: [sometimes('overflow')] },
    'a statistic outside its bound': { holds: [library.mean('small', 'total', { below: 1 })] },
    'runs that reach the event limit': { events: 2 },
    'an idle property': { holds: [atMost(2), idle] },
    'only an idle property': { holds: [idle] },
    'no completed operation': { holds: [atMost(2), library.linearizable(library.registerModel())] },
    'a goal that holds only at first': {
      holds: [
        atMost(2),
        eventually('balanced', counter, ([{ total, pongs }]) => (total + pongs) % 3 === 0),
      ],
    },
    'an empty view': {
      holds: [
        atMost(2),
        alwaysStep(
          'rises',
          counter,
          ({ typo }) => typo,
          (a, b) => !(b < a),
        ),
      ],
    },
    'a primitive memory': {
      holds: [
        atMost(2),
        library.traceProperty('counts', { memory: () => 0, onOutput: () => true }),
      ],
    },
    'nodes without work': { nodes: { echo: echo() }, holds: [always('any', echo, () => true)] },
    'an end before the first timer': {
      nodes: { a: member(), b: member() },
      holds: [always('one leader', member, (all) => !all.every(({ leads }) => leads))],
    },
    'a renamed field': {
      holds: [always('small', counter, ([{ total, sum }]) => total <= 2 && !(sum > 2))],
    },
    'a field that is rare and brief': {
      nodes: { a: flickering() },
      holds: [always('small', flickering, ([{ rare }]) => !(rare > 1))],
    },
    'a predicate that probes for fields': {
      holds: [always('short', counter, (all) => JSON.stringify(all).length < 99)],
    },
    'clients without operations': {
      nodes: { counter: counter(), echo: echo(), client: createClient([])() },
    },
    'one client without operations': {
      nodes: { counter: counter(), echo: echo(), a: createClient([])(), b: createClient([1])() },
    },
    'no injected fault': { faults: [never] },
    'an idle fault beside another': {
      faults: [never, library.at(ms(20), crash('echo', { lasts: ms(1) }))],
    },
  }
  return scenario({ size: 1 }, () => ({
    title: 'Counter',
    nodes: { counter: counter(), echo: echo() },
    until: ms(100),
    holds: [atMost(2)],
    verify: {},
    diagnostics,
    ...changes[name],
  }))
}
