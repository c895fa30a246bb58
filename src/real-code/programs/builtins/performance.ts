// `performance` and `node:perf_hooks`. Code takes no virtual time, so the event loop is never late
// and no garbage collection is observed.

import { createHistogram } from 'node:perf_hooks'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { perProcess, unsupported } from '../emulated-process.ts'
import { now, uptime } from './clocks.ts'
import { SKIP_ADVICE } from './missing-members.ts'
import { timers } from './timers.ts'

interface Entry {
  readonly name: string
  readonly entryType: 'mark' | 'measure'
  /** In ms since the process started. */
  readonly startTime: number
  readonly duration: number
  readonly detail: unknown
}

/** A time in ms, or the name of a mark. */
type TimeOrMark = number | string | undefined

interface MeasureOptions {
  readonly start?: TimeOrMark
  readonly end?: TimeOrMark
  readonly duration?: number
  readonly detail?: unknown
}

function createEntryList(getAll: () => readonly Entry[]) {
  const getEntries = () => getAll().toSorted((a, b) => a.startTime - b.startTime)
  return {
    getEntries,
    getEntriesByType: (type: string) => getEntries().filter(({ entryType }) => entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      getEntries().filter(
        (entry) => entry.name === name && (type ?? entry.entryType) === entry.entryType,
      ),
  }
}

/** The function with which each observer of a process receives an entry. */
const getObservers = perProcess(() => new Map<object, (entry: Entry) => void>())

class PerformanceObserver {
  static readonly supportedEntryTypes = ['gc', 'mark', 'measure']
  readonly #callback: (list: object, observer: this) => void
  readonly #types = new Set<string | undefined>()
  readonly #waiting: Entry[] = []

  constructor(callback: (list: object, observer: unknown) => void) {
    this.#callback = callback
  }

  observe({
    type,
    entryTypes = [type],
  }: {
    type?: string
    entryTypes?: (string | undefined)[]
  }): void {
    for (const observed of entryTypes) this.#types.add(observed)
    getObservers().set(this, (entry) => {
      if (this.#types.has(entry.entryType) && this.#waiting.push(entry) === 1)
        timers.setImmediate(() => this.#notify())
    })
  }

  disconnect(): void {
    getObservers().delete(this)
    this.#types.clear()
    this.takeRecords()
  }

  takeRecords(): Entry[] {
    return this.#waiting.splice(0)
  }

  #notify(): void {
    const entries = this.takeRecords()
    if (entries.length > 0)
      this.#callback(
        createEntryList(() => entries),
        this,
      )
  }
}

const eventLoopUtilization = () => ({ idle: uptime(), active: 0, utilization: 0 })

const refusedMethods = fromKeys(
  ['timerify', 'addEventListener', 'removeEventListener', 'dispatchEvent'],
  (name) => unsupported(`performance.${name}`, SKIP_ADVICE),
)

export const getPerformance = perProcess(() => {
  let entries: Entry[] = []
  const add = (entry: Entry) => {
    entries.push(entry)
    for (const notify of getObservers().values()) notify(entry)
    return entry
  }
  const toTime = (timeOrMark: TimeOrMark) => {
    if (typeof timeOrMark !== 'string') return timeOrMark
    const mark = entries.findLast(
      ({ name, entryType }) => name === timeOrMark && entryType === 'mark',
    )
    if (mark) return mark.startTime
    throw new DOMException(`The "${timeOrMark}" performance mark has not been set`, 'SyntaxError')
  }
  const createClear = (type: Entry['entryType']) => (name?: string) => {
    entries = entries.filter(
      (entry) => entry.entryType !== type || (name ?? entry.name) !== entry.name,
    )
  }
  return {
    ...createEntryList(() => entries),
    now: uptime,
    timeOrigin: now() - uptime(),
    mark: (name: string, { startTime = uptime(), detail = null }: Partial<Entry> = {}) =>
      add({ name, entryType: 'mark', startTime, duration: 0, detail }),
    measure(name: string, from?: string | MeasureOptions, to?: string): Entry {
      const options = typeof from === 'object' ? from : { start: from, end: to }
      const { duration, detail = null } = options
      const start = toTime(options.start)
      const hasLength = start !== undefined && duration !== undefined
      const end = toTime(options.end) ?? (hasLength ? start + duration : uptime())
      const startTime = start ?? (duration === undefined ? 0 : end - duration)
      return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail })
    },
    clearMarks: createClear('mark'),
    clearMeasures: createClear('measure'),
    // `undici` reports each request to this.
    markResourceTiming() {},
    clearResourceTimings() {},
    setResourceTimingBufferSize() {},
    eventLoopUtilization,
    toJSON() {
      return { timeOrigin: this.timeOrigin, eventLoopUtilization: eventLoopUtilization() }
    },
    ...refusedMethods,
  }
})

/**
 * Returns a histogram of the intervals of a timer of `resolution` ms, in ns. They are all exact, so
 * it holds one sample instead of adding an event for each.
 */
function monitorEventLoopDelay({ resolution = 10 } = {}): object {
  const histogram = createHistogram()
  const reset = histogram.reset.bind(histogram)
  let isEnabled = false
  const setEnabled = (enables: boolean) => {
    const changes = isEnabled !== enables
    isEnabled = enables
    if (enables && histogram.count === 0) histogram.record(resolution * 1_000_000)
    return changes
  }
  return Object.assign(histogram, {
    enable: () => setEnabled(true),
    disable: () => setEnabled(false),
    [Symbol.dispose]: () => setEnabled(false),
    reset() {
      reset()
      setEnabled(isEnabled)
    },
  })
}

export const perfHooks = { PerformanceObserver, monitorEventLoopDelay, eventLoopUtilization }
