import { ms, seconds } from '../../src/simulator/kernel/time.ts'
import { uniform } from '../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../src/simulator/node/define-node.ts'
import { scenario } from '../../src/simulator/simulation/scenario/define-scenario.ts'
import { Simulation } from '../../src/simulator/simulation/simulation.ts'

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

function usedBytes(): number {
  // Collect twice, because the first pass can expose more garbage.
  globalThis.gc!()
  globalThis.gc!()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

/**
 * Bytes per queued event. 130,000 events nearly fill the queue's arrays, which grow by doubling.
 */
export function bytesPerQueuedEvent(): number {
  const count = 130_000
  new Simulation(createScenario(100, 1_000), { seed: 1 }).run()
  const simulation = new Simulation(createScenario(count / 2, 10), { seed: 1 })
  const before = usedBytes()
  simulation.step()
  simulation.step()
  const after = usedBytes()
  simulation.finish()
  return (after - before) / count
}

/**
 * Bytes per journal entry, excluding payloads: the memory that recording adds to a run of 2²⁰
 * events.
 */
export function bytesPerRecordedEvent(): number {
  const events = 1_048_576
  const measureBytes = (record: boolean) => {
    const simulation = new Simulation(createScenario(50, events), { seed: 1, record })
    const before = usedBytes()
    const { trace } = simulation.run()
    return (usedBytes() - before) / (trace?.events.length ?? events)
  }
  measureBytes(true)
  return measureBytes(true) - measureBytes(false)
}

/** Peak resident memory in bytes after running `events` events. */
export function peakMemory(events: number): number {
  new Simulation(createScenario(50, events), { seed: 1 }).run()
  return process.resourceUsage().maxRSS * 1_024
}
