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
import { bank } from '../../../src/problems/machines/bank.ts'
import { counterStore } from '../../../src/problems/machines/counter-store.ts'
import { keyValueStore } from '../../../src/problems/machines/key-value-store.ts'
import { listAppendStore } from '../../../src/problems/machines/list-append-store.ts'
import { lockTable } from '../../../src/problems/machines/lock-table.ts'
import { queueStore } from '../../../src/problems/machines/queue-store.ts'
import { registerStore } from '../../../src/problems/machines/register-store.ts'
import { setStore } from '../../../src/problems/machines/set-store.ts'
import { multiRegister } from '../../../src/simulator/checkers/models/multi-register.ts'
import {
  cell,
  createStoreSimulation,
  getResponses,
  getStore,
} from '../../protocols/consistent-hashing/store-simulation.ts'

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
