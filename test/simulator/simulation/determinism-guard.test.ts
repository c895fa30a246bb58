import nodeCrypto from 'node:crypto'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  resetTraps,
  withDeterminismGuard,
} from '../../../src/simulator/simulation/determinism-guard.ts'

const calls: [name: string, call: () => unknown, instead: string][] = [
  ['Math.random', () => Math.random(), 'ctx.random'],
  ['Date.now', () => Date.now(), 'ctx.now'],
  ['new Date()', () => new Date(), 'ctx.now'],
  ['new Date()', () => Date(), 'ctx.now'],
  ['performance.now', () => performance.now(), 'ctx.now'],
  [
    'setTimeout',
    () => setTimeout(() => {}, 0),
    'ctx.after(delay, timeout), or ctx.sleep(delay) in a program',
  ],
  [
    'setInterval',
    () => setInterval(() => {}, 9),
    'ctx.after(delay, timeout), set again in its handler',
  ],
  ['setImmediate', () => setImmediate(() => {}), 'ctx.after(0, timeout)'],
  ['queueMicrotask', () => queueMicrotask(() => {}), 'ctx.after(0, timeout)'],
  ['fetch', () => fetch('http://localhost'), 'ctx.send(to, message)'],
  ['process.nextTick', () => process.nextTick(() => {}), 'ctx.after(0, timeout)'],
  ['process.hrtime', () => process.hrtime(), 'ctx.now'],
  ['process.hrtime', () => process.hrtime.bigint(), 'ctx.now'],
  ['process.uptime', () => process.uptime(), 'ctx.now'],
  ['crypto.randomUUID', () => crypto.randomUUID(), 'ctx.random'],
  ['crypto.getRandomValues', () => crypto.getRandomValues(new Uint8Array(1)), 'ctx.random'],
  ['crypto.randomUUID', () => nodeCrypto.randomUUID(), 'ctx.random'],
  ['crypto.randomUUIDv7', () => nodeCrypto.randomUUIDv7(), 'ctx.random and ctx.now'],
  ['crypto.randomBytes', () => nodeCrypto.randomBytes(1), 'ctx.random'],
  ['crypto.randomFillSync', () => nodeCrypto.randomFillSync(new Uint8Array(1)), 'ctx.random'],
  ['crypto.randomInt', () => nodeCrypto.randomInt(2), 'ctx.random'],
  ['process.threadCpuUsage', () => process.threadCpuUsage(), 'ctx.now'],
  // The path is invalid, so that the original would throw too.
  ['process.execve', () => process.execve!(null as never), 'ctx.send(to, message)'],
]

for (const name of Object.getOwnPropertyNames(Temporal.Now).filter((it) => it !== 'timeZoneId'))
  calls.push([`Temporal.Now.${name}`, () => Temporal.Now[name](), 'ctx.now'])

describe('simulated code', () => {
  it.each(calls)(
    'that calls %s (%s) gets an error that names the alternative',
    (name, call, alternative) => {
      expect(() => withDeterminismGuard(call)).toThrow(
        `Expected simulated code to be deterministic, but it called ${name}; use ${alternative}.`,
      )
    },
  )

  it('may create dates with explicit times', () => {
    const text = withDeterminismGuard(() => [
      new Date(0).toISOString(),
      Date.UTC(2000, 0, 1),
      new Date(0) instanceof Date,
    ])
    expect(text).toEqual(['1970-01-01T00:00:00.000Z', 946_684_800_000, true])
  })

  it('has the globals restored afterwards, also after an error or a nested run', () => {
    const before = [Math.random, Date, Date.now, setTimeout, process.hrtime, queueMicrotask]
    expect(() =>
      withDeterminismGuard(() => {
        throw new Error('from within')
      }),
    ).toThrow('from within')
    withDeterminismGuard(() => {
      withDeterminismGuard(() => 1)
      expect(() => Math.random()).toThrow('ctx.random')
    })
    expect([Math.random, Date, Date.now, setTimeout, process.hrtime, queueMicrotask]).toEqual(
      before,
    )
    expect(performance.now()).toBeGreaterThan(0)
    expect(crypto.randomUUID()).toHaveLength(36)
  })

  it('has node:crypto restored if a polyfill has made it the global crypto', () => {
    const { randomUUID } = nodeCrypto
    const original = Object.getOwnPropertyDescriptor(globalThis, 'crypto')!
    onTestFinished(() => {
      Object.defineProperty(globalThis, 'crypto', original)
      resetTraps()
    })
    Object.defineProperty(globalThis, 'crypto', { value: nodeCrypto })
    resetTraps()
    withDeterminismGuard(() => expect(() => crypto.randomUUID()).toThrow('ctx.random'))
    expect(nodeCrypto.randomUUID).toBe(randomUUID)
  })
})
