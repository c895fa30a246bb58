// Saves a model-checking search (`verify --checkpoint`) to a file, and reads it back to resume.

import { createHash } from 'node:crypto'
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs'
import { endianness } from 'node:os'
import { deserialize, serialize } from 'node:v8'
import type { SavedLevels } from '../../../search/verify/shards/level-coordinator.ts'
import {
  mapArrays,
  type SnapshotWithArrays,
} from '../../../search/verify/shards/search-snapshot.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { writeFileAtomically } from '../../corpus/atomic-write.ts'
import { isFolder } from '../../corpus/project.ts'
import { fromJson } from '../distributed/json-lines.ts'
import type { SearchState } from './parallel-search.ts'

/**
 * Identifies a search. A checkpoint can be resumed only if all of these fields match, except that
 * compatible versions may differ.
 */
export interface SearchIdentity {
  /** The version of lightcone. */
  readonly engine: string
  readonly scenario: string
  /** SHA-256 of the scenario's code and its imports, excluding lightcone. */
  readonly source: string
  readonly seed: string
  /** Names of the enabled state-space reductions. */
  readonly reductions: string
  /** The values of `--param`, as sorted `name=value`; absent if there are none. */
  readonly parameters?: readonly string[]
}

export interface CheckpointHeader extends SearchIdentity {
  /** Elapsed search time, in wall-clock ms. */
  readonly took: number
  /** The number of distinct states visited. */
  readonly states: number
}

/** The file's format identifier and section sizes. */
interface Layout {
  readonly format: typeof format
  readonly version: typeof layoutVersion
  readonly endianness: 'BE' | 'LE'
  /** Size of the serialized values in bytes. `arrays` holds the element count of each array. */
  readonly values: number
  readonly arrays: readonly number[]
}

/** The file's contents other than the integer arrays. */
interface SerializedValues {
  /** The progress of the breadth-first search, by depth. */
  readonly levels: SavedLevels
  /** Per-thread search state. Its arrays are stored after the values. */
  readonly parts: readonly SnapshotWithArrays<ArrayRef>[]
}

const format = 'lightcone checkpoint'
const layoutVersion = 2
/** The versions of lightcone that can resume each other's checkpoints. */
const COMPATIBLE_VERSIONS = [
  '0.1.0',
  '0.2.0',
  '0.3.0',
  '0.4.0',
  '0.5.0',
  '0.6.0',
  '0.7.0',
  '0.8.0',
  '0.9.0',
  '0.10.0',
  '0.11.0',
  '0.12.0',
]
const DIGEST_BYTES = 32
const MAX_HEADER_BYTES = 1 << 20

/**
 * Atomically writes a resumable search to a file. The file consists of:
 * 1. one line of JSON with the header and layout;
 * 2. structured-clone data: counts, findings and the intern tables for state vectors;
 * 3. the 32-bit integer arrays: fingerprints, parents, frontier states and their sleep sets;
 * 4. the SHA-256 of all of the above.
 * @throws UsageError if the file cannot be written. The message says what the path now holds.
 */
export function writeCheckpoint(
  path: string,
  header: CheckpointHeader,
  { levels, parts }: SearchState,
): void {
  const arrays: Int32Array[] = []
  const toRef = (array: Int32Array): ArrayRef => ({ array: arrays.push(array) - 1 })
  const partsWithRefs = parts.map((part) => mapArrays(part, toRef))
  const values = serialize({ levels, parts: partsWithRefs } satisfies SerializedValues)
  const layout: Layout = {
    format,
    version: layoutVersion,
    endianness: endianness(),
    values: values.length,
    arrays: arrays.map(({ length }) => length),
  }
  const text = Buffer.from(`${JSON.stringify({ ...layout, ...header })}\n`)
  const chunks = [
    text,
    values,
    ...arrays.map(
      ({ buffer, byteOffset, byteLength }) => new Uint8Array(buffer, byteOffset, byteLength),
    ),
  ]
  const digest = createHash('sha256')
  for (const bytes of chunks) digest.update(bytes)
  writeFileAtomically(path, [...chunks, digest.digest()], 'the search')
}

/** @throws UsageError if the file is not a checkpoint. */
export function readCheckpointHeader(path: string): CheckpointHeader {
  return withCheckpoint(path, (header) => header)
}

