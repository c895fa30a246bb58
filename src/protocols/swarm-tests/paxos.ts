import { chaos } from '../../simulator/faults/generators/chaos.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { permanentFaults } from '../../simulator/faults/generators/permanent-faults.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import { ms, seconds } from '../../simulator/kernel/time.ts'
import { uniform } from '../../simulator/network/latency.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { eventually } from '../../simulator/properties/eventually.ts'
import { sometimes } from '../../simulator/properties/sometimes.ts'
import { defineRoughScenario } from '../../simulator/simulation/scenario/define-scenario.ts'
import { createLocalCluster } from '../../simulator/simulation/scenario/local-options.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type PaxosNode, paxos } from '../paxos/paxos.ts'
import { everyPaxosNodeDecides, paxosValidity } from '../paxos/properties.ts'
import { paxosInvariants } from '../paxos/proposal-properties.ts'
import { flexible } from '../problems/quorums/quorums.ts'
import { createRoughFaults } from '../problems/rough-faults.ts'
import { selectVariants } from './select-variants.ts'

const values = ['apples', 'pears', 'plums']

const defaults = {
  /** A planted bug, to measure how soon it is found. */
  bug: '',
  size: 3,
  proposers: 3,
  /** How much smaller than a majority a phase 2 quorum is. */
  phase2Discount: 0,
  backOffMs: 50,
  diskMs: 0,
  lossPercent: 0,
  /** Some faults stay for ever, and the healthy majority must decide. */
  liveness: false,
}

const roughSettings: RoughSettings = {
  swarm: { size: [3, 3, 4, 5], proposers: [2, 5] },
  local: { backOffMs: [5, 50] },
  countNodes: ({ size }) => Number(size),
  faultParameters: ['lossPercent', 'liveness'],
}

const latency = uniform(ms(1), ms(20))

/**
 * The swarm test of single-decree Paxos.
 * Each seed draws the options, the cluster size and the faults, and checks safety and liveness.
 * @param variants a result of `defineVariant`, to run in place of `paxos`
 * @throws UsageError for a variant of another kind of node.
 */
export function paxosSwarmTest(...variants: NodeKind<PaxosNode>[]): Scenario {
  const [createNode] = selectVariants('paxosSwarmTest()', [paxos], variants)
  const everyRunningNodeDecides = eventually(
    'every running node decides',
    paxos,
    (_states, nodes) => nodes.every(({ up, state }) => !up || state.decided !== null),
  )
  return defineRoughScenario(defaults, roughSettings, (parameters) => {
    const { bug, size, proposers, phase2Discount, diskMs, lossPercent, rough } = parameters
    const liveness = parameters.liveness && !rough
    const servers = Array.from({ length: size }, (_, index) => `n${index + 1}`)
    const phase2 = Math.max(1, Math.floor(size / 2) + 1 - phase2Discount)
    const quorums = flexible({ servers, phase1: size - phase2 + 1, phase2 })
    const nodes = createLocalCluster(size, parameters, ({ backOffMs }) =>
      createNode({
        ...(bug !== '' && { bug }),
        ...(phase2Discount > 0 && { quorums }),
        proposers: servers.slice(0, proposers),
        values,
        backOff: [ms(backOffMs), ms(backOffMs + 200)],
      }),
    )
    // As many nodes may die as leave a proposer and a phase 1 quorum.
    const spares = Math.min(proposers - 1, phase2 - 1, size - phase2)
    return {
      title:
        'Single-decree Paxos is correct for random options and sizes, under chaos and late messages',
      unboundedOutages: true,
      swarm: {
        size: [1, 2, 3, 3, 4, 5],
        proposers: [1, 2, 5],
        phase2Discount: [0, 0, 1],
        backOffMs: [5, 50],
        diskMs: [0, 2],
        lossPercent: [0, 10],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes,
      network: {
        latency,
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        chaos({
          atMost: size,
          every: ms(100),
          lastFor: [ms(5), ms(300)],
          include: ['clockJump', 'clockDrift'],
        }),
        lateMessages({ every: ms(50), by: [ms(10), ms(500)] }),
        ...(liveness ? [permanentFaults({ kinds: ['crash', 'clockJump'], atMost: spares })] : []),
        ...(rough ? createRoughFaults({ timeout: ms(200), latency }) : []),
      ],
      healAt: seconds(1),
      until: seconds(60),
      holds: [
        ...paxosInvariants(phase2Discount > 0 ? quorums : size),
        paxosValidity(values),
        everyPaxosNodeDecides(),
        everyRunningNodeDecides,
      ],
      reaches: [sometimes('a proposer tries a higher ballot')],
    }
  })
}
