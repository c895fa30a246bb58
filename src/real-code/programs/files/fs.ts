import { promisify } from 'node:util'
import { requireFunction, toCallbackArgs } from '../builtins/callbacks.ts'
import { currentProcess } from '../emulated-process.ts'
import { Dir, getRemovalArgs } from './directory-operations.ts'
import { callSync, callWithCallback, callWithPromise, fsOperations } from './dispatch.ts'
import { fileConstants } from './file-constants.ts'
import { createReadStream, createWriteStream, ReadStream, WriteStream } from './file-streams.ts'
import { watch } from './file-watcher.ts'
import { requireRmdirOptions } from './metadata-operations.ts'
import { getOpenFiles, type Path } from './open-files.ts'
import { unwatchFile, watchFile } from './stat-watcher.ts'
import { Dirent, Stats } from './stats.ts'

/** Returns the synchronous and callback forms of an `fs` operation, with their export names. */
function createExports(name: string): [string, unknown][] {
  const syncForm = (...args: unknown[]) => callSync(name, args)
  const callbackForm = (...args: unknown[]) => {
    const callback = name === 'close' ? (args[1] ?? (() => {})) : args.pop()
    requireFunction(callback)
    if (name === 'rmdir') requireRmdirOptions(args[1])
    callWithCallback(name, args, callback)
  }
  Object.assign(callbackForm, {
    [promisify.custom]: (...args: unknown[]) => callWithPromise(name, args),
  })
  if (name === 'realpath')
    for (const form of [syncForm, callbackForm]) Object.assign(form, { native: form })
  return [
    [`${name}Sync`, syncForm],
    [name, callbackForm],
  ]
}

/** `node:fs`. */
export const fs = {
  ...Object.fromEntries(Object.keys(fsOperations).flatMap(createExports)),
  constants: fileConstants,
  mkdtempDisposableSync(...args: unknown[]): object {
    const path = callSync('mkdtemp', args) as string
    const removal = getRemovalArgs(path)
    const remove = () => callSync('rm', removal)
    return { path, remove, [Symbol.dispose]: remove }
  },
  Dir,
  Dirent,
  Stats,
  ReadStream,
  WriteStream,
  createReadStream,
  createWriteStream,
  FileReadStream: ReadStream,
  FileWriteStream: WriteStream,
  watch,
  watchFile,
  unwatchFile,
  existsSync(path?: Path): boolean {
    const exists = Boolean(toCallbackArgs(() => getOpenFiles().exists(path!))[1])
    const owner = currentProcess()
    owner.describer?.files.noteExistenceCheck(path, exists, owner.isProbing)
    return exists
  },
  exists: Object.assign(
    (path: Path, callback: (exists: boolean) => void) =>
      callWithCallback('access', [path], (error) => callback(!error)),
    {
      [promisify.custom]: (path: Path) =>
        callWithPromise('access', [path]).then(
          () => true,
          () => false,
        ),
    },
  ),
}
