// `fs.Stats` and `fs.Dirent` for the simulated file system.

import { findTemporal } from '../../../platform/corpus/region/temporal.ts'
import { createDate } from '../builtins/clocks.ts'
import type { Inode } from './inode.ts'

class FileTypeChecks {
  readonly #kind: Inode['kind']

  constructor({ kind }: Inode) {
    this.#kind = kind
  }

  isFile(): boolean {
    return this.#kind === 'file'
  }

  isDirectory(): boolean {
    return this.#kind === 'directory'
  }

  isSymbolicLink(): boolean {
    return this.#kind === 'link'
  }
}
for (const other of ['BlockDevice', 'CharacterDevice', 'FIFO', 'Socket'])
  Object.defineProperty(FileTypeChecks.prototype, `is${other}`, { value: () => false })

export class Dirent extends FileTypeChecks {
  constructor(inode: Inode, name: string, parentPath: string) {
    super(inode)
    Object.assign(this, { name, parentPath })
  }
}

const FILE_TYPE_BITS = { file: 0o100000, directory: 0o040000, link: 0o120000 }

export class Stats extends FileTypeChecks {
  constructor(inode: Inode, useBigInt = false) {
    super(inode)
    const { kind, mode, links, number, accessedAt, modifiedAt, createdAt } = inode
    const size = { file: inode.contents.size, directory: 4_096, link: inode.target.length }[kind]
    const put = (name: string, value: number) =>
      Reflect.set(this, name, useBigInt ? BigInt(Math.floor(value)) : value)
    const numbers = {
      dev: 1,
      ino: number,
      mode: FILE_TYPE_BITS[kind] | mode,
      nlink: links,
      uid: 1_000,
      gid: 1_000,
      rdev: 0,
      size,
      blksize: 4_096,
      blocks: Math.ceil(size / 512),
    }
    for (const [name, value] of Object.entries(numbers)) put(name, value)
    for (const [name, time] of Object.entries({
      atime: accessedAt,
      mtime: modifiedAt,
      ctime: modifiedAt,
      birthtime: createdAt,
    })) {
      put(`${name}Ms`, time)
      if (useBigInt) Reflect.set(this, `${name}Ns`, BigInt(Math.floor(time)) * 1_000_000n)
      Reflect.set(this, name, createDate(time))
    }
  }
}

for (const name of ['atime', 'mtime', 'ctime', 'birthtime'])
  Object.defineProperty(Stats.prototype, `${name}Instant`, {
    get() {
      const micros = BigInt(Math.round(Number(this[`${name}Ms`]) * 1_000))
      return findTemporal(globalThis)?.Instant.fromEpochNanoseconds(micros * 1_000n)
    },
  })
