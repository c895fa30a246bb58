// Workers and replicas, each with a generator of their own. The property states the budget of the
// replicas' generator, so correct code fails in any run that exceeds it.

import {
  always,
  at,
  chaos,
  crash,
  crashes,
  defineNode,
  type FaultGenerator,
  ms,
  type Scenario,
  scenario,
  seconds,
  together,
} from 'lightcone'
import { replacePowerLoss } from '../../../../src/protocols/conformance/fault-sources.ts'

const replicas = ['r1', 'r2', 'r3']
const workers = ['w1', 'w2', 'w3']
const every = ms(500)
const downFor = [ms(50), ms(400)] as const
const ofReplicas = crashes({ every, downFor, nodes: replicas })
const ofWorkers = crashes({ every, downFor, nodes: workers })
const withoutCanDraw = ({ canDraw: _, ...rest }: FaultGenerator) => rest

/** Each has a generator for the workers, and one for the replicas. */
export const generatorPairs = {
  crashes: [ofWorkers, ofReplicas],
  longerCrashes: [
    crashes({ every, downFor: [ms(1), seconds(2)], nodes: workers, atMost: 3 }),
    ofReplicas,
  ],
  chaos: [chaos({ nodes: workers }), chaos({ nodes: replicas, every, lastFor: downFor })],
  // Only the replicas' generator stops r1 and r2.
  overlapping: [crashes({ every, downFor, nodes: [...workers, 'r3'] }), ofReplicas],
  machines: [workers, replicas].map((nodes) => crashes({ every, downFor, nodes, by: 'machine' })),
  kills: [ofWorkers, ofReplicas].map(replacePowerLoss),
  sampled: [ofWorkers, ofReplicas].map(withoutCanDraw),
  withoutBudget: [ofWorkers, { ...ofReplicas, within: undefined }],
}

const combine = (generators: FaultGenerator[]) => together(generators, { atMost: 4 })

export const arrangements = {
  separate: (pair) => pair,
  together: (pair) => [combine(pair)],
  nested: (pair) => [combine(pair.map((each) => combine([each])))],
  besideListedCrash: (pair) => [at(0, crash('w1')), ...pair],
}

export interface GroupsCase {
  readonly generators: keyof typeof generatorPairs
  readonly arrangement: keyof typeof arrangements
  readonly isReversed: boolean
}

const worker = defineNode('worker', {
  initial: () => ({ done: 0 }),
  boot: (_state, ctx) => ctx.after(ms(100), 'work'),
  on: {
    done(state) {
      state.done++
    },
  },
  timeout: {
    work(_state, ctx) {
      for (const id of replicas) ctx.send(id, { type: 'write' })
      ctx.after(ms(100), 'work')
    },
  },
})

/** With the bug, a restarted replica stays idle. */
export function buildGroups(
  { generators, arrangement, isReversed }: GroupsCase,
  hasBug: boolean,
): Scenario {
  const replica = defineNode('replica', {
    initial: () => ({ isServing: true, writes: 0 }),
    boot(state, ctx) {
      if (hasBug && ctx.now > 0) state.isServing = false
    },
    on: {
      write(state, _message, ctx) {
        state.writes++
        ctx.reply({ type: 'done' })
      },
    },
  })
  const pair = generatorPairs[generators]
  const counted = generators === 'overlapping' ? 2 : 3
  const isOut = ({ up, now, state }) => now > 0 && !(up && state.isServing)
  return scenario({
    title: 'Workers and replicas',
    nodes: Object.fromEntries([
      ...replicas.map((id) => [id, replica()]),
      ...workers.map((id) => [id, worker()]),
    ]),
    faults: arrangements[arrangement](isReversed ? pair.toReversed() : pair),
    until: seconds(3),
    holds: [
      always(
        'at most one replica is out of service',
        replica,
        (_states, nodes) => nodes.slice(0, counted).filter(isOut).length <= 1,
      ),
    ],
  })
}
