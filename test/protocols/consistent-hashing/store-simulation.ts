import {
  type Fault,
  type FaultGenerator,
  keyValueClient,
  membershipService,
  type NodeId,
  type NodeSpec,
  type Property,
  Simulation,
  type StoreNode,
  type StoreOptions,
  scenario,
  seconds,
  storeAdministrator,
  storeNode,
  type TimedMembershipChange,
  type View,
} from '../../../src/lightcone.ts'
import type { MembershipService } from '../../../src/protocols/consistent-hashing/membership-service.ts'
import type { StoreMessage } from '../../../src/protocols/consistent-hashing/store-messages.ts'
import type { Cell } from '../../../src/protocols/problems/key-value.ts'
import { wipe } from '../../../src/simulator/faults/fault.ts'
import type { Micros } from '../../../src/simulator/kernel/time.ts'
import { defineProgram } from '../../../src/simulator/node/define-node.ts'

/** A scripted request, sent `after` µs after the previous one finished. */
export interface Probe {
  readonly after?: Micros
  readonly to: NodeId
  readonly message: StoreMessage
}

export interface ProbeState {
  /** The responses in request order; `null` if none arrived within 100 ms. */
  answers: (StoreMessage | null)[]
}

/** A client that sends scripted requests to the store and records the responses. */
export const probe = defineProgram<ProbeState, StoreMessage, { readonly script: readonly Probe[] }>(
  'probe',
  {
    client: true,
    initial: () => ({ answers: [] }),
    *run(state, ctx) {
      for (const { after = 0, to, message } of ctx.options.script) {
        yield* ctx.sleep(after)
        state.answers.push(yield* ctx.call(to, message, 100_000))
      }
    },
  },
)

export interface StoreSimulationOptions {
  readonly members: readonly NodeId[]
  /** Store nodes that are not members from the start. */
  readonly others?: readonly NodeId[]
  readonly store?: Partial<StoreOptions>
  readonly changes?: readonly TimedMembershipChange[]
  readonly script?: readonly Probe[]
  readonly clients?: number
  readonly faults?: readonly ({ readonly at: Micros; readonly fault: Fault } | FaultGenerator)[]
  readonly holds?: readonly Property[]
  readonly seed?: number
}

/** Creates a simulation of a store and a probe, optionally with an administrator and clients. */
export function createStoreSimulation(options: StoreSimulationOptions): Simulation {
  const { members, others = [], store = {}, changes, script = [], clients = 0, seed = 1 } = options
  const servers = [...members, ...others]
  const nodes: Record<string, NodeSpec> = {
    membership: membershipService({ members, replicas: store.replicas ?? 3 }),
    probe: probe({ script }),
  }
  for (const id of servers) nodes[id] = storeNode({ membership: 'membership', ...store })
  if (changes) nodes.administrator = storeAdministrator({ membership: 'membership', changes })
  for (let i = 1; i <= clients; i++) nodes[`c${i}`] = keyValueClient({ servers, operations: 15 })
  return new Simulation(
    scenario({
      title: 'a store',
      nodes,
      faults: options.faults ?? [],
      holds: options.holds ?? [],
      until: seconds(20),
    }),
    { seed },
  )
}

export function getStore(simulation: Simulation, id: NodeId): StoreNode {
  return simulation.states[id] as StoreNode
}

export function getService(simulation: Simulation): MembershipService {
  return simulation.states.membership as MembershipService
}

export function getView(simulation: Simulation): View {
  return getService(simulation).view
}

export function getResponses(simulation: Simulation): readonly (StoreMessage | null)[] {
  return (simulation.states.probe as ProbeState).answers
}

/** Returns the ids of the nodes that have a cell for `key`. */
export function findHolders(simulation: Simulation, ids: readonly NodeId[], key: string): string[] {
  return ids.filter((id) => getStore(simulation, id).cells[key] !== undefined)
}

export function cell(counter: number, value: unknown = `v${counter}`): Cell {
  return { counter, writer: 'probe', value }
}

/** Wipes one disk at a time, at least a second apart, which is usually enough for a rebuild. */
export function disksLostOneByOne(
  nodes: readonly NodeId[],
  every: readonly [Micros, Micros] = [seconds(1), seconds(2)],
): FaultGenerator {
  return {
    name: 'disks lost one by one',
    kinds: ['wipe'],
    generate(random, { until }) {
      const faults = []
      let at = random.int(0, seconds(1))
      while (at < until - seconds(1)) {
        faults.push({ at, fault: wipe(random.pick(nodes), { lasts: random.int(1, 300_000) }) })
        at += random.int(...every)
      }
      return faults
    },
  }
}
