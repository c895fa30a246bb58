import { percent } from '../../src/simulator/kernel/probability.ts'
import { ms, seconds } from '../../src/simulator/kernel/time.ts'
import { TraceHash } from '../../src/simulator/kernel/trace-hash.ts'
import { constant, uniform } from '../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../src/simulator/node/define-node.ts'
import { scenario } from '../../src/simulator/simulation/scenario/define-scenario.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'
import { Simulation, type SimulationOptions } from '../../src/simulator/simulation/simulation.ts'
import { nanosecondsPer } from '../stopwatch.ts'

type Message = { readonly type: 'pass'; readonly number: number }

/** Forwards each message round-robin with a fresh payload, and does nothing else. */
const forwarder = defineNode<{ turn: number }, Message, { messages: number }, 'again'>('passer', {
  initial: () => ({ turn: 0 }),
  boot(_state, ctx) {
    for (let number = 0; number < ctx.options.messages; number++) pass(ctx, number)
    ctx.after(seconds(1), 'again')
  },
  on: {
    pass(state, { number }, ctx) {
      state.turn = number + 1
      const { nodes } = ctx
      ctx.send(nodes[state.turn % nodes.length]!, { type: 'pass', number: state.turn })
    },
  },
  timeout: {
    // A periodic timer that only re-arms itself.
    again(_state, ctx) {
      ctx.after(seconds(1), 'again')
    },
  },
})

function pass(
  ctx: { nodes: readonly string[]; send(to: string, message: Message): void },
  number: number,
): void {
  ctx.send(ctx.nodes[number % ctx.nodes.length]!, { type: 'pass', number })
}

/**
 * Nanoseconds per delivery to a trivial handler, with `inFlight` messages in flight among 10 nodes.
 */
export function deliver(
  inFlight: number,
  options: SimulationOptions = {},
  events = 200_000,
): number {
  const benchScenario = createForwardingScenario(inFlight, events)
  let seed = 0
  return nanosecondsPer(() => simulate(benchScenario, { ...options, seed: seed++ }).events)
}

/**
 * Like `deliver`, but writes the journal and checkpoints during the run, as on the first access to
 * a trace.
 */
export function deliverWithJournal(inFlight: number): number {
  const benchScenario = createForwardingScenario(inFlight, 200_000)
  let seed = 0
  return nanosecondsPer(
    () => new Simulation(benchScenario, { record: true, seed: seed++ }).run().events,
  )
}

function createForwardingScenario(inFlight: number, events: number): Scenario {
  return scenario({
    title: 'Messages are passed on',
    nodes: cluster(10, forwarder({ messages: inFlight / 10 })),
    // Loss and duplication are drawn for every message, but are so rare that the number in flight
    // stays constant.
    network: { latency: uniform(ms(1), ms(10)), loss: 1, duplication: 1 },
    until: seconds(1_000_000),
    events,
  })
}

/** Like `deliver`, but patches out the header hash, which no option can disable. */
export function deliverUnhashed(inFlight: number): number {
  TraceHash.prototype.add = () => {}
  return deliver(inFlight)
}

/**
 * Ping-pong between 50 pairs of nodes with constant latency, for comparison with simpler
 * simulators.
 */
export function pingPong(): number {
  type Ball = { readonly type: 'ball' }
  const player = defineNode<{ hits: number }, Ball>('player', {
    initial: () => ({ hits: 0 }),
    boot(_state, ctx) {
      const number = Number(ctx.self.slice(1))
      if (number % 2 === 1) ctx.send(`n${number + 1}`, { type: 'ball' })
    },
    on: {
      ball(state, _message, ctx) {
        state.hits++
        ctx.reply({ type: 'ball' })
      },
    },
  })
  const benchScenario = scenario({
    title: 'Ping-pong',
    nodes: cluster(100, player()),
    network: { latency: constant(ms(1)), loss: percent(0) },
    until: seconds(1_000_000),
    events: 200_000,
  })
  return nanosecondsPer(() => new Simulation(benchScenario, { seed: 1 }).run().events)
}
