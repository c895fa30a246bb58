// Runs each incremental property on nodes that change long collections at random, and now and then
// wrongly. The results must be those of the same run without change tracking.

import { describe, expect, it } from 'vitest'
import { updatePropagation } from '../../../../src/catalogue/protocols/chain-replication/properties.ts'
import {
  acceptedOnce,
  cluster,
  crashes,
  defineNode,
  ms,
  mutualExclusionAtStore,
  onlySentIsAccepted,
  type Property,
  Simulation,
  scenario,
} from '../../../../src/engine.ts'
import { noReadQuorumIsStale } from '../../../../src/protocols/consistent-hashing/quorum-properties.ts'
import { resolveStoreOptions } from '../../../../src/protocols/consistent-hashing/settings.ts'
import { storesGoForwards } from '../../../../src/protocols/consistent-hashing/store-monotonicity.ts'
import { sameLogSameState } from '../../../../src/protocols/problems/replicated-log.ts'
import {
  onlyFailedSitesAreExcluded,
  threePhaseCommitProperties,
} from '../../../../src/protocols/three-phase-commit/properties.ts'

interface Subject {
  readonly property: Property
  initial(self: string): object
  /** A correct step. `step` counts from 1, and is the same on all nodes. */
  advance(state, step: number): void
  /** Changes to old entries, each of which violates the property or leads to a violation. */
  readonly mistakes: readonly ((state, old: number) => unknown)[]
}

const assign = (target: object, name: string | number, value: unknown) =>
  Reflect.set(target, name, value)
const kind = { kind: 'subject' }

const replica = {
  initial: () => ({ replica: { machine: { data: {}, list: [] }, sessions: {} }, applied: 0 }),
  advance(state, step: number) {
    const { data, list } = state.replica.machine
    state.applied = step
    data[`k${step}`] = { values: [step] }
    data[`k${step >> 1}`]?.values.push(step)
    if (step % 7 === 0) delete data[`k${step - 3}`]
    if (step % 5 === 0) list.pop()
    else list.push(step)
  },
  mistakes: [
    ({ replica }, old) => assign(replica.machine.data, `k${old}`, 0),
    ({ replica }) => replica.machine.data.k1.values.push(0),
    ({ replica }) => delete replica.machine.data.k2,
    ({ replica }) => replica.machine.list.pop(),
    ({ replica }, old) => assign(replica.machine.list, old, -1),
    ({ replica }) => assign(replica.sessions, 's1', {}),
  ],
}

const createOpen = (status: string) => ({
  status,
  up: ['n1', 'n2'],
  coordinator: 'n1',
  participants: ['n2'],
  recovered: null,
})

/** Transaction t1 stays uncertain, t2 committable and t3 aborted. */
const site = {
  initial: () => ({
    transactions: {
      t1: createOpen('uncertain'),
      t2: createOpen('committable'),
      t3: { status: 'abort' },
    },
  }),
  advance: ({ transactions }, step: number) =>
    assign(transactions, `t${step + 3}`, { status: step % 2 ? 'commit' : 'abort' }),
}

const messages = {
  initial: (self: string) => ({ self, sent: [], accepted: [] }),
  advance({ self, sent, accepted }, step: number) {
    sent.push({ self, step })
    accepted.push({ self, step })
  },
}

const statesAgree = sameLogSameState(kind, {
  lastApplied: ({ applied }) => applied,
  applied: ({ replica }) => replica,
})

