// Options of a scenario, further nodes, and faults that do the protocols no harm.

import {
  addNode,
  alterMessage,
  at,
  clockDrift,
  clockJump,
  constant,
  crash,
  diskFault,
  type Fault,
  faultTrigger,
  forgeMessage,
  heal,
  later,
  ms,
  type NetworkOptions,
  removeNode,
  type States,
  seconds,
  uniform,
  upgrade,
  us,
  wipe,
  writeBack,
} from 'lightcone'
import type { Draft, Feature, ScenarioOptions } from './draft.ts'
import { createRole } from './role.ts'

const briefly = { lasts: ms(5) }
const bytesPerSecond = 200_000

const withOptions = (options: Partial<ScenarioOptions>): Feature => ({
  apply: (draft) => draft.options.push(() => options),
})

const withCost = (options: Partial<ScenarioOptions>): Feature => ({
  ...withOptions(options),
  changesRuns: true,
  isUnverifiable: true,
})

const withNetwork = (options: NetworkOptions): Feature => ({
  changesRuns: true,
  apply(draft) {
    draft.network = { ...draft.network, ...options }
  },
})

const withParameters = (options: Partial<ScenarioOptions>): Feature => ({
  apply(draft) {
    draft.hasParameters = true
    draft.options.push(() => options)
  },
})

/** Adds two nodes that take no part in the protocol. `b1` sends `pings` messages to `b2`. */
function addBystanders({ roles }: Draft, pings: number): void {
  roles.bystander = createRole({
    ids: ['b1', 'b2'],
    state: { sent: 0 },
    options: { wiped() {} },
    boot(_state, ctx) {
      if (ctx.self === 'b1' && pings > 0) ctx.after(us(200), 'ping')
    },
    on: { ping() {} },
    timeout: {
      ping(state, ctx) {
        ctx.send('b2', { type: 'ping', id: 0 })
        if (++state.sent < pings) ctx.after(us(200), 'ping')
      },
    },
  })
}

const withBystanderFault = (fault: Fault, prepare?: (draft: Draft) => void): Feature => ({
  group: 'bystanders',
  changesRuns: true,
  apply(draft) {
    addBystanders(draft, 0)
    draft.faults.push(at(ms(8), fault))
    prepare?.(draft)
  },
})

/** Reads the nodes by name, and so throws if shrinking has removed one. */
const countFields = ({ server, c1 }: States) =>
  Object.keys(server!).length + Object.keys(c1!).length

export const scenarioFeatures = {
  slowDisk: withCost({ storage: { persist: ms(1), write: us(100), fsync: ms(1) } }),
  handling: withCost({ handling: us(100) }),
  networkCard: withCost({ hardware: { card: bytesPerSecond } }),
  clockOffset: withCost({ clocks: { server: { offset: ms(500) } } }),
  gauges: withOptions({ measures: { every: ms(100) } }),
  eventLimit: withOptions({ events: 1_000_000 }),
  seedCount: withOptions({ seeds: 90 }),
  diagnosticLevels: withOptions({ diagnostics: { 'never-ran': 'off' } }),
  abstraction: withOptions({ abstract: (states) => String(countFields(states)) }),
  parameters: withParameters({}),
  swarm: { ...withParameters({ swarm: { latencyMax: [3, 4, 5] } }), changesRuns: true },
  guidedSwarm: withParameters({ guidedSwarm: { latencyMax: [3, 5] } }),
  fifoLinks: withNetwork({ order: 'fifo' }),
  linkLatency: withNetwork({ links: { 'c1>server': { latency: uniform(ms(2), ms(3)) } } }),
  constantLatency: withNetwork({ latency: constant(ms(2)) }),
  bandwidth: withNetwork({ bandwidth: bytesPerSecond }),
  withoutHealAt: {
    changesRuns: true,
    apply({ requirement, faults, network, options }) {
      const hasEndlessFaults =
        network.loss || network.corruption || !faults.every((source) => 'at' in source)
      if (requirement.type !== 'goal' || !hasEndlessFaults)
        options.push(() => ({ healAt: undefined }))
    },
  },
  idleCondition: {
    apply: ({ faults }) =>
      faults.push({ when: (states) => countFields(states) < 0, fault: heal() }),
  },
  idleTrigger: {
    apply: ({ faults }) =>
      faults.push(
        faultTrigger('never', {
          every: ms(50),
          onTimer: ({ states }) => countFields(states) < 0 && heal(),
        }),
      ),
  },
  clockDrift: {
    changesRuns: true,
    apply: ({ faults }) => faults.push(at(ms(2), clockDrift('c1', 10_000))),
  },
  idleNodes: { group: 'bystanders', changesRuns: true, apply: (draft) => addBystanders(draft, 0) },
  busyNodes: {
    group: 'bystanders',
    changesRuns: true,
    apply: (draft) => addBystanders(draft, 130),
  },
  addedNode: {
    ...withBystanderFault(addNode('b1'), ({ createNode }) => {
      createNode.bystander = (kind) => later(kind())
    }),
    isUnverifiable: true,
  },
  removedNode: withBystanderFault(removeNode('b1')),
  wipedNode: withBystanderFault(wipe('b1', briefly)),
  upgradedNode: withBystanderFault(upgrade('b1', 'next'), ({ options }) =>
    options.push(({ bystander }) => ({ versions: { next: bystander!() } })),
  ),
  rackOutage: withBystanderFault(crash({ rack: 'r1' }, briefly), ({ options }) =>
    options.push(() => ({ machines: { m1: { nodes: ['b1'], rack: 'r1' } } })),
  ),
  clockJump: withBystanderFault(clockJump('b1', seconds(1))),
  diskFault: withBystanderFault(diskFault('b1', 'fsync-fails', briefly)),
  writeBack: withBystanderFault(writeBack('b1', 'log')),
  forgedMessage: withBystanderFault(forgeMessage({ type: 'ping' }, { from: 'b1', to: 'b2' })),
  alteredMessage: {
    changesRuns: true,
    apply: ({ faults }) => faults.push(at(ms(2), alterMessage({ unread: true }, { from: 'c1' }))),
  },
} satisfies Record<string, Feature>
