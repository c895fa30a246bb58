import { describe, expect, it } from 'vitest'
import {
  at,
  cluster,
  constant,
  crash,
  isolate,
  type LogRequest,
  ms,
  type Scenario,
  Simulation,
  scenario,
  seconds,
  UsageError,
} from '../../../../src/engine.ts'
import {
  type ViewstampedReplica,
  viewstampedReplication,
} from '../../../../src/entries/viewstamped-replication.ts'
import {
  append,
  getResponses,
  read,
  register,
  scriptedClient,
} from '../../../protocols/problems/scripted-log-client.ts'

/** n1 is the primary of view 0. */
function createSimulation(
  requests: readonly (readonly [time: number, server: string, request: LogRequest])[] = [],
  faults: Scenario['faults'] = [],
  checkpointEvery = 100,
) {
  return new Simulation(
    scenario({
      title: 'Three replicas',
      nodes: {
        ...cluster(3, viewstampedReplication({ checkpointEvery })),
        asker: scriptedClient({ requests }),
      },
      network: { latency: constant(ms(1)) },
      faults: faults as never,
      until: seconds(5),
    }),
    { seed: 1 },
  )
}

const replica = (run: Simulation, id: string) => run.states[id] as ViewstampedReplica
const responses = (run: Simulation) => getResponses(run.states.asker)

describe('viewstamped replication (Liskov & Cowling 2012)', () => {
  it('has a primary from the start, and answers after one round trip among replicas (§4.1)', () => {
    const run = createSimulation([[ms(10), 'n1', register]])
    run.runUntil(ms(13.999))
    expect(responses(run)).toEqual([])
    run.runUntil(ms(14))
    expect(responses(run)).toEqual([{ type: 'registered', session: 's1' }])
  })

  it('has the next replica as the primary of the next view (§4)', () => {
    const run = createSimulation([[ms(900), 'n3', register]], [at(ms(100), isolate('n1'))])
    run.runUntil(seconds(1))
    expect(replica(run, 'n2').status.type).toBe('primary')
    expect(replica(run, 'n3').viewNumber).toBe(1)
    expect(responses(run)).toEqual([{ type: 'notLeader', leader: 'n2' }])
  })

  it('answers a retried command from its client-table, and logs it once (§4.1, step 2)', () => {
    const run = createSimulation([
      [ms(10), 'n1', register],
      [ms(20), 'n1', append(1)],
      [ms(21), 'n1', append(1)],
      [ms(30), 'n1', append(1)],
      [ms(40), 'n1', read],
    ])
    run.runUntil(ms(60))
    expect(responses(run).slice(1)).toEqual([
      ...Array.from({ length: 3 }, () => ({ type: 'result', output: null })),
      { type: 'result', output: [1] },
    ])
    expect(replica(run, 'n1').log).toHaveLength(2)
  })

  it('recovers a lost log from the others, with or without a checkpoint (§4.3, §5.1)', () => {
    const requests: [number, string, LogRequest][] = [[ms(10), 'n1', register]]
    for (let sequence = 1; sequence <= 10; sequence++)
      requests.push([ms(10 + 10 * sequence), 'n1', append(sequence)])
    for (const checkpointEvery of [100, 4]) {
      const run = createSimulation(
        requests,
        [at(ms(150), crash('n3', { lasts: ms(10) }))],
        checkpointEvery,
      )
      run.runUntil(ms(160))
      expect(replica(run, 'n3')).toMatchObject({ commitNumber: 0, status: { type: 'recovering' } })
      run.runUntil(ms(162))
      expect(replica(run, 'n3').replica).toEqual(replica(run, 'n1').replica)
      expect(replica(run, 'n3')).toMatchObject({ commitNumber: 11, status: { type: 'backup' } })
      expect(replica(run, 'n3').checkpoint.opNumber > 0).toBe(checkpointEvery === 4)
    }
  })

  it('stops if a majority loses its state at once (§4.3)', () => {
    const faults = ['n2', 'n3'].map((id) => at(ms(100), crash(id, { lasts: ms(10) })))
    const run = createSimulation([[ms(1_000), 'n1', register]], faults)
    run.runUntil(seconds(4))
    expect(['n2', 'n3'].map((id) => replica(run, id).status.type)).toEqual([
      'recovering',
      'recovering',
    ])
    expect(responses(run)).toEqual([{ type: 'notLeader', leader: null }])
  })

  it.each([
    { primaryTimeout: [0, 5] as const },
    { primaryTimeout: [ms(5), ms(4)] as const },
    { heartbeat: 0 },
    { checkpointEvery: 0 },
    { bug: 'none' as never },
  ])('refuses the options %o', (options) => {
    expect(() => viewstampedReplication(options)).toThrow(UsageError)
  })
})
