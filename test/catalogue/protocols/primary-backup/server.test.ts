import { expect, it } from 'vitest'
import {
  at,
  clog,
  cluster,
  constant,
  crash,
  degrade,
  isolate,
  ms,
  Simulation,
  scenario,
  seconds,
} from '../../../../src/engine.ts'
import {
  type PrimaryBackupMaster,
  type PrimaryBackupServer,
  primaryBackup,
  primaryBackupMaster,
} from '../../../../src/entries/primary-backup.ts'
import {
  append,
  getResponses,
  read,
  register,
  scriptedClient,
} from '../../../protocols/problems/scripted-log-client.ts'

it('responds once all backups have an operation, and fails over to a backup with every acknowledged one', () => {
  const run = new Simulation(
    scenario({
      title: 'A primary and two backups',
      nodes: {
        ...cluster(3, primaryBackup({ master: 'master' })),
        master: primaryBackupMaster({ servers: ['n1', 'n2', 'n3'] }),
        asker: scriptedClient({
          requests: [
            [ms(100), 'n1', register],
            [ms(110), 'n1', append(1)],
            [ms(600), 'n2', append(2)],
            [ms(1_500), 'n2', read],
          ],
        }),
      },
      network: { latency: constant(ms(1)) },
      faults: [at(ms(200), crash('n1', { lasts: ms(600) }))],
      until: seconds(2),
    }),
    { seed: 1 },
  )
  run.runUntil(ms(103.999))
  expect(getResponses(run.states.asker)).toEqual([])
  run.runUntil(ms(104))
  expect(getResponses(run.states.asker)).toEqual([{ type: 'registered', session: 's1' }])
  run.runUntil(seconds(2))
  expect(getResponses(run.states.asker).at(-1)).toEqual({ type: 'result', output: [1, 2] })
  expect((run.states.master as PrimaryBackupMaster).roles).toMatchObject({
    primary: 'n2',
    backups: ['n3', 'n1'],
  })
})

/** Runs a primary and a backup, each of which gets a session request at 900 ms. */
function runPair(...faults: unknown[]) {
  const servers = ['n1', 'n2']
  const nodes = {
    ...cluster(2, primaryBackup({ master: 'master' })),
    master: primaryBackupMaster({ servers }),
    asker: scriptedClient({ requests: servers.map((server) => [ms(900), server, register]) }),
  }
  const network = { latency: constant(ms(1)) }
  const run = new Simulation(
    scenario({ title: 'A pair', nodes, network, faults: faults as never, until: seconds(2) }),
    { seed: 1 },
  )
  run.runUntil(ms(1_500))
  return run.states
}

it('readmits a partitioned backup only once it has every operation acknowledged meanwhile', () => {
  const { master, n1, n2 } = runPair(
    at(ms(190), isolate('n2', { lasts: ms(800) })),
    at(ms(950), clog(['n1'], ['n2'], { lasts: seconds(1) })),
  )
  expect([n1, n2].map((server) => (server as PrimaryBackupServer).applied)).toEqual([1, 0])
  expect((master as PrimaryBackupMaster).roles).toMatchObject({ backups: [], joining: 'n2' })
})

it('finishes a change of primary that a crash of the master has interrupted', () => {
  const states = runPair(
    at(ms(190), isolate('n1', { lasts: ms(220) })),
    at(ms(401.5), crash('master', { lasts: ms(10) })),
  )
  expect(getResponses(states.asker)).toContainEqual({ type: 'registered', session: 's1' })
})

it.each([
  [5, 'the primary', 'n1', [ms(402.5), 'n2', read], { type: 'result', output: [] }],
  [1, 'a backup', 'n3', [ms(200), 'n1', register], { type: 'registered', session: 's1' }],
] as const)(
  'serves %i message delays after %s is found dead (§4)',
  (delays, _, dead, request, answer) => {
    const nodes = {
      ...cluster(3, primaryBackup({ master: 'master' })),
      master: primaryBackupMaster({ servers: ['n1', 'n2', 'n3'] }),
      asker: scriptedClient({ requests: [request] }),
    }
    const world = scenario({
      title: 'An outage',
      nodes,
      network: { latency: constant(ms(1)) },
      faults: [at(ms(190), crash(dead))],
      until: seconds(1),
    })
    const run = new Simulation(world, { seed: 1 })
    // It is found dead at 400 ms, and the answer takes a delay of its own.
    run.runUntil(ms(401 + delays) - 1)
    expect(getResponses(run.states.asker)).toEqual([])
    run.runUntil(ms(401 + delays))
    expect(getResponses(run.states.asker)).toEqual([answer])
  },
)

it.each([
  ['restarts', crash('n2', { lasts: ms(10) })],
  ['dies for good', crash('n2')],
])('reinstates a primary whose only backup %s during the takeover', (_, fault) => {
  // The master suspends n2 at 400 ms.
  const { master, n1 } = runPair(
    at(ms(190), isolate('n1', { lasts: ms(300) })),
    at(ms(400.5), fault),
  )
  expect(master).toMatchObject({ roles: { primary: 'n1' }, suspended: null })
  expect((n1 as PrimaryBackupServer).reign).toBeGreaterThan(1)
})

it('does not promote a backup based on a response from its next incarnation', () => {
  // n2's first heartbeat after the restart is held, and the master asks it before the second.
  const states = runPair(
    at(ms(190), isolate('n1', { lasts: ms(300) })),
    at(ms(380), crash('n2', { lasts: ms(10) })),
    at(
      ms(385),
      degrade({ latency: constant(ms(100)) }, { from: ['n2'], to: ['master'], lasts: ms(10) }),
    ),
  )
  expect((states.master as PrimaryBackupMaster).roles).toMatchObject({
    primary: 'n1',
    backups: ['n2'],
  })
  expect(getResponses(states.asker)).toContainEqual({ type: 'registered', session: 's1' })
})

it('gains no time from a lease that was granted to its previous incarnation', () => {
  // The reply to the heartbeat of 100 ms is the last one, and arrives before or after the restart.
  const crashes = [at(ms(120), crash('master'))]
  const withoutRestart = runPair(...crashes).n1 as PrimaryBackupServer
  const { n1 } = runPair(
    ...crashes,
    at(
      ms(100),
      degrade({ latency: constant(seconds(1)) }, { from: ['master'], to: ['n1'], lasts: ms(10) }),
    ),
    at(ms(120), crash('n1', { lasts: ms(500) })),
  )
  expect(n1).toMatchObject({ starts: 2, leaseUntil: withoutRestart.leaseUntil })
})
