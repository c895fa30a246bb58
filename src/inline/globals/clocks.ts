// Virtual clocks for code that runs inside `simulated()`. An `Incarnation` is a simulated node from
// one start until its next crash. Its `localNow` is its wall clock and `steadyNow` its monotonic
// clock, both in µs.

import { type Micros, seconds } from '../../simulator/kernel/time.ts'
import {
  enforceDeterminismGuard,
  selfGuardingGlobals,
} from '../../simulator/simulation/determinism-guard.ts'
import { findCurrentNode, type Incarnation } from '../incarnation.ts'
import { getCurrentOwner } from '../ownership.ts'
import { type VirtualFunction, wrap, wrapFunctions } from './wrappers.ts'

/** The Unix time at which every run starts, in ms. Programs (`lightcone/host`) see the same. */
const startUnixMs = Date.UTC(2025, 0, 1)

/** A node's uptime when it starts. It is above 0, which libraries take to mean "no timestamp". */
const initialUptime = seconds(1)

/** This many clock reads in one event are taken as a loop that waits for time to pass. */
const clockReadsMax = 1_000_000

function countRead(node: Incarnation): void {
  if (++node.clockReads > clockReadsMax)
    throw node.refuse(
      'waited for the clock in a loop',
      'Time passes only between events: await a timer.',
    )
}

/** Reads the node's wall clock, in Unix ms. */
function readWallClock(node: Incarnation): number {
  countRead(node)
  return startUnixMs + Math.floor(node.instance.localNow / 1_000)
}

function readUptime(node: Incarnation): Micros {
  countRead(node)
  return initialUptime + node.instance.ctx.steadyNow - node.startedAt
}

const hrtime: VirtualFunction = (
  node,
  [[sinceSeconds, sinceNanos] = [0, 0]]: [[number, number]?],
) => {
  const micros = readUptime(node) - seconds(sinceSeconds) - sinceNanos / 1_000
  return [Math.floor(micros / seconds(1)), (micros % seconds(1)) * 1_000]
}

function wrapDate(): void {
  wrapFunctions(Date, 'Date.', { now: readWallClock })
  const original = Date
  const readNow = () => {
    const node = findCurrentNode()
    if (node === null && selfGuardingGlobals.size > 0) enforceDeterminismGuard('Date.now')
    return node === null ? [] : [readWallClock(node)]
  }
  wrap(globalThis, 'Date', {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? readNow() : args, newTarget),
    apply: (target) => String(Reflect.construct(target, readNow())),
  })
  // Cloning libraries detect dates with `value.constructor === Date`.
  if (Date.prototype.constructor === original) Date.prototype.constructor = Date
}

function wrapTimeOrigin(): void {
  if (Object.hasOwn(performance, 'timeOrigin')) return
  const { timeOrigin } = performance
  Object.defineProperty(performance, 'timeOrigin', {
    configurable: true,
    get() {
      const node = getCurrentOwner() as Incarnation | null
      return node === null
        ? timeOrigin
        : startUnixMs + (node.instance.localNow - readUptime(node)) / 1_000
    },
  })
}

/** `Temporal.Now`, of newer Node.js versions, reads the real clock without using `Date`. */
function refuseTemporalClock(): void {
  const { Temporal: temporal } = globalThis as { Temporal?: { readonly Now: object } }
  if (temporal === undefined) return
  for (const name of Object.getOwnPropertyNames(temporal.Now).filter((it) => it !== 'timeZoneId'))
    wrapFunctions(temporal.Now, 'Temporal.Now.', {
      [name]: (node) => {
        throw node.refuse(
          `called Temporal.Now.${name}`,
          'Use Temporal.Instant.fromEpochMilliseconds(Date.now()).',
        )
      },
    })
}

export function wrapClocks(): void {
  wrapDate()
  wrapTimeOrigin()
  refuseTemporalClock()
  wrapFunctions(performance, 'performance.', { now: (node) => readUptime(node) / 1_000 })
  wrapFunctions(process, 'process.', { hrtime, uptime: (node) => readUptime(node) / seconds(1) })
  wrapFunctions(process.hrtime, 'process.hrtime.', {
    bigint: (node) => BigInt(readUptime(node)) * 1_000n,
  })
}
