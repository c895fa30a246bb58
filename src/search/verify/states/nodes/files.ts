import { assert } from '../../../../simulator/kernel/errors.ts'
import { checkBytes, checkOffset } from '../../../../simulator/node/argument-checks.ts'
import type { Disk } from '../../../../simulator/node/context.ts'
import { fsyncTimer } from '../../../../simulator/simulation/scenario/timer-pins.ts'

/** A file in the model checker's state, as plain data. Each character is one byte. */
interface ModelFile {
  /** The durable contents, which survive a crash. */
  kept: string
  /** The writes that are not yet durable, in order. */
  unsynced: (readonly [offset: number, bytes: string])[]
  /** The pending fsyncs in order, each with the number of unsynced writes that it covers. */
  syncs: (readonly [completion: string, covered: number])[]
}

/** The files of a node, by name. */
export type Files = Record<string, ModelFile>

/**
 * The name of the pseudo-timer for the OS flushing a file without an fsync. Write-backs and fsync
 * completions can happen at any moment, so both are modelled as timers. In a replay they become a
 * `writeBack` fault and an fsync with a fixed duration.
 */
export const writeBackTimer = 'write back'

/** Whether a timer label is an fsync completion or a write-back. */
export function isDiskTimer(label: string): boolean {
  return label.startsWith(`${fsyncTimer}\n`) || label.startsWith(`${writeBackTimer}\n`)
}

/** A node's disk while one of its handlers runs. */
export class ModelDisk implements Disk {
  readonly files: Files
  private readonly onFsync: (label: string) => void

  /** @param files a copy, which this disk mutates */
  constructor(files: Files, onFsync: (label: string) => void) {
    this.files = files
    this.onFsync = onFsync
  }

  append(file: string, bytes: Uint8Array): boolean {
    return this.write(file, readContents(this.files[file]).length, bytes)
  }

  write(file: string, offset: number, bytes: Uint8Array): boolean {
    checkOffset(offset)
    checkBytes(bytes)
    const text = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
    this.open(file).unsynced.push([offset, text])
    return true
  }

  read(file: string): Uint8Array {
    return Uint8Array.from(readContents(this.files[file]), (byte) => byte.charCodeAt(0))
  }

  fsync(file: string, completion: string): void {
    const opened = this.open(file)
    opened.syncs.push([completion, opened.unsynced.length])
    this.onFsync(`${fsyncTimer}\n${file}`)
  }

  private open(file: string): ModelFile {
    this.files[file] ??= { kept: '', unsynced: [], syncs: [] }
    return this.files[file]
  }
}

/** Lists the pseudo-timers of the pending disk events. */
export function listDiskTimers(files: Files): string[] {
  return Object.entries(files).flatMap(([name, { unsynced, syncs }]) => [
    ...(syncs.length > 0 ? [`${fsyncTimer}\n${name}`] : []),
    ...(unsynced.length > 0 ? [`${writeBackTimer}\n${name}`] : []),
  ])
}

/** Completes a file's oldest fsync, and returns the name of its completion handler. */
export function completeFsync(file: ModelFile): string {
  assert(file.syncs.length > 0, 'an fsync is pending')
  const [completion, covered] = file.syncs.shift()!
  flush(file, covered)
  return completion
}

/** Makes all writes to a file durable, without notifying the node. */
export function writeBack(file: ModelFile): void {
  flush(file, file.unsynced.length)
}

/** Returns the files as a crash leaves them. */
export function dropUnsynced(files: Files): Files {
  const survivingFiles = Object.entries(files).filter(([, { kept }]) => kept !== '')
  return Object.fromEntries(
    survivingFiles.map(([name, { kept }]) => [name, { kept, unsynced: [], syncs: [] }]),
  )
}

function flush(file: ModelFile, count: number): void {
  file.kept = applyWrites(file.kept, file.unsynced.splice(0, count))
  file.syncs = file.syncs.map(([completion, covered]) => [completion, Math.max(0, covered - count)])
}

function readContents(file: ModelFile | undefined): string {
  return file === undefined ? '' : applyWrites(file.kept, file.unsynced)
}

/** Applies writes to contents, filling gaps with zeros. */
function applyWrites(text: string, writes: ModelFile['unsynced']): string {
  return writes.reduce((before, [offset, bytes]) => {
    const start = before.slice(0, offset).padEnd(offset, '\0')
    return start + bytes + before.slice(offset + bytes.length)
  }, text)
}
