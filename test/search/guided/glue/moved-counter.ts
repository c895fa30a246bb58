import {
  always,
  chaos,
  cluster,
  defineNode,
  defineProgram,
  lateMessages,
  ms,
  type Scenario,
  scenario,
  seconds,
} from 'lightcone'

/** `r1` starts the mover once it has got so many heartbeats. Each crash of `r1` postpones that. */
const startingBeat = 80

/** The replicas exchange heartbeats, and `r1` holds a counter once it has been installed. */
const replica = defineNode('replica', {
  initial: () => ({ boots: 0, beats: 0, counter: null, added: 0 }),
  persistent: ['boots', 'beats', 'counter', 'added'],
  boot(state, ctx) {
    state.boots++
    ctx.after(ms(5), 'beat')
  },
  timeout: {
    beat(_state, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: 'heartbeat' })
      ctx.after(ms(5), 'beat')
    },
  },
  on: {
    heartbeat(state, _message, ctx) {
      if (++state.beats === startingBeat && ctx.self === 'r1') ctx.send('mover', { type: 'start' })
    },
    report() {},
    add(state) {
      if (state.counter === null) return
      state.counter++
      state.added++
    },
    submit(state, { command }, ctx) {
      if (command.type === 'install' && (state.counter === null || ctx.options.installsTwice))
        state.counter = 0
      ctx.reply({ type: 'done' })
    },
  },
})

/** Installs the counter, and then reports to two replicas every 50 ms. */
const mover = defineProgram('mover', {
  initial: () => ({ isStarted: false, isDone: false }),
  persistent: ['isStarted', 'isDone'],
  sizes: { submit: 5_000 },
  *run(state, ctx) {
    if (!state.isStarted) yield* ctx.receive()
    else if (!state.isDone) yield* ctx.sleep(ms(100))
    state.isStarted = true
    if (!state.isDone)
      yield* ctx.call('r1', { type: 'submit', command: { type: 'install' } }, ms(50))
    state.isDone = true
    for (;;) {
      yield* ctx.sleep(ms(50))
      ctx.send('r2', { type: 'submit', command: { type: 'log' } })
      ctx.send('r3', { type: 'report' })
    }
  },
})

const client = defineProgram('client', {
  client: true,
  initial: () => ({}),
  operations: ({ adds }, random) =>
    Array.from({ length: adds }, () => ({ after: random.int(0, ms(600) / adds) })),
  *run(_state, ctx) {
    for (const { after } of ctx.operations) {
      yield* ctx.sleep(after)
      ctx.send('r1', { type: 'add' })
    }
  },
})

export const property = 'the counter keeps its additions'

/** A group of three and one mover. A second `install` resets the counter, if `installsTwice`. */
export function createMovedCounter({
  installsTwice = true,
  adds = 12,
  network = {},
  faults = [chaos(), lateMessages()] as Scenario['faults'],
  describeLoss = (_state: { boots: number }) => 'additions were lost',
} = {}): Scenario {
  return scenario({
    title: 'A counter moves to a group',
    nodes: { ...cluster(3, replica({ installsTwice }), 'r'), mover: mover(), u: client({ adds }) },
    network,
    faults,
    until: seconds(1),
    holds: [
      always(
        property,
        replica,
        ([first]) => (first.counter ?? 0) === first.added || describeLoss(first),
      ),
    ],
  })
}
