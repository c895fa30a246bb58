import {
  at,
  constant,
  crash,
  keyValueWorkload,
  logClient,
  ms,
  type Scenario,
  Simulation,
  seconds,
  simulate,
  withParameters,
} from 'lightcone'
import oneCopy from '../../scenarios/replicas/one-copy-by-any-protocol.ts'

/** What a protocol costs among five servers. */
export interface Costs {
  readonly write: readonly [messages: number, delays: number]
  readonly read: readonly [messages: number, delays: number]
  readonly writeOutage: number
  readonly readOutage: number
}

type Kind = 'write' | 'read'

/** In a chain, clients read from the tail. */
const firstServer = (protocol: string, kind: Kind) =>
  protocol === 'chain-replication' && kind === 'read' ? 'n5' : 'n1'

/** One client that only writes or only reads, with a message latency of 1 ms. */
function createScenario(protocol: string, kind: Kind, operations: number): Scenario {
  const base = keyValueWorkload()
  const workload: typeof base = {
    ...base,
    next: (_random, client, number) =>
      kind === 'read'
        ? { f: 'read', key: 'k1' }
        : { f: 'write', key: 'k1', value: [`${client}.${number}`] },
  }
  const first = firstServer(protocol, kind)
  const servers = [first, ...['n1', 'n2', 'n3', 'n4', 'n5'].filter((id) => id !== first)]
  const variant = withParameters(oneCopy, { protocol })
  const { c1: _c1, c2: _c2, c3: _c3, ...nodes } = variant.nodes
  const pause = ms(10)
  const client = logClient({
    servers,
    operations,
    workload,
    thinkTime: [pause, pause],
    timeout: ms(50),
  })
  return {
    ...variant,
    nodes: { ...nodes, client },
    network: { ...variant.network, latency: constant(ms(1)), loss: 0, duplication: 0 },
    faults: [],
    healAt: null,
    until: seconds(4),
    holds: [],
  }
}

function countMessages({
  messages,
}: {
  readonly messages: Readonly<Record<string, { readonly sent: number }>>
}) {
  return Object.values(messages).reduce((sum, { sent }) => sum + sent, 0)
}

/** The messages per operation, and the message delays until its response. */
export function measureOperationCost(
  protocol: string,
  kind: Kind,
): readonly [messages: number, delays: number] {
  // Subtracting two runs cancels out background traffic and the cost of finding the leader.
  const few = simulate(createScenario(protocol, kind, 50), { seed: 1 })
  const many = simulate(createScenario(protocol, kind, 150), { seed: 1 })
  const last = many.history.at(-1)!
  return [
    Math.round((countMessages(many.stats) - countMessages(few.stats)) / 100),
    Math.round((last.returnedAt! - last.invokedAt!) / ms(1)),
  ]
}

/** The mean time in ms without responses after the server that the client uses has crashed. */
export function measureOutage(protocol: string, kind: Kind, seeds = 10): number {
  let sum = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const base = createScenario(protocol, kind, 400)
    const probe = new Simulation(base, { seed })
    probe.runUntil(seconds(2) - 1)
    const { favourite } = probe.states.client as { favourite: string }
    const { history } = simulate({ ...base, faults: [at(seconds(2), crash(favourite))] }, { seed })
    const returns = history.flatMap(({ returnedAt = 0 }) =>
      returnedAt > seconds(1) ? [returnedAt] : [],
    )
    sum += Math.max(...returns.slice(1).map((time, index) => time - returns[index]!))
  }
  return Math.round(sum / seeds / ms(1))
}

/** Measures all costs for one value of the scenario's `protocol` parameter. */
export function measureCosts(protocol: string): Costs {
  return {
    write: measureOperationCost(protocol, 'write'),
    read: measureOperationCost(protocol, 'read'),
    writeOutage: measureOutage(protocol, 'write'),
    readOutage: measureOutage(protocol, 'read'),
  }
}
