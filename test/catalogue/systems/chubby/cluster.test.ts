import { describe, expect, it } from 'vitest'
import { getDatabase } from '../../../../src/catalogue/systems/chubby/chubby.ts'
import { at, clog, crash, delayMessages, isolate, ms, seconds } from '../../../../src/engine.ts'
import {
  type ChubbyReplica,
  chubbyClient,
  chubbyCluster,
  chubbyLock,
} from '../../../../src/entries/chubby.ts'
import { runUsers, type Script } from '../scripted-user.ts'

const cell = chubbyCluster({ servers: 1, lease: seconds(1), masterLease: ms(400) })
const path = '/ls/local/file'
const open = { type: 'open', path }
const create = { ...open, create: {} }
const ephemeral = { ...open, create: { ephemeral: true } }
const read = { type: 'getContentsAndStat', path }
const acquire = { type: 'acquire', path }
const close = { type: 'close', path }
const write = (contents: string) => ({ type: 'setContents', path, contents })

/** Returns the last response of each user. */
function run(scripts: Record<string, Script>, ...faults: unknown[]) {
  const { received } = runUsers(chubbyClient, cell, scripts, faults)
  return Object.fromEntries(
    Object.entries(received).map(([id, all]) => [id, all.findLast(({ request }) => request)]),
  )
}

/** Ann's next message of a type, or the master's next to her, arrives again later. */
const duplicate = (time: number, type: string, by: number) =>
  at(
    ms(time),
    delayMessages({
      type,
      [type === 'call' ? 'from' : 'to']: ['ann'],
      count: 1,
      duplicate: true,
      by: ms(by),
      lasts: ms(900),
    }),
  )

describe('a late duplicate', () => {
  it('of a write does not hide a copy from the master while an acquire is blocked', () => {
    const other = '/ls/local/lock'
    const takeOther = (time: number) => ({
      [time]: { ...create, path: other },
      [time + 20]: { ...acquire, path: other },
    })
    const { ann } = run(
      {
        ann: { ...takeOther(1_100), 1200: create, 1210: write('old'), 1220: read, 1450: read },
        bob: { ...takeOther(1_000), 1300: open, 1400: write('new') },
      },
      duplicate(1_205, 'call', 50),
    )
    expect(ann).toMatchObject({ value: { contents: 'new' } })
  })

  it('of an open does not create a deleted file again', () => {
    const { bob } = run(
      { ann: { 1100: create }, bob: { 1050: create, 1150: { type: 'delete', path }, 1400: open } },
      duplicate(1_090, 'call', 200),
    )
    expect(bob).toMatchObject({ why: `there is no ${path}` })
  })

  it('of sessionOpened does not give a restarted client its old session', () => {
    const { bob } = run(
      {
        ann: { 1100: create, 1110: write('old'), 2500: create, 3500: write('new') },
        bob: { 4000: open, 4100: read },
      },
      at(
        0,
        delayMessages({
          type: 'sessionOpened',
          to: ['ann'],
          count: 1,
          duplicate: true,
          by: ms(800),
          lasts: ms(1_100),
        }),
      ),
      at(ms(1_200), crash('ann', { lasts: ms(10) })),
      at(
        ms(1_205),
        delayMessages({ type: 'openSession', from: ['ann'], by: ms(800), lasts: seconds(1) }),
      ),
    )
    expect(bob).toMatchObject({ value: { contents: 'new' } })
  })
})

describe('an ephemeral file', () => {
  it('that is created again continues its lock generations and its lock-delay', () => {
    const { bob } = run(
      {
        ann: { 1000: ephemeral, 1100: { ...acquire, lockDelay: seconds(3) } },
        bob: { 3000: ephemeral, 3100: acquire },
      },
      at(ms(1_200), crash('ann')),
    )
    expect(bob).toMatchObject({ value: { lockGeneration: 2 } })
    expect(bob!.at).toBeGreaterThan(4_200)
  })

  it("is not deleted before the end of its last user's session is committed", () => {
    const trio = chubbyCluster({ servers: 3, lease: ms(500) })
    const { states } = runUsers(
      chubbyClient,
      trio,
      { ann: { 3000: ephemeral } },
      [at(ms(3_100), crash('ann')), ...trio.servers.map((id) => at(ms(3_100), isolate(id)))],
      ms(4_200),
    )
    const proposals = trio.servers.flatMap((id) =>
      Object.values((states[id] as ChubbyReplica).master?.proposals ?? {}),
    )
    expect(proposals).toMatchObject([{ change: { f: 'endSession' } }])
  })

  it('is not deleted under a client that opens it while the deletion waits for invalidations', () => {
    const { bob } = run(
      {
        ann: { 1000: ephemeral, 1100: close },
        eve: { 1010: open, 1020: read, 1030: close },
        bob: { 1120: ephemeral, 3500: read },
      },
      at(ms(1_050), crash('eve')),
    )
    expect(bob).toMatchObject({ type: 'done', request: read })
  })
})

it('a shared holder that expires starts the lock-delay, although another remains', () => {
  const shared = { ...acquire, mode: 'shared' }
  const { eve } = run(
    {
      ann: { 1000: create, 1100: { ...shared, lockDelay: seconds(3) } },
      bob: { 1050: open, 1150: shared, 3000: { type: 'release', path } },
      eve: { 1050: open, 1200: acquire },
    },
    at(ms(1_200), crash('ann')),
  )
  expect(eve).toMatchObject({ value: { lockGeneration: 2 } })
  expect(eve!.at).toBeGreaterThan(4_200)
})

