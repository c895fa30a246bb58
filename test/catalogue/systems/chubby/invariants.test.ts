import { expect, it } from 'vitest'
import { getDatabase } from '../../../../src/catalogue/systems/chubby/chubby.ts'
import type { ChubbyClient } from '../../../../src/catalogue/systems/chubby/client-state.ts'
import type { FileNode } from '../../../../src/catalogue/systems/chubby/database.ts'
import { clientInvariants } from '../../../../src/catalogue/systems/chubby/invariants/clients.ts'
import { mastersHonourLeases } from '../../../../src/catalogue/systems/chubby/invariants/leases.ts'
import {
  locksAreConsistent,
  masterInvariants,
} from '../../../../src/catalogue/systems/chubby/invariants/master.ts'
import { createMaster } from '../../../../src/catalogue/systems/chubby/mastership.ts'
import type {
  ChubbyReplica,
  FileUsage,
  Master,
} from '../../../../src/catalogue/systems/chubby/state.ts'
import { at, crash, ms, part, scenario, seconds, simulate } from '../../../../src/engine.ts'
import { chubbyClient, chubbyCluster } from '../../../../src/entries/chubby.ts'
import { importScenario } from '../../../scenarios/scenario-paths.ts'
import { listViolated } from '../corrupted-state.ts'
import { runUsers } from '../scripted-user.ts'

const cell = chubbyCluster({ servers: 1, masterLease: ms(400) })
const path = '/ls/local/file'

// Ann has an ephemeral file open, locked and cached.
const { states } = runUsers(
  chubbyClient,
  cell,
  {
    ann: {
      1000: { type: 'open', path, create: { ephemeral: true } },
      1100: { type: 'acquire', path },
      1200: { type: 'getContentsAndStat', path },
    },
  },
  [],
  ms(1_300),
)
const replica = states.n1 as ChubbyReplica
const client = part('client', chubbyClient).at(states.ann as object)
const session = client.session!

interface Records {
  readonly master: Master
  readonly usage: FileUsage
  readonly file: FileNode
  readonly ann: ChubbyClient
}

const discard = { f: 'discard', path, instance: 2 } as const

it.each<[string, string, (records: Records) => unknown]>([
  ['cached copies are current', 'the copy is old', ({ file }) => file.contentGeneration++],
  ['cached copies are current', 'the ACL is old', ({ file }) => file.aclGeneration++],
  ['cached copies are current', 'the copy is unknown', ({ usage }) => usage.cachedBy.pop()],
  [
    'cached copies are current',
    'the file is cached as missing',
    ({ ann }) => Object.assign(ann.copies[path]!, { outcome: { refused: 'gone' } }),
  ],
  ['acknowledged notices were received', 'the client is in an old epoch', ({ ann }) => ann.epoch--],
  [
    'acknowledged notices were received',
    'a notice was dropped',
    ({ master }) => master.sessions[session]!.lastNotice++,
  ],
  ['the master knows every handle', 'it lacks one', ({ usage }) => usage.openedBy.pop()],
  [
    'a client in jeopardy is blocked',
    'it keeps its cache',
    ({ ann }) => Object.assign(ann, { status: 'jeopardy' }),
  ],
  [
    'a client in jeopardy is blocked',
    'it completes a call',
    ({ ann }) => Object.assign(ann, { status: 'jeopardy', copies: {}, lastNumber: 9 }),
  ],
  ['changes wait for caches', 'a change is proposed', ({ usage }) => usage.underWay++],
  [
    'changes wait for caches',
    'no invalidation is sent',
    ({ usage }) => usage.changes.push([discard, { type: 'upkeep' }]),
  ],
  [
    'open ephemeral files are kept',
    'one is discarded',
    ({ usage }) => usage.changes.push([discard, { type: 'upkeep' }]),
  ],
  ['the master forgets no work', 'an unopened file stays', ({ usage }) => usage.openedBy.pop()],
  [
    'the master forgets no work',
    'a lock-delay has no timer',
    ({ file }) => Object.assign(file, { isDelayed: true }),
  ],
  ['locks are consistent', 'a generation repeats', ({ file }) => file.lockGeneration--],
  ['locks are consistent', 'an exclusive lock is shared', ({ file }) => file.holders.push(session)],
])("'%s' fails if %s", (name, _cause, corrupt) => {
  const violated = listViolated(
    [...clientInvariants, ...masterInvariants, locksAreConsistent],
    { n1: ['chubby', replica], ann: ['chubby-client', client] },
    ({ n1, ann }) => {
      const master = n1.master!
      corrupt({ master, usage: master.files[path]!, file: getDatabase(n1).files[path]!, ann })
    },
  )
  expect(violated).toContain(name)
})

it("'a lost session is not resumed' fails if a client takes up a used session", () => {
  const violated = listViolated(
    clientInvariants,
    { ann: ['chubby-client', client], bob: ['chubby-client', { ...client, session: 'other' }] },
    ({ bob }) => Object.assign(bob, { session }),
  )
  expect(violated).toEqual(['a lost session is not resumed'])
})

it("'a deposed master is silent' fails if it grants a lease", () => {
  const successor = { ...replica, master: createMaster(replica.master!.epoch + 1) }
  const violated = listViolated(
    masterInvariants.filter(({ name }) => name === 'a deposed master is silent'),
    { n1: ['chubby', replica], n2: ['chubby', successor] },
    ({ n1 }) => n1.master!.grants++,
  )
  expect(violated).toHaveLength(1)
})

it("'a master serves' fails without a majority", () => {
  const { nodes, liveness } = chubbyCluster({ servers: 3, masterLease: ms(400) })
  const halted = scenario({
    title: 'Two of three replicas stay down',
    nodes,
    faults: [at(0, crash('n1')), at(0, crash('n2'))],
    until: seconds(3),
    holds: liveness,
  })
  expect(simulate(halted, { seed: 1 }).violations).toMatchObject([{ property: 'a master serves' }])
})

it.for(['answers-after-its-lease', 'shortens-leases'])(
  "'masters honour leases' fails with the bug %s",
  { tags: 'slow' },
  async (bug) => {
    const planted = await importScenario(`chubby/bugs/${bug}`)
    const watched = { ...planted, holds: [mastersHonourLeases], violates: [] }
    expect(
      [1, 2, 3, 4, 5, 6].some((seed) => simulate(watched, { seed }).violations.length > 0),
    ).toBe(true)
  },
)
