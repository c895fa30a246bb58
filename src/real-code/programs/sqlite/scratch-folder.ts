import { randomUUID } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { startCleaner } from '../../../platform/processes/cleaner.ts'

/**
 * Removes a folder when its input closes. `rmSync` may stop without an error if a file vanishes
 * meanwhile, as a journal does when a terminated thread's database is closed.
 */
const CLEANER_SCRIPT = `process.stdin.resume().on('close', () => {
  const [fs, folder] = [require('node:fs'), process.argv[1]]
  for (let attempt = 0; attempt < 9 && fs.existsSync(folder); attempt++)
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 9 })
})`

/** Drawn on import, because randomness is virtual during a run. */
const rootName = `lightcone-sqlite-${randomUUID()}`
let root: string | undefined

/** Creates a private, real folder, which is removed at the latest when this thread ends. */
export function createScratchFolder(): string {
  root ??= createRoot()
  return mkdtempSync(join(root, 'database-'))
}

export function removeScratchFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // Windows cannot remove open files, so they are left to the cleaner.
  }
}

function createRoot(): string {
  const folder = resolve(tmpdir(), rootName)
  process.once('exit', () => removeScratchFolder(folder))
  const { child } = startCleaner(process.execPath, ['--eval', CLEANER_SCRIPT, folder], {
    cwd: tmpdir(),
    stdio: ['lifeline', 'ignore', 'ignore'],
  })
  // If it cannot start, the `exit` listener remains.
  child.on('error', () => {})
  // It comes last, because a worker thread can be terminated at any point.
  mkdirSync(folder, { mode: 0o700 })
  return folder
}
