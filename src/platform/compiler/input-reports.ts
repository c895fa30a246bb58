// Tells watch mode which files a run depends on, as the loaders of all its threads look for them.
// A file is reported with its stamp before it is read, so a save at any later moment is noticed. The
// reports are written synchronously, because the code that is then loaded may never return.

import { statSync, writeSync } from 'node:fs'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/** One line of JSON. */
export interface InputReport {
  readonly path: string
  readonly stamp: string
  /** Set if Node.js loads the file, so that its imports are not reported. */
  readonly isNative?: true
}

const descriptorKey = 'lightcone.inputReports'
const reported = new Set<string>()

/** Applies to this thread, and to those that it starts from now on. */
export function reportInputsTo(descriptor: number): void {
  setEnvironmentData(descriptorKey, descriptor)
}

/** Reports a file, which need not exist. It does nothing outside watch mode. */
export function reportInput(path: string, isNative = false): void {
  const descriptor = getEnvironmentData(descriptorKey) as number | undefined
  const key = `${isNative} ${path}`
  if (descriptor === undefined || reported.has(key)) return
  reported.add(key)
  const report: InputReport = { path, stamp: readInputStamp(path), ...(isNative && { isNative }) }
  writeSync(descriptor, `${JSON.stringify(report)}\n`)
}

/** Returns a text that changes with each save; empty if there is no such file. */
export function readInputStamp(path: string): string {
  try {
    const stats = statSync(path, { throwIfNoEntry: false })
    return stats?.isFile() ? `${stats.ino}:${stats.size}:${stats.ctimeMs}` : ''
  } catch {
    // A parent component of the path is a file, or cannot be read.
    return ''
  }
}
