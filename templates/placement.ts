// Placement by hash modulo the number of members, in the suite that tests placements. It is
// balanced, but moves most keys when a member joins or leaves; a hash ring or rendezvous hashing
// does not. See docs/conformance.md for the contract.
import { placementSuite } from 'lightcone/conformance'

/** FNV-1a, with a final mix so that similar keys get unrelated hashes. */
function hash(text: string): number {
  let value = 0x811c9dc5
  for (const character of text) value = Math.imul(value ^ character.charCodeAt(0), 0x01000193)
  return Math.imul(value ^ (value >>> 16), 0x85ebca6b) >>> 8
}

export function place(members: readonly string[]) {
  const sorted = [...members].sort()
  return (key: string, replicas: number) => {
    const first = hash(key) % sorted.length
    return [...sorted.slice(first), ...sorted.slice(0, first)].slice(0, replicas)
  }
}

export default placementSuite(place)
