// Rendezvous hashing whose `join` forgets to empty its cache of lookups.
import { placementSuite } from 'lightcone/conformance'

function hash(text: string): number {
  let value = 0x811c9dc5
  for (const character of text) value = Math.imul(value ^ character.charCodeAt(0), 0x01000193)
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  return (value ^ (value >>> 13)) >>> 0
}

export default placementSuite(
  (initial) => {
    const members = new Set(initial)
    const cache = new Map<string, string[]>()
    const rank = (key: string) =>
      [...members].sort((one, other) => hash(`${one} ${key}`) - hash(`${other} ${key}`))
    return {
      place(key, replicas) {
        if (!cache.has(key)) cache.set(key, rank(key))
        return cache.get(key)!.slice(0, replicas)
      },
      join: (member) => members.add(member),
      leave(member) {
        members.delete(member)
        cache.clear()
      },
    }
  },
  { except: ['balance', 'distinct replicas'] },
)
