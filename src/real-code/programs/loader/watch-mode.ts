// Vitest re-runs a test when a file that it imports is saved. Programs are read, not imported, so
// this module adds their files to vitest's module graph. Vitest has no public API for that, so it
// uses the internal RPC by which workers report natively imported modules.
import { isInstalled } from '../../../platform/compiler/files.ts'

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
  // Defer until the run has ended, because the simulation replaces timers and process.nextTick.
  Promise.resolve()
    .then(() => rpc?.ensureModuleGraphEntry(path.replaceAll('\\', '/'), filepath))
    .catch(() => undefined)
}
