import { UnsyncedChanges } from './unsynced-changes.ts'

const EMPTY_BUFFER = Buffer.alloc(0)

export class GrowableBuffer {
  size = 0
  private storage = EMPTY_BUFFER

  /** A view, valid until the next change. */
  get bytes(): Buffer {
    return this.storage.subarray(0, this.size)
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
  readonly unsynced = new UnsyncedChanges()
  entries = new Map<string, Inode>()
  readonly durableEntries = new Map<string, Inode>()
  /** Where a link points. */
  target = ''
  /** The real project path from which to load this inode on first access; `null` once loaded. */
  sourcePath: string | null = null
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
