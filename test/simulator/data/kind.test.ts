import { describe, expect, it } from 'vitest'
import { applyToData } from '../../../src/catalogue/systems/ranges/data.ts'
import { redlock, redlockInstance } from '../../../src/entries/redlock.ts'
import {
  at,
  cluster,
  coordinator,
  crash,
  guardedStore,
  ledger,
  lockWorker,
  ms,
  noAcknowledgedStoreWriteLost,
  noReadQuorumIsStale,
  participant,
  Simulation,
  scenario,
  seconds,
  storeInvariants,
  storeSafety,
  threePhaseCommit,
  transactionalRegisters,
  transactionClient,
  wipe,
} from '../../../src/lightcone.ts'
import { bank } from '../../../src/protocols/problems/machines/bank.ts'
import { counterStore } from '../../../src/protocols/problems/machines/counter-store.ts'
import { keyValueStore } from '../../../src/protocols/problems/machines/key-value-store.ts'
import { listAppendStore } from '../../../src/protocols/problems/machines/list-append-store.ts'
import { lockTable } from '../../../src/protocols/problems/machines/lock-table.ts'
import { queueStore } from '../../../src/protocols/problems/machines/queue-store.ts'
import { registerStore } from '../../../src/protocols/problems/machines/register-store.ts'
import { setStore } from '../../../src/protocols/problems/machines/set-store.ts'
import { multiRegister } from '../../../src/simulator/checkers/models/multi-register.ts'
import { clone } from '../../../src/simulator/data/clone.ts'
import { equal } from '../../../src/simulator/data/equal.ts'
import { fingerprint, stateFingerprint } from '../../../src/simulator/data/fingerprint.ts'
import { formatValue } from '../../../src/simulator/data/format.ts'
import { isTemporal } from '../../../src/simulator/data/kind.ts'
import { serialize } from '../../../src/simulator/data/serialize.ts'
import { ValueHash } from '../../../src/simulator/data/value-hash.ts'
import {
  cell,
  createStoreSimulation,
  getResponses,
  getStore,
} from '../../protocols/consistent-hashing/store-simulation.ts'
import { runOnce } from '../../real-code/inline/run-once.ts'

const three = ['n1', 'n2', 'n3']

describe.each(['__proto__', 'constructor'])('the key %s, which every object inherits', (key) => {
  const put = { after: ms(50), to: 'n1', message: { type: 'put', key, ...cell(1) } } as const

  it('is an ordinary key of every state machine', () => {
    const run = (machine, ...commands) => {
      const state = machine.initial()
      const outputs = commands.map((command) => machine.apply(state, { key, ...command }))
      expect(Object.keys(state)).toEqual([key])
      return outputs
    }
    const read = { f: 'read' }
    const acquire = { f: 'acquire', owner: 'c1' }
    const appendAndRead = [
      ['append', key, 1],
      ['r', key, null],
    ]
    expect(run(registerStore, read, { f: 'write', value: 1 }, read)).toEqual([null, true, 1])
    expect(run(keyValueStore, read, { f: 'append', value: 1 }, read)).toEqual([[], null, [1]])
    const range = { initial: () => ({}), apply: applyToData }
    expect(run(range, read, { f: 'append', value: 1 }, read)).toEqual([[], null, [1]])
    expect(run(counterStore, read, { f: 'add', value: 2 }, read)).toEqual([0, 2, 2])
    expect(run(queueStore, { f: 'enqueue', value: 1 }, { f: 'dequeue' })).toEqual([null, 1])
    expect(run(setStore, read, { f: 'add', value: 1 }, read)).toEqual([[], true, [1]])
    expect(run(lockTable, acquire, acquire)).toEqual([true, false])
    expect(run(listAppendStore, { value: appendAndRead })[0][1]).toEqual(['r', key, [1]])
  })

  it('is not an account of a bank or a ledger', () => {
    expect(bank({}).apply({ alice: 1 }, { f: 'transfer', from: key, to: 'alice', amount: 5 })).toBe(
      false,
    )
    expect(ledger({}).canPromise({}, { f: 'read', accounts: [key] })).toBe(false)
  })

  it('survives a join, a crash and a lost disk in the store', () => {
    const simulation = createStoreSimulation({
      members: three,
      others: ['n4'],
      script: [put, { after: seconds(2), to: 'n2', message: { type: 'get', key } }],
      changes: [{ after: ms(200), join: { id: 'n4' } }],
      faults: [
        at(ms(500), wipe('n2', { lasts: ms(10) })),
        at(ms(900), crash('n1', { lasts: ms(10) })),
      ],
      holds: [...storeSafety, ...storeInvariants],
    })
    simulation.runUntil(seconds(3))
    expect(simulation.violations).toEqual([])
    expect(getResponses(simulation)).toEqual([{ type: 'written' }, { type: 'got', value: 'v1' }])
    const holders = [...three, 'n4'].filter((id) =>
      Object.hasOwn(getStore(simulation, id).cells, key),
    )
    expect(holders).toHaveLength(3)
  })

  it('is checked by the properties of the store', () => {
    const faults = three.map((id) => at(ms(500), wipe(id, { lasts: ms(10) })))
    const lost = createStoreSimulation({
      members: three,
      script: [put],
      faults,
      holds: [noAcknowledgedStoreWriteLost],
    })
    lost.runUntil(seconds(1))
    expect(lost.violations).toHaveLength(1)

    const stale = createStoreSimulation({
      members: three,
      store: { bug: 'quorums-do-not-overlap' },
      script: [put],
      faults: [at(ms(40), crash('n3'))],
      holds: [noReadQuorumIsStale],
    })
    stale.runUntil(seconds(1))
    expect(stale.violations).toHaveLength(1)
  })

  const resource = transactionalRegisters()
  it.each([
    ['two-phase commit', coordinator(), participant({ resource })],
    [
      'three-phase commit',
      threePhaseCommit({ bound: ms(50) }),
      threePhaseCommit({ resource, bound: ms(50) }),
    ],
  ])('can be locked and written in %s', (_, first, site) => {
    const workload = {
      name: 'appends',
      next: (_random, _client, number) => number,
      work: (number) => ({ site: [['append', key, number]] }),
      output: () => null,
    }
    const client = transactionClient({
      coordinators: ['first'],
      workload,
      operations: 2,
      thinkTime: [ms(100), ms(100)],
    })
    const subject = scenario({
      title: 'Two appends',
      nodes: { first, site, client },
      until: seconds(1),
    })
    const simulation = new Simulation(subject, { seed: 1 })
    simulation.runUntil(seconds(1))
    expect(Object.entries(simulation.states.site.database)).toEqual([[key, [1, 2]]])
  })

  it('names a Redlock lock that is released', () => {
    const worker = lockWorker(redlock)({
      service: { servers: ['n1'] },
      store: 'store',
      lock: key,
    })
    const nodes = { ...cluster(1, redlockInstance()), store: guardedStore(), worker }
    const simulation = new Simulation(
      scenario({ title: 'Three turns', nodes, until: seconds(3) }),
      {
        seed: 1,
      },
    )
    simulation.runUntil(seconds(3))
    expect(simulation.states.worker).toMatchObject({ over: 3 })
  })

  it('is unwritten at first in the multi-register model', () => {
    const model = multiRegister()
    const read = [['r', key, null]]
    expect(model.step(model.initial(), { f: 'txn', value: read }, read)).toEqual({})
  })
})

