// The inodes of the simulated file system, and the changes to their contents and entries.

import type { FileWrite } from '../../../simulator/storage/page-write-back.ts'
import { UnsyncedChanges } from './unsynced-changes.ts'

const EMPTY_BUFFER = Buffer.alloc(0)

/**
 * A write to a file, or its truncation or extension to `size` bytes. The latter is atomic, with its
 * `writes`: no crash tears or reorders them. That models a database's commit.
 */
export type ContentChange =
  FileWrite | { readonly size: number; readonly writes?: readonly FileWrite[] }

/** A name in a directory and its inode, if it exists. */
export interface Entry {
  readonly directory: Inode
  readonly name: string
  readonly inode: Inode | undefined
  /** The absolute path, with symbolic links resolved. */
  readonly path: string
}

/** Directory entries that are added or removed atomically, such as the two of a rename. */
export interface NameChange {
  readonly entries: readonly Entry[]
}

/** Adds an entry to a directory's listing or, if it has no inode, removes it. */
export function putEntry(listing: Map<string, Inode>, { name, inode }: Entry): void {
  if (inode) listing.set(name, inode)
  else listing.delete(name)
}

export function makeNamesDurable({ entries }: NameChange): void {
  for (const entry of entries) putEntry(entry.directory.durableEntries, entry)
}

class GrowableBuffer {
  size = 0
  private storage = EMPTY_BUFFER

  /** A view, valid until the next change. */
  get bytes(): Buffer {
    return this.storage.subarray(0, this.size)
  }

  apply(change: ContentChange): void {
    if ('size' in change) {
      for (const { offset, bytes } of change.writes ?? []) this.write(offset, bytes)
      this.resize(change.size)
    } else this.write(change.offset, change.bytes)
  }

  write(offset: number, bytes: Uint8Array): void {
    this.resize(Math.max(this.size, offset + bytes.length))
    this.storage.set(bytes, offset)
  }

  resize(size: number): void {
    if (size > this.storage.length)
      this.storage = Buffer.concat([this.storage], Math.max(size, 2 * this.storage.length))
    else if (size < this.size) this.storage.fill(0, size, this.size)
    this.size = size
  }
}

/**
 * A file, directory or symbolic link. It holds both the state that programs see and the durable
 * state that survives a crash.
 */
export class Inode {
  readonly kind: 'file' | 'directory' | 'link'
  /** The inode number. */
  readonly number: number
  readonly contents = new GrowableBuffer()
  readonly durableContents = new GrowableBuffer()
  readonly unsynced = new UnsyncedChanges<ContentChange>((change) =>
    this.durableContents.apply(change),
  )
  entries = new Map<string, Inode>()
  readonly durableEntries = new Map<string, Inode>()
  /** Where a link points. */
  target = ''
  /** The real project path from which to load this inode on first access; `null` once loaded. */
  sourcePath: string | null = null
  /** Whether it was loaded from the project, and has not been written since. */
  isProjectCopy = false
  mode: number
  /** The number of hard links. */
  links = 0
  /** Unix timestamps, in ms. */
  readonly createdAt: number
  accessedAt: number
  modifiedAt: number

  constructor(kind: Inode['kind'], number: number, time: number) {
    this.kind = kind
    this.number = number
    this.mode = kind === 'file' ? 0o644 : 0o755
    this.createdAt = time
    this.accessedAt = time
    this.modifiedAt = time
  }
}
