import { cluster, defineNode, ms, Simulation, scenario, seconds, uniform } from 'lightcone'

type Message = { readonly type: 'pass' }

/** One shared payload, so that messages allocate none. */
const payload: Message = { type: 'pass' }

function createScenario(messages: number, events: number) {
  const echoNode = defineNode<Record<string, never>, Message>('passer', {
    initial: () => ({}),
    boot(_state, ctx) {
      for (let i = 0; i < messages; i++) ctx.send(ctx.peers[0]!, payload)
    },
    on: { pass: (_state, message, ctx) => ctx.reply(message) },
  })
  return scenario({
    title: 'The same message again and again',
    nodes: cluster(2, echoNode()),
    network: { latency: uniform(ms(1), ms(10)) },
    until: seconds(1_000_000),
    events,
  })
}

/** Peak resident memory in bytes after running `events` events. */
export function peakMemory(events: number): number {
  new Simulation(createScenario(50, events), { seed: 1 }).run()
  return process.resourceUsage().maxRSS * 1_024
}