// Temporal values have no fields, so any code that reads fields would take them all for `{}`.

const summaries = [
  fingerprint,
  formatValue,
  serialize,
  (value) => new ValueHash().hash(value),
  (value) => new ValueHash(true).hash(value),
]

it.each([
  ['Instant', '2025-01-01T00:00:00Z', '2025-01-01T00:00:00.000000001Z'],
  ['ZonedDateTime', '2025-01-01T00:00[Europe/Rome]', '2025-01-01T00:00[Europe/Berlin]'],
  ['PlainDate', '2025-01-01', '2025-01-01[u-ca=hebrew]'],
  ['PlainDateTime', '2025-01-01T00:00', '2025-01-01T00:01'],
  ['PlainTime', '00:00', '00:01'],
  ['PlainYearMonth', '2025-01', '2025-02'],
  ['PlainMonthDay', '01-01', '01-02'],
  ['Duration', 'PT1H', 'PT60M'],
])('a Temporal.%s is compared, hashed and printed by value', (name, text, otherText) => {
  const [value, same, other] = [text, text, otherText].map((it) => ({
    at: Temporal[name].from(it),
  }))
  expect([equal(clone(value), same), equal(value, other)]).toEqual([true, false])
  for (const summarize of summaries) {
    expect(summarize(value)).toBe(summarize(same))
    expect(summarize(value)).not.toBe(summarize(other))
  }
  expect(() => stateFingerprint(value, () => 'a state')).toThrow(`an instance of ${name} at at`)
})

it('a subclass may have state of its own', () => {
  class Deadline extends Temporal.Instant {}
  expect([new Temporal.Instant(0n), new Deadline(0n)].map(isTemporal)).toEqual([true, false])
})

describe('in an inline test, a Temporal value', { tags: 'slow' }, () => {
  const at = Temporal.Instant.from('2030-05-06T07:08:09Z')

  it('passes between nodes, and survives a crash', () =>
    runOnce(async (sim) => {
      const node = sim.node('a', (self) => {
        const loaded = self.load('at')
        self.save('at', { at })
        return { loaded }
      })
      await sim.sleep(ms(100))
      await sim.inject(crash('a', { lasts: ms(10) }))
      await sim.sleep(ms(100))
      expect((await node.run(({ loaded }) => loaded)).at.equals(at)).toBe(true)
    }))

  it('is printed in the calls of a fake', async () => {
    const failing = runOnce(async (sim) => {
      const db = sim.fake('db', { put: async (row) => row.at.add({ hours: 1 }) })
      expect((await db.put({ at })).equals(at)).toBe(true)
    })
    await expect(failing).rejects.toThrow(/put.*2030-05-06T07:08:09Z.*2030-05-06T08:08:09Z/s)
  })

  it('makes two runs differ', () => {
    let hours = 0
    return expect(runOnce((sim) => sim.save('at', at.add({ hours: ++hours })))).rejects.toThrow(
      'two different runs',
    )
  })
})