/** @throws UsageError if the file is not a checkpoint or is corrupt. */
export function readCheckpoint(path: string): SearchState {
  const createCorruptionError = (reason: string) =>
    new UsageError(
      `Expected the checkpoint '${path}' as it was written, but ${reason}; start again without --resume.`,
    )
  return withCheckpoint(path, (layout, headerBytes, file) => {
    const digest = createHash('sha256').update(headerBytes)
    const size = layout.values + sumBy(layout.arrays, (length) => 4 * length)
    if (fstatSync(file).size !== headerBytes.length + size + DIGEST_BYTES)
      throw createCorruptionError('it is truncated')
    let offset = headerBytes.length
    const readNextBytes = (length: number) => {
      const bytes = new Uint8Array(length)
      readAll(file, bytes, offset)
      offset += length
      return bytes
    }
    const bytes = readNextBytes(layout.values)
    digest.update(bytes)
    const arrays = layout.arrays.map((length) => {
      const part = readNextBytes(4 * length)
      digest.update(part)
      return new Int32Array(part.buffer)
    })
    if (!digest.digest().equals(readNextBytes(DIGEST_BYTES)))
      throw createCorruptionError('its checksum does not match')
    const { levels, parts } = deserialize(bytes) as SerializedValues
    const arrayAt = ({ array }: ArrayRef) => arrays[array]!
    return { levels, parts: parts.map((part) => mapArrays(part, arrayAt)) }
  })
}

/** @throws UsageError naming the differing field if the checkpoint belongs to another search. */
export function requireSameSearch(
  path: string,
  saved: SearchIdentity,
  current: SearchIdentity,
): void {
  const names = {
    scenario: 'the scenario',
    seed: 'the seed',
    parameters: '--param',
    reductions: 'the set of reductions',
    engine: 'the version of lightcone',
    source: 'the code of the scenario and what it imports, its bounds included,',
  } as const
  const isCompatible = [saved, current].every(({ engine }) => COMPATIBLE_VERSIONS.includes(engine))
  for (const name of Object.keys(names) as (keyof typeof names)[])
    if (String(saved[name]) !== String(current[name]) && !(name === 'engine' && isCompatible))
      throw new UsageError(
        `Expected the checkpoint '${path}' to be of this search, but ${names[name]} differs: ${name === 'source' ? `its digest was ${saved.source.slice(0, 12)}, and is ${current.source.slice(0, 12)}` : `'${saved[name] ?? ''}', not '${current[name] ?? ''}'`}. Only --depth, --states, --memory and --time may change; start again without --resume.`,
      )
}

/** Opens a checkpoint and checks its header, and closes the file after `read`. */
function withCheckpoint<Result>(
  path: string,
  read: (header: CheckpointHeader & Layout, headerBytes: Buffer, file: number) => Result,
): Result {
  if (!existsSync(path))
    throw new UsageError(
      `Expected --resume to name a checkpoint, got '${path}', which is not there.`,
    )
  if (isFolder(path))
    throw new UsageError(
      `Expected --resume to name a checkpoint, got '${path}', which is a folder.`,
    )
  const file = openSync(path, 'r')
  try {
    const start = Buffer.alloc(Math.min(MAX_HEADER_BYTES, fstatSync(file).size))
    readAll(file, start, 0)
    const end = start.indexOf('\n')
    const text = start.subarray(0, end + 1)
    const header = fromJson<CheckpointHeader & Layout>(text.toString())
    if (header?.format !== format)
      throw new UsageError(
        `Expected '${path}' to be a checkpoint that --checkpoint has written, got another file.`,
      )
    if (header.version !== layoutVersion || header.endianness !== endianness())
      throw new UsageError(
        `Expected the checkpoint '${path}' to be of layout ${layoutVersion} (${endianness()}), got ${header.version} (${header.endianness}); it can be resumed by the version and on a machine of the kind that wrote it.`,
      )
    return read(header, text, file)
  } finally {
    closeSync(file)
  }
}

/** Placeholder for an integer array: its index among the arrays stored after the values. */
interface ArrayRef {
  readonly array: number
}

const MAX_READ_BYTES = 1 << 28

function readAll(file: number, bytes: Uint8Array, position: number): void {
  for (let offset = 0; offset < bytes.length;) {
    const read = readSync(
      file,
      bytes,
      offset,
      Math.min(MAX_READ_BYTES, bytes.length - offset),
      position + offset,
    )
    if (read === 0) return
    offset += read
  }
}
