// Chooses the next change among those of all kept runs. A change costs more with each earlier try
// that resembles it, and less if its target is rare, as a stale read or a recovery is. The weights
// matter little. Costs change with every try, so the queue compares a sample: a few changes for each
// pair of sites. A pair with thousands of changes thus gets no more turns than a pair with one.

import { appendTo, increment } from '../../simulator/data/collections.ts'
import { ln } from '../../simulator/kernel/logarithm.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import { type Change, changeKinds, type ParentRun } from './changes.ts'
import { combineHashes, type Transfer } from './transfers.ts'

const weights = { kind: 0.25, frequency: 0.4, parent: 0.25, depth: 0.1, noise: 1.5 }
const samplesPerGroup = 2
const noiseSteps = 1_000

/** The hashes by which two changes can resemble each other. */
const likenesses = ['site', 'context', 'history'] as const

export class ChangeQueue {
  /** By kind and sites. */
  private readonly groups = new Map<number, Change[]>()
  /** By change, parent, kind and each likeness. */
  private readonly tries = new Map<Change | ParentRun | string | number, number>()
  /** The number of kept runs that have a transfer with each contents. */
  private readonly frequencies = new Map<number, number>()
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
  }

  get isEmpty(): boolean {
    return this.groups.size === 0
  }

  /** Adds the changes of a run that has these transfers. */
  add(changes: readonly Change[], transfers: readonly Transfer[]): void {
    for (const contents of new Set(transfers.map((transfer) => transfer.contents)))
      increment(this.frequencies, contents)
    for (const change of changes) appendTo(this.groups, hashChange(change, 'site'), change)
  }

  /** The queue must not be empty. */
  take(): [change: Change, attempt: 'first' | 'later'] {
    const { group, position } = this.findCheapest()
    const change = group[position]!
    const hashes = likenesses.map((likeness) => hashChange(change, likeness))
    for (const key of [change.parent, change.kind, ...hashes]) increment(this.tries, key)
    const attempts = increment(this.tries, change)
    if (attempts === changeKinds[change.kind].attempts) group.splice(position, 1)
    if (group.length === 0) this.groups.delete(hashChange(change, 'site'))
    return [change, attempts === 1 ? 'first' : 'later']
  }

  private findCheapest(): { group: Change[]; position: number } {
    const { random } = this
    let cheapest = { cost: Infinity, group: [] as Change[], position: 0 }
    for (const group of this.groups.values())
      for (let sample = 0; sample < Math.min(samplesPerGroup, group.length); sample++) {
        const position = random.int(0, group.length - 1)
        const change = group[position]!
        const noise = (weights.noise * random.int(0, noiseSteps)) / noiseSteps
        const costMin = changeKinds[change.kind].cost + noise
        if (costMin >= cheapest.cost) continue
        const cost = costMin + this.computePenalty(change)
        if (cost < cheapest.cost) cheapest = { cost, group, position }
      }
    return cheapest
  }

  private computePenalty(change: Change): number {
    const { tries } = this
    const { kind, parent, target } = change
    let penalty =
      (tries.get(change) ?? 0) +
      weights.kind * ln(1 + (tries.get(kind) ?? 0)) +
      weights.parent * ln(1 + (tries.get(parent) ?? 0)) +
      weights.frequency * ln(this.frequencies.get(target.contents)!) +
      weights.depth * parent.depth
    for (const likeness of likenesses)
      penalty += ln(1 + (tries.get(hashChange(change, likeness)) ?? 0))
    return penalty
  }
}

export function hashChange(
  { kind, target, rival }: Change,
  likeness: (typeof likenesses)[number],
): number {
  return combineHashes(combineHashes(hashText(kind), target[likeness]), rival?.[likeness] ?? 0)
}
