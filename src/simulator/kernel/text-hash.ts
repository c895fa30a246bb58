import { mix } from './mix.ts'

/** A 32-bit string hash: FNV-1a over UTF-16 code units, with MurmurHash3's finalizer. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return mix(hash)
}
