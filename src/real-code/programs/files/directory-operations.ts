// The `fs` operations that walk directories: `opendir` and `cp`.

import { posix } from 'node:path'
import { createCodedError } from '../../shared/system-error.ts'
import { type Callback, promisify, withOptionalCallback } from '../builtins/callbacks.ts'
import { currentProcess } from '../emulated-process.ts'
import { type Coroutine, EmulatedAsyncGenerator, Yielded } from '../loop/coroutines.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { contentOperations } from './content-operations.ts'
import type { IoSteps } from './io-steps.ts'
import { metadataReads, metadataWrites } from './metadata-operations.ts'
import { getOpenFiles, type Path, pathToString } from './open-files.ts'

/** `fs.Dir`. It lists the entries that existed when it was opened. */
export class Dir {
  readonly path: Path
  /** The entries not yet read; `null` once closed. */
  #entries: unknown[] | null

  constructor(path: Path, entries: unknown[]) {
    this.path = path
    this.#entries = entries
  }

  readSync(): unknown {
    return this.#requireOpen().shift() ?? null
  }

  closeSync(): void {
    this.#requireOpen()
    this.#entries = null
  }

  read(callback?: Callback): unknown {
    return runLater(() => this.readSync(), callback)
  }

  close(callback?: Callback): unknown {
    return runLater(() => this.closeSync(), callback)
  }

  [Symbol.dispose](): void {
    this.#entries = null
  }

  [Symbol.asyncDispose](): unknown {
    return this.#entries === null ? TypedEmulatedPromise.resolve() : this.close()
  }

  [Symbol.asyncIterator](): EmulatedAsyncGenerator {
    return new EmulatedAsyncGenerator(this.#iterate())
  }

  *#iterate(): Coroutine<void> {
    try {
      for (let entry = yield this.read(); entry !== null; entry = yield this.read())
        yield new Yielded(entry)
    } finally {
      this.#entries = null
    }
  }

  #requireOpen(): unknown[] {
    if (this.#entries === null)
      throw createCodedError('ERR_DIR_CLOSED', 'Directory handle was closed')
    return this.#entries
  }
}

/** Reports a result to the callback or, without one, through a promise. */
function runLater(work: () => unknown, callback: Callback | undefined): unknown {
  const start = withOptionalCallback('fs.Dir', work)
  return callback ? start(callback) : promisify(start)()
}

function* opendir(path: Path, options?: { readonly recursive?: boolean }): IoSteps<Dir> {
  // Each `yield` waits for one simulated disk operation of that kind.
  yield 'read'
  getOpenFiles().resolveDirectory(path, 'opendir')
  const recursive = options?.recursive === true
  return new Dir(path, metadataReads.readdir(path, { withFileTypes: true, recursive }))
}

/** Returns the arguments with which `rm` removes a temporary folder, also after a `chdir`. */
export function getRemovalArgs(folder: string): unknown[] {
  return [posix.resolve(getOpenFiles().cwd, folder), { recursive: true, force: true }]
}

interface CopyOptions {
  readonly recursive?: boolean
  readonly force?: boolean
  readonly errorOnExist?: boolean
  readonly dereference?: boolean
  readonly filter?: (from: string, to: string) => unknown
}

function* cp(source: Path, destination: Path, options: CopyOptions = {}): IoSteps<void> {
  const { recursive, force = true, errorOnExist, dereference = false, filter } = options
  const files = getOpenFiles()
  const from = pathToString(source)
  const to = pathToString(destination)
  const isSelected = filter?.(from, to) ?? true
  if (typeof isSelected === 'object')
    currentProcess().abortUnsupported('an async filter of fs.cp', 'return a boolean from it')
  if (!isSelected) return
  yield 'read'
  const { inode, path } = files.resolveExisting(from, 'lstat', dereference)
  if (`${posix.resolve(files.cwd, to)}/`.startsWith(`${path}/`))
    throw createCodedError('ERR_FS_CP_EINVAL', `Cannot copy ${from} into itself`)
  if (inode.kind === 'directory') {
    if (!recursive)
      throw createCodedError('ERR_FS_EISDIR', `Recursive option is required to copy ${from}`)
    metadataWrites.mkdir(to, { recursive: true })
    for (const name of [...inode.entries.keys()].sort())
      yield* cp(posix.join(from, name), posix.join(to, name), options)
    return
  }
  if (files.peek(to, false) && !force) {
    if (errorOnExist) throw createCodedError('ERR_FS_CP_EEXIST', `${to} already exists`)
    return
  }
  metadataWrites.mkdir(posix.dirname(to), { recursive: true })
  metadataWrites.rm(to, { force: true })
  if (inode.kind === 'link') metadataWrites.symlink(posix.resolve(path, '..', inode.target), to)
  else yield* contentOperations.copyFile(from, to)
}

export const directoryOperations = { opendir, cp }