const subjects: Subject[] = [
  { ...replica, property: statesAgree },
  {
    property: statesAgree,
    initial: () => ({ replica: { data: new Map(), members: new Set() }, applied: 0 }),
    advance(state, step) {
      const { data, members } = state.replica
      state.applied = step
      data
        .set(step, step % 9 === 0 ? undefined : [step])
        .get(step >> 1)
        ?.push(step)
      members.add(step === 200 ? { step } : step)
    },
    mistakes: [
      ({ replica }) => replica.data.get(1).push(0),
      ({ replica }) => replica.data.delete(9) && replica.data.set('9', undefined),
      ({ replica }, old) => replica.members.delete(old) && replica.members.add(-old),
      ({ replica }) => [...replica.members][199].step++,
    ],
  },
  {
    ...replica,
    property: updatePropagation,
    initial: () => ({
      ...replica.initial(),
      starts: 1,
      latest: null,
      configuration: { chain: ['n1', 'n2'], starts: { n1: 1, n2: 1 } },
    }),
  },
  {
    ...site,
    property: threePhaseCommitProperties.votesBind,
    mistakes: [
      ({ transactions }, old) => delete transactions[`t${old}`],
      ({ transactions }) => assign(transactions.t3, 'status', 'commit'),
    ],
  },
  {
    ...site,
    property: threePhaseCommitProperties.sitesGoForwards,
    mistakes: [
      ({ transactions }) => assign(transactions.t2, 'status', 'uncertain'),
      ({ transactions }) => transactions.t1.up.push('n3'),
    ],
  },
  {
    ...site,
    property: threePhaseCommitProperties.nobodyCommitsBeforeOthersCan,
    mistakes: [({ transactions }) => assign(transactions.t1, 'status', 'commit')],
  },
  {
    ...site,
    property: onlyFailedSitesAreExcluded,
    mistakes: [({ transactions }) => transactions.t1.up.pop()],
  },
  {
    ...messages,
    property: onlySentIsAccepted(
      kind,
      ({ sent }) => sent,
      kind,
      ({ accepted }) => accepted,
    ),
    mistakes: [
      ({ accepted }, old) => assign(accepted[old], 'step', -1),
      ({ sent }) => sent.pop(),
      ({ sent }) => sent.shift(),
    ],
  },
  {
    ...messages,
    property: acceptedOnce(kind, ({ accepted }) => accepted),
    mistakes: [
      ({ accepted }, old) => accepted[old].step++,
      ({ accepted }, old) => accepted.push(accepted[old]),
    ],
  },
  {
    property: mutualExclusionAtStore,
    initial: () => ({ turns: [] }),
    advance: ({ turns }, step) => (step % 9 === 0 ? turns.pop() : turns.push(`turn ${step}`)),
    mistakes: [
      ({ turns }, old) => turns.push(turns[old]),
      ({ turns }, old) => assign(turns, old, turns[0]),
    ],
  },
  {
    property: noReadQuorumIsStale,
    initial: (id) => ({
      ...{ id, incarnation: 1, admitted: true, cells: {}, acknowledged: null },
      settings: { ...resolveStoreOptions({ membership: 'm', replicas: 1 }), readQuorum: 1 },
      // n2 is the only replica.
      view: { number: 1, complete: true, members: [{ id: 'n2', weight: 1 }] },
    }),
    advance(state, step) {
      state.cells[`k${step}`] = { counter: 1, writer: 'n2' }
      if (state.id === 'n2') state.acknowledged = { key: `k${step}`, counter: 1, writer: 'n2' }
    },
    mistakes: [
      ({ cells }, old) => delete cells[`k${old}`],
      ({ cells }, old) => cells[`k${old}`].counter--,
      ({ acknowledged }) => acknowledged.counter++,
    ],
  },
  {
    property: storesGoForwards,
    initial: (id) => ({ id, incarnation: 1, view: { number: 1, complete: true }, cells: {} }),
    advance({ cells }, step) {
      for (const key of [step, step >> 1]) cells[`k${key}`] = { counter: step, writer: 'n1' }
    },
    mistakes: [({ cells }, old) => assign(cells, `k${old}`, { counter: 0, writer: 'n1' })],
  },
]

const [mistakeStep, lastStep] = [230, 240]

function run(
  { property, initial, advance }: Subject,
  mistake: Subject['mistakes'][number] | null,
  isTracked: boolean,
) {
  let wasTracked = false
  const fields = { ...initial('n1'), step: 0 }
  const node = defineNode(property.kinds[0], {
    // A function in a state may hide references, so nothing in that state is tracked.
    initial: (_options, self) => ({ ...initial(self), step: 0, ...(!isTracked && { run }) }),
    persistent: Object.keys(fields),
    boot: (_state, ctx) => ctx.after(ms(1), 'step'),
    timeout: {
      step(state, ctx) {
        advance(state, ++state.step)
        if (state.step === mistakeStep && ctx.self === 'n2') {
          wasTracked = simulation.hosts[1].tracking?.tracksState === true
          mistake?.(state, ctx.random.int(1, 100))
        }
        if (state.step < lastStep) ctx.after([1, ms(2)], 'step')
      },
    },
  })
  const world = scenario({
    title: 'Long collections change',
    nodes: cluster(2, node()),
    faults: [crashes({ every: ms(60), downFor: [ms(1), ms(9)] })],
    healAt: ms(180),
    until: ms(500),
    holds: [property],
  })
  const simulation = new Simulation(world, { seed: 1 })
  const { hash, violations, properties } = simulation.run()
  expect(wasTracked).toBe(isTracked)
  return {
    hash,
    properties,
    violations: violations.map(({ event, node, message }) => ({ event, node, message })),
  }
}

describe.each(subjects.map((subject) => [subject.property.name, subject] as const))(
  "'%s'",
  (_name, subject) => {
    it('has the same results with and without change tracking', { tags: 'slow' }, () => {
      for (const mistake of [null, ...subject.mistakes]) {
        const tracked = run(subject, mistake, true)
        expect(tracked).toEqual(run(subject, mistake, false))
        expect(tracked.properties[0].violated).toBe(mistake !== null)
      }
    })
  },
)
