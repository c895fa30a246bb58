import {
  chaos,
  cluster,
  everyOperationReturns,
  type FaultGenerator,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  type NetworkOptions,
  raftProperties,
  scenario,
  seconds,
  sometimes,
  type TimedFault,
  uniform,
} from 'lightcone'
import type { raft as edition } from '../editions/raft.ts'

interface ClusterOptions {
  readonly title: string
  readonly servers?: number
  readonly clients?: number
  readonly network?: NetworkOptions
  readonly faults?: readonly (FaultGenerator | TimedFault<never>)[]
}

/** A short scenario with Figure 2 servers and their clients. The faults default to `chaos()`. */
export function createRaftScenario(
  { raft }: { readonly raft: typeof edition },
  {
    title,
    servers: count = 3,
    clients = 2,
    network = { latency: uniform(ms(1), ms(10)) },
    faults = [chaos()],
  }: ClusterOptions,
) {
  const all = cluster(count, raft())
  const client = logClient({
    servers: Object.keys(all),
    operations: 5,
    thinkTime: [0, ms(50)],
    reads: 'command',
  })
  return scenario({
    title,
    nodes: { ...all, ...cluster(clients, client, 'c') },
    network,
    faults,
    healAt: seconds(2),
    until: seconds(4),
    holds: [...raftProperties(raft), linearizable(keyValueModel()), everyOperationReturns()],
    reaches: [
      sometimes('a leader is elected', raft, (states) =>
        states.some(({ role }) => role === 'leader'),
      ),
    ],
  })
}
