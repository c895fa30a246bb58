import { appendTo } from '../data/collections.ts'
import type { Random } from '../kernel/random.ts'

/** Bytes written at an offset of a file. */
export interface FileWrite {
  readonly offset: number
  readonly bytes: Uint8Array
}

/** The unit in which the operating system caches a file and writes it back, in bytes. */
export const pageSize = 4_096

/**
 * Chooses the parts of a file's unsynced writes that reached the disk before a crash, if its pages
 * are written back in any order. Each page independently keeps a random prefix of the writes to it,
 * so two writes to one page are never reordered.
 * @param writes oldest first
 * @returns the surviving parts, each within one page; those of a page are oldest first
 */
export function drawSurvivingPages(writes: readonly FileWrite[], random: Random): FileWrite[] {
  const partsByPage = new Map<number, FileWrite[]>()
  for (const { offset, bytes } of writes)
    for (let start = 0; start < bytes.length;) {
      const page = Math.floor((offset + start) / pageSize)
      const end = Math.min(bytes.length, (page + 1) * pageSize - offset)
      appendTo(partsByPage, page, { offset: offset + start, bytes: bytes.subarray(start, end) })
      start = end
    }
  return [...partsByPage.values()].flatMap((parts) => parts.slice(0, random.int(0, parts.length)))
}
