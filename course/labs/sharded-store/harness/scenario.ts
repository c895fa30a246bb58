// Builds the scenario of a test: the student's servers, the directory, clients and the tester.

import {
  constant,
  defineProgram,
  type Fault,
  linearizable,
  type Micros,
  minutes,
  ms,
  type NetworkOptions,
  type NodeFactory,
  type NodeSpec,
  type Property,
  registerModel,
  type Scenario,
  type ScenarioParts,
  type ScriptContext,
  type ScriptWait,
  scenario,
  traceProperty,
  uniform,
  type Wait,
} from 'lightcone'
import type { PlacementFunction } from 'lightcone/conformance'
import type { Test } from 'lightcone/course'
import type { ServerOptions } from '../starter/messages.ts'
import { loadClient, loadClientNames } from './client.ts'
import { Cluster, TestFailure } from './cluster.ts'
import { directory } from './directory.ts'

/** The exports of a student's index.ts. */
export interface Answer {
  readonly place: PlacementFunction
  readonly server: NodeFactory<unknown, ServerOptions>
}

export interface ClusterTest {
  readonly name: string
  readonly seeds: number
  /** The sizes of view 0, of which each seed draws one. */
  readonly sizes: readonly number[]
  /** How many more servers wait to join. @defaultValue 0 */
  readonly spares?: number
  /** Whether messages take exactly `serverLatency`, or `clientLatency` to and from a client. */
  readonly hasExactLatency?: boolean
  readonly faults?: (servers: readonly string[]) => Scenario['faults']
  readonly healAt?: Micros
  readonly holds?: (answer: Answer, servers: readonly string[]) => readonly Property[]
  readonly run: (cluster: Cluster) => Wait<void>
}

type Parts = ScenarioParts<Record<string, NodeSpec>>

export const serverLatency = ms(10)
export const clientLatency = ms(1)
const namePrefixes = ['n', 's', 'db', 'kv', 'node', 'host', 'store', 'shard']
const graderNodes = ['tester', 'directory', ...loadClientNames]
/** Later than any test ends. The tester removes the servers, so the idle time costs nothing. */
const until = minutes(30)

export function clusterTest(test: ClusterTest): Test<Answer> {
  const { name, seeds, sizes, spares = 0, healAt } = test
  const build = (answer: Answer, size: number, prefix: string): Parts => {
    const servers = Array.from({ length: size + spares }, (_, index) => `${prefix}${index + 1}`)
    const members = servers.slice(0, size)
    return {
      title: name,
      swarm: { size: sizes, prefix: namePrefixes },
      nodes: {
        ...Object.fromEntries(servers.map((id) => [id, answer.server({ members: [...members] })])),
        ...Object.fromEntries(loadClientNames.map((id) => [id, loadClient()])),
        directory: directory(),
        tester: createTester(test, answer, members, servers),
      },
      // On one machine, the grader's nodes reach each other despite network faults.
      machines: { grader: { nodes: graderNodes } },
      network: createNetwork(test, servers),
      // No fsync completes, so only `persistent` fields are durable, and part D can measure them.
      storage: { fsync: 2 * until },
      faults: [{ script: injectFaults, subject: 'tester' }, ...(test.faults?.(servers) ?? [])],
      ...(healAt !== undefined && { healAt }),
      until,
      holds: [
        linearizable(registerModel()),
        createProgressProperty(),
        ...(test.holds?.(answer, servers) ?? []),
      ],
    }
  }
  return {
    name,
    seeds,
    scenario: (answer) =>
      scenario({ size: sizes[0]!, prefix: 'n' }, ({ size, prefix }) => build(answer, size, prefix)),
  }
}

function createNetwork(test: ClusterTest, servers: readonly string[]): NetworkOptions {
  if (!test.hasExactLatency) return { latency: uniform(clientLatency, serverLatency) }
  const links = ['tester', ...loadClientNames].flatMap((client) =>
    servers.flatMap((server) => [`${client}>${server}`, `${server}>${client}`]),
  )
  return {
    latency: constant(serverLatency),
    links: Object.fromEntries(links.map((link) => [link, { latency: constant(clientLatency) }])),
  }
}

function createTester(
  { run }: ClusterTest,
  { place }: Answer,
  members: readonly string[],
  servers: readonly string[],
) {
  return defineProgram<object, { type: string }>('lab-tester', {
    client: true,
    initial: () => ({}),
    *run(_state, ctx) {
      const cluster = new Cluster(ctx, place, members, servers)
      try {
        yield* run(cluster)
        ctx.output({ type: 'finished' })
      } catch (error) {
        if (!(error instanceof TestFailure)) throw error
        ctx.output({ type: 'failed', reason: error.message })
      }
      for (const node of [...cluster.servers, ...loadClientNames]) ctx.removeNode(node)
    },
  })()
}

/**
 * Injects the faults that the tester outputs. It is a script instead of a fault trigger, because
 * shrinking may drop a trigger's faults, and without a `heal` even a correct store times out.
 */
function* injectFaults(ctx: ScriptContext): ScriptWait<void> {
  for (let next = 0; ;) {
    for (; next < ctx.outputs.length; next++) {
      const { value } = ctx.outputs[next]!
      if (value.type !== 'inject') continue
      if (value.delay !== undefined) yield* ctx.sleep(value.delay as Micros)
      ctx.inject(value.fault as Fault)
    }
    // Resumes at the tester's next output or message.
    yield 2 * until
  }
}

function createProgressProperty(): Property {
  return traceProperty('requests and handoffs complete', {
    memory: () => ({ hasFinished: false }),
    liveness: true,
    onOutput(memory, { node, value }) {
      if (!graderNodes.includes(node)) return null
      if (value.type === 'failed') return String(value.reason)
      if (value.type === 'finished') memory.hasFinished = true
      return null
    },
    atEnd: ({ hasFinished }) => hasFinished || 'the test did not finish',
  })
}