it('a client does not cache that it may not open a file for writing', () => {
  const { ann } = run({
    ann: {
      1000: { ...open, create: { acl: { write: 'nobody' } } },
      1100: open,
      1200: { ...open, mode: 'read' },
    },
  })
  expect(ann).toMatchObject({ type: 'done' })
})

it('a client reads a file that was created again once it has opened it again', () => {
  const { ann } = run({
    ann: { 1000: create, 1300: read, 1400: open, 1500: read },
    bob: { 1100: open, 1150: { type: 'delete', path }, 1200: create },
  })
  expect(ann).toMatchObject({ value: { instance: 3 } })
})

it('a client does not cache what it read through a handle that it has replaced', () => {
  const { ann } = run({
    ann: { 1000: create, 1400: open, 1401: read, 1500: read },
    bob: { 1100: open, 1150: { type: 'delete', path }, 1200: create },
  })
  expect(ann).toMatchObject({ value: { instance: 3 } })
})

it('a file is closed after a close that began while it was being opened again', () => {
  const { ann } = run({ ann: { 1000: create, 1100: open, 1101: close, 1200: read } })
  expect(ann).toMatchObject({ why: `${path} is not open` })
})

it('a late result of an open is reported to its master, which has since restarted', () => {
  const { received } = runUsers(
    chubbyClient,
    chubbyCluster({ servers: 1, masterLease: ms(400) }),
    { ann: { 1000: create }, bob: { 4500: open, 4600: write('new') } },
    [
      at(ms(990), delayMessages({ type: 'returned', by: seconds(2), lasts: ms(50) })),
      at(ms(1_050), crash('n1', { lasts: ms(10) })),
      at(ms(1_050), delayMessages({ type: 'call', by: seconds(9), lasts: seconds(2) })),
    ],
  )
  expect(received.ann).toMatchObject([{ type: 'done' }, { type: 'modified' }])
})

it('a dead client delays a new master by one normal lease if the cell was never busy', () => {
  const { bob } = run(
    { ann: {}, bob: { 1500: create } },
    at(seconds(1), crash('ann')),
    at(seconds(1), crash('n1', { lasts: ms(10) })),
  )
  expect(bob).toMatchObject({ type: 'done' })
})

// Proposals are retried once a second, so one of the two starts has a retry within the clog.
it.each([5_000, 5_500])(
  'a waiter gets the lock if a retried proposal of its acquire succeeds (from %i ms)',
  (time) => {
    const slowCell = chubbyCluster({ servers: 3, masterLease: seconds(2) })
    const { servers } = slowCell
    const { received } = runUsers(
      chubbyClient,
      slowCell,
      {
        ann: { 4000: create, 4600: acquire, [time + 500]: { type: 'release', path } },
        eve: { 4700: open, 4800: acquire },
        bob: { 4700: open, [time + 10]: acquire },
      },
      [
        at(ms(time + 100), isolate('bob', { lasts: ms(2_500) })),
        ...servers.map((node) =>
          at(
            ms(time),
            clog(
              [node],
              servers.filter((other) => other !== node),
              { lasts: ms(1_600) },
            ),
          ),
        ),
      ],
      seconds(10),
    )
    const grants = [...received.bob!, ...received.eve!].filter(
      ({ request }) => (request as { type: string }).type === 'acquire',
    )
    expect(grants).toMatchObject([{ value: { lockGeneration: 2 } }])
  },
)

it.each([5_000, 5_500])(
  'a retried proposal to open a session leaves no session without a lease (from %i ms)',
  (time) => {
    const slowCell = chubbyCluster({ servers: 3, masterLease: seconds(2) })
    const { servers } = slowCell
    const clogs = servers.map((node) =>
      at(
        ms(time),
        clog(
          [node],
          servers.filter((other) => other !== node),
          { lasts: ms(1_600) },
        ),
      ),
    )
    const restart = at(ms(time), crash('ann', { lasts: ms(10) }))
    const { states } = runUsers(
      chubbyClient,
      slowCell,
      { ann: {} },
      [restart, ...clogs],
      seconds(10),
    )
    const replica = servers.map((id) => states[id] as ChubbyReplica).find(({ master }) => master)!
    expect(Object.keys(getDatabase(replica).sessions)).toEqual(
      Object.keys(replica.master!.sessions),
    )
  },
)

describe('chubbyLock', () => {
  const lock = { type: 'lock', name: 'a' }
  const unlock = { type: 'unlock', name: 'a' }
  const runLocks = (scripts: Record<string, Script>) => runUsers(chubbyLock, cell, scripts).received

  it('does not take the grant of a withdrawn request for that of the next', () => {
    const { bob } = runLocks({
      ann: { 1000: lock, 1400: unlock },
      bob: { 1100: lock, 1200: unlock, 1300: lock },
      eve: { 1150: lock, 2000: unlock },
    })
    expect(bob).toMatchObject([{ type: 'unlocked' }, { type: 'locked', token: 4 }])
  })

  it('takes paths as names, and creates their directories', () => {
    const { ann, bob } = runLocks({
      ann: { 1000: { ...lock, name: '/shop/orders/42' } },
      bob: {
        1100: { ...lock, name: '/ls/local/shop/orders/42' },
        1200: { ...lock, name: 'shop/orders' },
      },
    })
    expect([ann, bob]).toMatchObject([[{ name: '/shop/orders/42' }], [{ name: 'shop/orders' }]])
  })
})
