import { describe, expect, it } from 'vitest'
import { listOmissions } from '../../../../../src/front-ends/simulated/suites/key-value/omissions.ts'
import { describePass } from '../../../../../src/front-ends/simulated/suites/key-value/pass-report.ts'
import { createLoggedStore } from './membership/stores.ts'
import { check, createFileStore, createQuorumStore, createSingleCopyStore, only } from './stores.ts'

const quorum = createQuorumStore()
const single = createSingleCopyStore()
const files = createFileStore({ RENAMES: '1', SYNCS: '1' })
const { adapter: changing } = createLoggedStore()
const { cas: _, ...withoutCas } = single
const crashes = { crashes: true }
const staysDown = { permanent: ['crash'] }
const kills = { crashes: true, powerLoss: false }
const deleting = { ...single, delete: (store, key) => store.put(key, undefined) }

/** A store, an episode or profile, and `tolerates`. */
type Test = [object, string, object?]

/** For each item, tests that have it, and then a similar one that does not. */
const items: Record<string, [...Test[], Test]> = {
  crashes: [
    [single, 'restarts', kills],
    [single, 'crashes', crashes],
    [quorum, 'minority-down', staysDown],
  ],
  'crashes of a majority': [
    [single, 'restarts', crashes],
    [single, 'restarts', { majorityCrashes: false }],
  ],
  'power loss': [
    [single, 'crashes', crashes],
    [single, 'crashes', kills],
  ],
  'stops between file changes': [
    [files, 'kills-in-writes', kills],
    [files, 'restarts', kills],
  ],
  'torn writes': [
    [files, 'torn-writes', crashes],
    [files, 'kills-in-writes', crashes],
  ],
  'servers that stay down': [
    [quorum, 'minority-down', staysDown],
    [quorum, 'liveness', staysDown],
    [single, 'crashes', crashes],
  ],
  partitions: [
    [single, 'isolated-leader'],
    [single, 'partitions'],
    [single, 'paused-leader'],
  ],
  'lost messages': [
    [quorum, 'lossy'],
    [files, 'lossy'],
    [quorum, 'lossy', { loss: false }],
  ],
  'duplicate messages': [
    [quorum, 'lossy'],
    [quorum, 'lossy', { duplicates: false }],
  ],
  'late messages': [
    [quorum, 'late'],
    [quorum, 'partial-write'],
    [quorum, 'lossy'],
  ],
  pauses: [
    [single, 'paused-leader'],
    [single, 'pauses'],
    [single, 'pauses', { pauses: false }],
  ],
  'clock drift': [
    [single, 'pauses'],
    [single, 'pauses', { clockDrift: false }],
  ],
  'clock jumps': [
    [single, 'liveness', { permanent: ['clockJump'] }],
    [single, 'pauses'],
  ],
  cas: [
    [single, 'contention'],
    [withoutCas, 'contention'],
  ],
  deletions: [
    [deleting, 'overwrites'],
    [single, 'overwrites'],
  ],
  'lists of members': [
    [{ ...single, members: () => ['n1', 'n2', 'n3'] }, 'contention'],
    [single, 'contention'],
  ],
  'adding a server': [
    [changing, 'join-and-leave'],
    [changing, 'contention'],
  ],
  'removing a server': [
    [changing, 'join-and-leave'],
    [changing, 'overlapping-changes'],
  ],
  'overlapping changes': [
    [changing, 'overlapping-changes'],
    [changing, 'join-and-leave'],
  ],
}

const listItems = (tried, adapter) =>
  listOmissions(tried, { adapter, tolerates: { permanent: ['crash'] } }).map(({ text }) => text)

async function isListed(item: string, [adapter, faults, tolerates = {}]: Test): Promise<boolean> {
  const { tried } = await check(adapter, { ...only(faults), tolerates })
  return listItems(tried, adapter).includes(item)
}

describe('"Not tried"', () => {
  it('has these items, and some that no run has', () => {
    expect(listItems(new Set(), { ...files, addServer() {} })).toEqual([
      ...Object.keys(items),
      'disk errors',
      'other cluster sizes',
      'fewer members than at the start',
      'requests to removed servers',
    ])
  })

  it('has no faults of files for a class, which cannot write any', () => {
    const ofClass = listItems(new Set(), single)
    expect(listItems(new Set(), files).filter((item) => !ofClass.includes(item))).toEqual([
      'stops between file changes',
      'torn writes',
      'disk errors',
    ])
  })

  it.each(Object.keys(items))('has %s only if no run had that', { tags: 'slow' }, async (item) => {
    const listed: boolean[] = []
    for (const test of items[item]!) listed.push(await isListed(item, test))
    expect(listed).toEqual([...listed.slice(1).fill(false), true])
  })
})

it('a server that stays down is no test of power loss', { tags: 'slow' }, async () => {
  expect(await isListed('power loss', [quorum, 'minority-down', staysDown])).toBe(true)
})

it('a pass counts each change once', { tags: 'slow' }, async () => {
  const isThirdCall = (_call, log) => log.filter(({ type }) => type === 'call').length === 3
  const { adapter } = createLoggedStore(isThirdCall)
  // The only run is repeated, as a check of determinism.
  const runs = await check(adapter, only('join-and-leave'))
  const suite = { adapter, consistency: 'linearizable', tolerates: {} }
  expect(describePass(runs, suite, [])).toMatch(
    /; 1 change of membership\.\nNot checked: .*1 change of membership that never completed/,
  )
})
