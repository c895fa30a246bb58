// Formats `fs` calls, and the changes that a crash lost.

import { sum } from '../../simulator/data/collections.ts'
import { epoch } from '../../simulator/kernel/epoch.ts'
import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import { quoteBytes } from '../../simulator/trace/packet-text.ts'
import type { ContentChange, Inode } from '../files/inode.ts'
import { toLatin1 } from '../sockets/packets.ts'

/** File data is shown up to this many bytes. */
const DATA_LENGTH_MAX = 40

const TWO_PATH_CALLS = /^(rename|copyFile|cp|link|symlink)$/
const DATA_CALLS = /^(write|writeFile|appendFile)$/

const quoteData = (data: string | ArrayBufferView) => quoteBytes(toLatin1(data), DATA_LENGTH_MAX)

/** Shortens a path below the initial working directory. */
export function quotePath(path: unknown): string {
  return `'${String(path).replace(/^((file:\/\/)?\/data|\.)\/(?=.)/, '')}'`
}

/** Returns the quoted paths among the arguments of {@link formatFileCall}. */
export function listTouchedPaths(
  name: string,
  [file, second]: readonly unknown[],
  paths: ReadonlyMap<unknown, unknown>,
): string[] {
  const first = paths.get(Object(file).fd ?? file) ?? file
  return (TWO_PATH_CALLS.test(name) ? [first, second] : [first]).map(quotePath)
}

/**
 * Formats a call, such as `rename('a.tmp', 'a')`. A descriptor is shown as its path.
 * @param paths the path of each open descriptor
 */
export function formatFileCall(
  name: string,
  args: readonly unknown[],
  paths: ReadonlyMap<unknown, unknown>,
): string {
  const [, second] = args
  const shown = listTouchedPaths(name, args, paths)
  if (name === 'open' && typeof second === 'string') shown.push(`'${second}'`)
  else if (name.endsWith('truncate')) shown.push(`${second ?? 0}`)
  else if (DATA_CALLS.test(name) && (typeof second === 'string' || ArrayBuffer.isView(second)))
    shown.push(quoteData(second))
  const position = name === 'write' && typeof second === 'string' ? args[2] : args[4]
  if (typeof position === 'number' && position >= 0) shown.push(`at ${position}`)
  return `${name}(${shown.join(', ')})`
}

/**
 * Formats what a call that reads has returned; `''` for other calls.
 * @param now the simulation time in µs
 */
export function formatFileResult(
  name: string,
  args: readonly unknown[],
  result: unknown,
  now: Micros,
): string {
  if (name === 'readFile') return ` → ${quoteData(result as Buffer)}`
  if (name === 'readdir') return ` → [${(result as unknown[]).slice(0, 8).map(getName).join(', ')}]`
  if (name === 'read' && args[1] instanceof Uint8Array) {
    const offset = typeof args[2] === 'number' ? args[2] : 0
    return ` → ${quoteData(args[1].subarray(offset, offset + Number(result)))}`
  }
  if (!/^[fl]?stat$/.test(name)) return ''
  const stats = result as { size: number; mtimeMs: number; isFile(): boolean } | undefined
  if (stats === undefined) return ' → nothing'
  const age = now - Math.round(1_000 * (Number(stats.mtimeMs) - epoch))
  const modified = `modified ${formatTime(Math.abs(age))} ${age < 0 ? 'from now' : 'ago'}`
  return ` → ${stats.isFile() ? `${stats.size} bytes` : 'a directory'}, ${modified}`
}

function getName(entry: unknown): string {
  return String(Object(entry).name ?? entry)
}

/** Returns how much of a change is among the parts that survived a crash. */
export function findFate(
  change: ContentChange,
  survivors: readonly ContentChange[],
): 'kept' | 'torn' | 'lost' {
  if (survivors.includes(change)) return 'kept'
  if ('size' in change) return 'lost'
  const { buffer, byteOffset, length } = change.bytes
  const isPart = ({ buffer: other, byteOffset: start }: Uint8Array) =>
    other === buffer && start >= byteOffset && start < byteOffset + length
  const survivingLength = sum(
    survivors.flatMap((part) => ('bytes' in part && isPart(part.bytes) ? part.bytes.length : [])),
  )
  return survivingLength === 0 ? 'lost' : survivingLength < length ? 'torn' : 'kept'
}

/** Formats the contents of a file after a crash. */
export function formatDurableContents(path: string, { durableContents }: Inode): string {
  const { bytes } = durableContents
  if (bytes.length === 0) return `${quotePath(path)} is now empty`
  if (bytes.length <= DATA_LENGTH_MAX) return `${quotePath(path)} now holds ${quoteData(bytes)}`
  const tail = bytes.subarray(-DATA_LENGTH_MAX / 2)
  const ending = tail.at(-1) === 0 ? '' : `, ending in ${quoteData(tail)}`
  return `${quotePath(path)} now has ${bytes.length} bytes${ending}`
}
