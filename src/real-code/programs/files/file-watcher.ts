import { posix } from 'node:path'
import { EventEmitter } from '../builtins/events.ts'
import { currentProcess } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import type { Inode } from './inode.ts'
import { getOpenFiles, type Path } from './open-files.ts'
import type { VolumeWatcher } from './volume.ts'

/** Virtual time until a watcher learns of a change, in µs. */
const NOTIFICATION_LATENCY = 100

interface WatchOptions {
  readonly persistent?: boolean
  readonly recursive?: boolean
  readonly signal?: AbortSignal
}

/** Returns the path of an inode below a directory, if it has one. */
function findPath(directory: Inode, target: Inode, isRecursive: boolean): string | undefined {
  for (const [name, child] of directory.entries) {
    if (child === target) return name
    const inner = isRecursive ? findPath(child, target, true) : undefined
    if (inner !== undefined) return `${name}/${inner}`
  }
  return undefined
}

/**
 * The result of `fs.watch`. As with inotify, it follows an inode: `change` reports a write or
 * truncation, and `rename` a name that was added or removed.
 */
class FSWatcher extends withHandleRef(EventEmitter) {
  readonly #watchers = getOpenFiles().volume.watchers
  readonly #watcher: VolumeWatcher

  constructor(path: Path, { persistent = true, recursive = false, signal }: WatchOptions) {
    super()
    const { inode: watched, name } = getOpenFiles().resolveExisting(path, 'watch')
    this.#watcher = {
      onContentChange: (inode) =>
        this.#notify('change', inode === watched ? name : findPath(watched, inode, recursive)),
      onEntryChange: (entry, previous) => {
        const { directory } = entry
        const folder = directory === watched ? '' : recursive && findPath(watched, directory, true)
        if (typeof folder === 'string') this.#notify('rename', posix.join(folder, entry.name))
        else if (previous === watched) this.#notify('rename', name)
      },
    }
    this.#watchers.add(this.#watcher)
    this[handleRef].setRef(persistent)
    this[handleRef].setActive(true)
    signal?.addEventListener('abort', () => this.close())
  }

  close(): void {
    if (!this.#watchers.delete(this.#watcher)) return
    this[handleRef].setActive(false)
    nextTick(() => this.emit('close'))
  }

  #notify(type: 'change' | 'rename', filename: string | undefined): void {
    if (filename === undefined) return
    currentProcess().schedule('system', NOTIFICATION_LATENCY, () => {
      if (this.#watchers.has(this.#watcher)) this.emit('change', type, filename)
    })
  }
}

/** `fs.watch(path[, options][, listener])`. */
export function watch(path: Path, ...rest: unknown[]): FSWatcher {
  const watcher = new FSWatcher(path, typeof rest[0] === 'object' ? (rest[0] ?? {}) : {})
  const listener = rest.at(-1)
  return typeof listener === 'function' ? watcher.on('change', listener as () => void) : watcher
}
