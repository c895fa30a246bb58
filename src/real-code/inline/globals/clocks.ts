// Virtual clocks for code that runs inside `simulated()`. An `Incarnation` is a simulated node from
// one start until its next crash. Its `localNow` is its wall clock and `steadyNow` its monotonic
// clock, both in µs.

import buffer from 'node:buffer'
import os from 'node:os'
import perfHooks, {
  type EventLoopUtilization,
  performance as realPerformance,
} from 'node:perf_hooks'
import { createClockReaders, findTemporal } from '../../../platform/corpus/region/temporal.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { epoch } from '../../../simulator/kernel/epoch.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import {
  enforceDeterminismGuard,
  selfGuardingGlobals,
} from '../../../simulator/simulation/determinism-guard.ts'
import { findCurrentNode, type Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrap, wrapFunctions, wrapGetter } from '../node/wrappers.ts'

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
export function readWallClock(node: Incarnation): number {
  countRead(node)
  return node.run.frozenTime ?? epoch + Math.floor(node.instance.localNow / 1_000)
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
    if (node === null && selfGuardingGlobals) enforceDeterminismGuard('Date.now')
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

/** Without the option `lastModified`, a `File` reads the real clock without using `Date`. */
function wrapFile(): void {
  const { File: original } = buffer
  wrap(buffer, 'File', {
    construct(target, args, newTarget) {
      const node = findCurrentNode()
      if (node !== null && args.length >= 2) {
        const { type, endings, lastModified = readWallClock(node) } = args[2] ?? {}
        args[2] = { type, endings, lastModified }
      }
      return Reflect.construct(target, args, newTarget)
    },
  })
  original.prototype.constructor = buffer.File
  if (Object.is(globalThis.File, original)) Reflect.set(globalThis, 'File', buffer.File)
}

const readMillis = (node: Incarnation) => readUptime(node) / 1_000

const eventTimes = new WeakMap<Event, number>()

/** Code takes no virtual time, so the loop is always idle. The arguments are earlier results. */
const eventLoopUtilization: VirtualFunction = (node, [first, second]: EventLoopUtilization[]) => ({
  idle: first && second ? first.idle - second.idle : readMillis(node) - (first?.idle ?? 0),
  active: 0,
  utilization: 0,
})

function wrapPerformance(): void {
  wrapFunctions(perfHooks, 'perf_hooks.', {
    eventLoopUtilization,
    createSlidingWindowHistogram(node, [options]: unknown[], callOriginal) {
      if (Object(options).chunkDuration === undefined) return callOriginal()
      throw node.refuse(
        'created a histogram with chunkDuration',
        'Use recordsPerChunk, which needs no clock.',
      )
    },
  })
  const histogram = perfHooks.createHistogram({ highest: 2, figures: 1 })
  wrapFunctions(Object.getPrototypeOf(histogram), 'RecordableHistogram.', {
    recordDelta(node) {
      throw node.refuse('called recordDelta', 'Record a difference of process.hrtime.bigint().')
    },
  })
  wrapFunctions(perfHooks.PerformanceObserver.prototype, 'PerformanceObserver.', {
    observe(node, _args, callOriginal, observer: { disconnect(): void }) {
      node.run.cleanups.push(() => observer.disconnect())
      return callOriginal()
    },
  })
  wrapGetter(
    Object.getPrototypeOf(realPerformance),
    'timeOrigin',
    (node) => epoch + (node.instance.localNow - readUptime(node)) / 1_000,
  )
  // As in programs, an event has the time at which it is first read.
  wrapGetter(Event.prototype, 'timeStamp', (node, _, event: Event) =>
    getOrCreate(eventTimes, event, () => readMillis(node)),
  )
  wrapFunctions(performance, 'performance.', {
    now: readMillis,
    eventLoopUtilization,
    mark(node, args: [string, { startTime?: number }?], callOriginal) {
      args[1] = { ...args[1], startTime: args[1]?.startTime ?? readMillis(node) }
      node.run.cleanups.push(() => performance.clearMarks(args[0]))
      return callOriginal()
    },
    measure(node, args: [string, unknown?, unknown?], callOriginal) {
      const [name, from, to] = args
      const range = typeof from === 'string' ? { start: from } : Object(from)
      if ((to ?? range.end ?? range.duration) === undefined)
        args[1] = { ...range, end: readMillis(node) }
      node.run.cleanups.push(() => performance.clearMeasures(name))
      return callOriginal()
    },
  })
}

/** Without an argument, a date format reads the real clock without using `Date`. */
export function wrapDateFormats(realm = globalThis): void {
  const { prototype } = realm.Intl.DateTimeFormat
  wrapGetter(
    prototype,
    'format',
    (_, format: (date: unknown) => string) => (date: unknown) =>
      format(date === undefined ? Date.now() : date),
  )
  wrapFunctions(prototype, 'Intl.DateTimeFormat.', {
    formatToParts(node, args: unknown[], callOriginal) {
      if (args[0] === undefined) args[0] = readWallClock(node)
      return callOriginal()
    },
  })
}

/** In a handler, the clock is forbidden also in Jest's sandbox, where the guard sets no traps. */
export function wrapTemporalClock(realm = globalThis): void {
  const temporal = findTemporal(realm)
  if (temporal === undefined) return
  // The replay of a failure from another region replaces `timeZoneId`.
  const readers = createClockReaders(temporal, () => temporal.Now.timeZoneId())
  for (const [name, read] of Object.entries(readers))
    wrap(temporal.Now, name, {
      apply(original, self, args) {
        const node = findCurrentNode()
        if (node !== null) return read(readWallClock(node), args[0])
        enforceDeterminismGuard(`Temporal.Now.${name}`)
        return Reflect.apply(original, self, args)
      },
    })
}

export function wrapClocks(): void {
  wrapDate()
  wrapDateFormats()
  wrapFile()
  wrapPerformance()
  wrapTemporalClock()
  const uptime = (node: Incarnation) => readUptime(node) / seconds(1)
  wrapFunctions(os, 'os.', { uptime })
  wrapFunctions(process, 'process.', { hrtime, uptime })
  wrapFunctions(process.hrtime, 'process.hrtime.', {
    bigint: (node) => BigInt(readUptime(node)) * 1_000n,
  })
}
