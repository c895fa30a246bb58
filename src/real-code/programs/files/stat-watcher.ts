// `fs.watchFile`, which polls a file's attributes on virtual time.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { requireFunction } from '../builtins/callbacks.ts'
import { EventEmitter } from '../builtins/events.ts'
import { path as pathModule } from '../builtins/process.ts'
import { timers } from '../builtins/timers.ts'
import { perProcess } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import { Inode } from './inode.ts'
import { getOpenFiles, type Path, pathToString } from './open-files.ts'
import { Stats } from './stats.ts'

interface PollOptions {
  readonly persistent?: boolean
  /** In ms. */
  readonly interval?: number
  readonly bigint?: boolean
}

const COMPARED_FIELDS = ['ino', 'mode', 'size', 'mtimeMs']

/** Stands for a missing file, whose number, size and times are reported as 0. */
const missingFile = new Inode('file', 0, 0)

class StatWatcher extends withHandleRef(EventEmitter) {
  readonly #timer: { close(): void }

  constructor(path: string, { persistent = true, interval = 5_007, bigint }: PollOptions) {
    super()
    const readStats = () => new Stats(getOpenFiles().peek(path) ?? missingFile, bigint)
    let current = readStats()
    const poll = () => {
      const previous = current
      current = readStats()
      if (COMPARED_FIELDS.some((key) => Reflect.get(current, key) !== Reflect.get(previous, key)))
        this.emit('change', current, previous)
    }
    if (!getOpenFiles().peek(path)) nextTick(() => this.emit('change', current, current))
    this.#timer = timers.setInterval(poll, interval).unref()
    this[handleRef].setRef(persistent)
    this[handleRef].setActive(true)
  }

  stop(): void {
    this.#timer.close()
    this[handleRef].setActive(false)
  }
}

const getWatchers = perProcess(() => new Map<string, StatWatcher>())

/** `fs.watchFile(file[, options], listener)`. */
export function watchFile(file: Path, ...rest: unknown[]): StatWatcher {
  const listener = rest.pop()
  requireFunction(listener)
  const path = pathModule.resolve(pathToString(file))
  const watcher = getOrCreate(getWatchers(), path, () => new StatWatcher(path, rest[0] ?? {}))
  return watcher.on('change', listener)
}

export function unwatchFile(file: Path, listener?: () => void): void {
  const path = pathModule.resolve(pathToString(file))
  const watcher = getWatchers().get(path)
  if (listener && watcher?.off('change', listener).listenerCount('change')) return
  watcher?.stop()
  getWatchers().delete(path)
}
