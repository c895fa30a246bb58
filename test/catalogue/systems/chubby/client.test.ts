import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  crash,
  defineNode,
  ms,
  part,
  Simulation,
  scenario,
  seconds,
} from '../../../../src/engine.ts'
import {
  type ChubbyAnswer,
  chubby,
  chubbyClient,
  type FileRequest,
} from '../../../../src/entries/chubby.ts'

/** A client's requests, by time in ms. */
type Script = Record<number, FileRequest>

const session = part('session', chubbyClient, {
  options: () => ({ servers: ['c1'] }),
  answered({ heard }: { heard: unknown[] }, answer: ChubbyAnswer) {
    heard.push(
      answer.type === 'done' ? answer.value : answer.type === 'refused' ? answer.why : answer.type,
    )
  },
})

const user = defineNode<{ heard: unknown[] }, never, { script: Script }, 'ask'>('user', {
  initial: () => ({ heard: [] }),
  parts: [session],
  boot(_state, ctx) {
    for (const time of Object.keys(ctx.options.script)) ctx.after(ms(Number(time)), 'ask', time)
  },
  timeout: {
    ask: (state, ctx, time) => session.ask(state, ctx, ctx.options.script[Number(time)]!),
  },
})

/** Runs the scripts and returns each client's responses and events. */
function runScripts(scripts: Record<string, Script>, ...faults: unknown[]) {
  const cell = chubby({
    lease: seconds(2),
    longLease: seconds(2),
    sweepAfter: seconds(2),
    masterLease: ms(200),
  })
  const users = Object.entries(scripts).map(([id, script]) => [id, user({ script })] as const)
  const run = new Simulation(
    scenario({
      title: 'Clients of a cell',
      nodes: { c1: cell, ...Object.fromEntries(users) },
      network: { latency: constant(ms(1)) },
      faults: faults as never,
      until: seconds(10),
    }),
    { seed: 1 },
  )
  run.runUntil(seconds(10))
  const states = run.states as unknown as Record<string, { heard: unknown[] }>
  return Object.fromEntries(users.map(([id]) => [id, states[id]!.heard]))
}

const path = '/ls/local/file'
const open = { type: 'open', path } as const
const create = { ...open, create: {} } as const
const ephemeral = { ...open, create: { ephemeral: true } } as const
const read = { type: 'getContentsAndStat', path } as const
const write = { type: 'setContents', path, contents: 'new' } as const
const acquire = { type: 'acquire', path } as const
const release = { type: 'release', path } as const
const failOver = at(seconds(2), crash('c1', { lasts: ms(10) }))

describe('a client', () => {
  it('creates a file whose absence it has cached (§2.7)', () => {
    expect(runScripts({ ann: { 1000: open, 1100: create } }).ann).toEqual([
      `there is no ${path}`,
      2,
    ])
  })

  it('cannot write or lock through a read-only handle (§2.4)', () => {
    const reason = `${path} is open for reading only`
    const { ann } = runScripts(
      { ann: { 1000: { ...create, mode: 'read' }, 1100: write, 1200: acquire, 5000: write } },
      failOver,
    )
    expect(ann!.filter((heard) => heard === reason)).toHaveLength(3)
  })

  it('reads the new contents after a modified event (§2.5)', () => {
    const { ann } = runScripts({
      ann: { 1000: create, 1100: read, 1310: read },
      bob: { 1200: open, 1300: write },
    })
    expect(ann).toMatchObject([2, { contents: '' }, 'modified', { contents: 'new' }])
  })

  it('can only close a file once its sequencer is no longer valid (§2.6)', () => {
    const sequencer = { path, mode: 'exclusive', lockGeneration: 1 } as const
    const { bob } = runScripts({
      ann: { 1000: create, 1100: acquire, 1600: release },
      bob: {
        1200: open,
        1300: { type: 'setSequencer', path, sequencer },
        1400: write,
        1500: read,
        1700: read,
        1800: write,
        1900: { type: 'close', path },
      },
    })
    const reason = 'the lock is held no more'
    expect(bob).toMatchObject([2, null, 2, { contents: 'new' }, reason, reason, null])
  })

  it('gets a lock in request order', () => {
    const { eve, bob } = runScripts({
      ann: { 1000: create, 1100: acquire, 1200: release },
      bob: { 1010: open, 1120: acquire },
      eve: { 1010: open, 1110: acquire, 1220: release, 1230: acquire },
    })
    expect([eve![1], bob![1]]).toMatchObject([{ lockGeneration: 2 }, { lockGeneration: 3 }])
  })

  it('is refused more than 256 kB, and a lock-delay of more than a minute (§2.4, §4.5)', () => {
    const full = 'x'.repeat(256 * 1_024)
    const { ann } = runScripts({
      ann: {
        1000: create,
        1100: { ...write, contents: full },
        1200: { ...write, contents: `${full}x` },
        1300: { ...acquire, lockDelay: seconds(61) },
      },
    })
    expect(ann).toEqual([
      2,
      2,
      'a file holds 256 kB at most',
      'a lock-delay lasts a minute at most',
    ])
  })
})

describe('after a change of master (§2.9)', () => {
  it('clients get a failover event, and events for later changes', () => {
    const { ann } = runScripts(
      { ann: { 1000: create }, bob: { 1100: open, 5000: write } },
      failOver,
    )
    expect(ann).toEqual([2, 'failOver', 'modified'])
  })

  it("a crashed client's lock is free after its lease and its lock-delay", () => {
    const attempt = { type: 'tryAcquire', path } as const
    const { bob } = runScripts(
      {
        ann: { 1000: create, 1100: { ...acquire, lockDelay: seconds(3) } },
        bob: { 5500: open, 6000: attempt, 9000: attempt },
      },
      failOver,
      at(seconds(2), crash('ann')),
    )
    expect(bob).toMatchObject([2, 'locked', { lockGeneration: 2 }])
  })

  it('a handle does not pass to another file of the same name', () => {
    const bob = { 1100: open, 1200: { type: 'delete', path }, 1300: create } as const
    expect(runScripts({ ann: { 1000: create, 5000: read }, bob }, failOver).ann!.at(-1)).toBe(
      `${path} is gone`,
    )
  })

  it.each([
    ['stays while its owner lives', 'bob', 2],
    ['is deleted if its owner has crashed', 'ann', `there is no ${path}`],
  ])('an ephemeral file %s', (_, dead, found) => {
    const { eve } = runScripts(
      { ann: { 1000: ephemeral }, bob: {}, eve: { 9000: open } },
      failOver,
      at(seconds(2), crash(dead)),
    )
    expect(eve).toEqual([found])
  })
})
