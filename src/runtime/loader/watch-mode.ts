// Vitest re-runs a test when a file that it imports is saved. A program is read, not imported, so
// its files are added to vitest's module graph here. Vitest has no public API for that: this uses
// the call with which its workers report natively imported modules, from version 4.1 on.
import { isInstalled } from '../../compiler/files.ts'

interface VitestWorker {
  readonly filepath?: string
  readonly config?: { readonly watch?: boolean }
  readonly rpc?: { ensureModuleGraphEntry(file: string, importer: string): Promise<void> }
}

const reported = new WeakMap<VitestWorker, Set<string>>()

/**
 * Makes `vitest --watch` re-run the current test file when `path` changes. Elsewhere it does
 * nothing.
 */
export function watchFile(path: string): void {
  const worker = (globalThis as { __vitest_worker__?: VitestWorker }).__vitest_worker__
  if (!worker?.config?.watch || worker.filepath === undefined || isInstalled(path)) return
  const { filepath, rpc } = worker
  const known = reported.get(worker) ?? new Set()
  const edge = `${filepath}\n${path}`
  if (known.has(edge)) return
  reported.set(worker, known.add(edge))
  // After the run, during which timers and process.nextTick belong to the simulation.
  Promise.resolve()
    .then(() => rpc?.ensureModuleGraphEntry(path.replaceAll('\\', '/'), filepath))
    .catch(() => undefined)
}
