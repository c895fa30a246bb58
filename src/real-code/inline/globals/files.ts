// The real file system inside `simulated()`. Nodes may read installed packages, which do not change
// during a test, and a package may find out which build of its addon fits the machine. A clean-up
// hook may also change files. Modules may read as they load, and their loaders may write caches.
// Everything else is refused. An asynchronous call is carried out by its synchronous twin, and takes
// no virtual time, so a run is the same whether or not a package has cached the result.

import fs from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isInstalled } from '../../../platform/compiler/files.ts'
import { beginCacheWrite, isLoadingModule } from '../module-loaders.ts'
import { isInFinishHook } from '../node/finish-hooks.ts'
import { type Incarnation, programAdvice } from '../node/incarnation.ts'
import { wrapFunctions } from '../node/wrappers.ts'
import { runOutsideNodes } from '../run/ownership.ts'
import { captureStack, listUserAndPackageFrames } from '../stack-frames.ts'
import { listFunctions } from './real-io.ts'

const readers = new Set([
  'access',
  'exists',
  'lstat',
  'readFile',
  'readdir',
  'readlink',
  'realpath',
  'stat',
])

/** The results of these differ from those of their synchronous twins. */
const withoutTwin = new Set([
  'exists',
  'glob',
  'open',
  'opendir',
  'read',
  'readv',
  'write',
  'writev',
])

/** These show whether the C library is glibc or musl. A package may load its addon at first use. */
const libcFiles = new Set(['/proc/self/maps', '/usr/bin/ldd', '/etc/alpine-release'])

function isLibcProbe(file: string): boolean {
  return libcFiles.has(file) && isInstalled(listUserAndPackageFrames(captureStack())[0] ?? '')
}

function isPackageRead(name: string, [path, options]: unknown[]): boolean {
  if (!readers.has(name) || ((options as { flag?: unknown })?.flag ?? 'r') !== 'r') return false
  const file = path instanceof URL ? fileURLToPath(path) : path
  return typeof file === 'string' && (isInstalled(resolve(file)) || isLibcProbe(file))
}

const isAllowed = (name: string, args: unknown[]) => isInFinishHook() || isPackageRead(name, args)

/**
 * A loader such as tsx writes its cache in the background, in several steps. The first is real, so
 * the others follow after the slice, outside the runs. No run waits for them.
 */
const isCacheWrite = (name: string) => !readers.has(name) && beginCacheWrite()

/** @throws UsageError if the call is not allowed. */
function callTwin(
  node: Incarnation,
  prefix: string,
  name: string,
  args: unknown[],
): Promise<unknown> {
  const twin = withoutTwin.has(name) ? undefined : Reflect.get(fs, `${name}Sync`)
  if (twin === undefined || !isAllowed(name, args))
    throw node.refuse(`called ${prefix}${name}`, programAdvice)
  return new Promise((settle) => settle(runOutsideNodes(() => twin(...args))))
}

export function wrapFiles(): void {
  for (const name of listFunctions(fs.promises))
    wrapFunctions(fs.promises, 'fs.promises.', {
      [name]: (node, args, callOriginal) =>
        isCacheWrite(name)
          ? runOutsideNodes(callOriginal)
          : callTwin(node, 'fs.promises.', name, args),
    })
  for (const name of listFunctions(fs))
    wrapFunctions(fs, 'fs.', {
      [name](node, args: unknown[], callOriginal) {
        if (name.endsWith('Sync')) {
          if (isAllowed(name.slice(0, -'Sync'.length), args)) return runOutsideNodes(callOriginal)
          // A module may read as it loads. `native-io.ts` refuses its writes.
          if (isLoadingModule()) return callOriginal()
          throw node.refuse(`called fs.${name}`, programAdvice)
        }
        if (isCacheWrite(name)) return runOutsideNodes(callOriginal)
        const done = args.at(-1) as (error: unknown, result?: unknown) => void
        callTwin(node, 'fs.', name, args.slice(0, -1)).then((result) => done(null, result), done)
        return undefined
      },
    })
}
