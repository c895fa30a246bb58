// The checks of the placement suite that need only new placements.

import { equal } from '../../simulator/data/equal.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import {
  loadsOf,
  monotonicity,
  type Places,
  replicationFactor,
} from '../consistent-hashing/placement/properties.ts'
import { numberedIds } from '../problems/node-lists.ts'
import { describeError } from './placement-contract.ts'

export const plainProperties = [
  'distinct replicas',
  'independent of join order',
  'minimal movement',
  'balance',
] as const

export type PlainProperty = (typeof plainProperties)[number]

export const memberCountMax = 10
/** Members are named `node-1` to `node-999`. */
export const nameCount = 999

/** Similar keys, as applications have them, expose weak hash functions. */
export const manyKeys: readonly string[] = numberedIds('user:', 2_000, 0)
export const fewKeys: readonly string[] = manyKeys.slice(0, 300)

const usualReplicas = 3
/** A lookup of so many replicas covers a long stretch of a ring, so that few keys are needed. */
const manyReplicas = 500

interface CheckSettings {
  readonly build: (members: readonly string[]) => Places
  readonly imbalance: number
  /** No lookup asks for more. */
  readonly replicasMax: number
}

/** Each check returns a description of the violation, or `null` if its property holds. */
export class PlacementChecks {
  /** The number of replicas that most lookups ask for. */
  readonly replicas: number
  /** More than there are members, if the placement can list so many. */
  readonly allReplicas: number
  private readonly settings: CheckSettings

  constructor(settings: CheckSettings) {
    this.settings = settings
    this.replicas = Math.min(usualReplicas, settings.replicasMax)
    this.allReplicas = Math.min(memberCountMax + 1, settings.replicasMax)
  }

  /** Checks one property on new placements of these members. */
  check(property: PlainProperty, members: readonly string[]): string | null {
    const { build } = this.settings
    switch (property) {
      case 'distinct replicas':
        return this.findRepeatedReplica(() => build(members))
      case 'independent of join order':
        return (
          this.findOrderDependence(build(members), build(members.toReversed())) ??
          this.findOrderDependence(build(members), build(members.toSorted()))
        )
      case 'minimal movement':
        return this.findMovementOnRebuild(members)
      case 'balance':
        return this.findImbalance(build(members))
      default:
        return property satisfies never
    }
  }

  /** Uses many keys, because only few fall on special positions such as the end of a ring. */
  findRepeatedReplica(getPlaces: () => Places): string | null {
    return (
      this.findWrongReplicas(getPlaces(), manyKeys, this.replicas) ??
      this.findWrongReplicas(getPlaces(), fewKeys, this.allReplicas)
    )
  }

  findWrongReplicas(places: Places, keys: readonly string[], replicas: number): string | null {
    const message = replicationFactor(places, keys, replicas)
    if (message === null || Math.min(replicas, places.nodes.length) === 1) return message
    return keys.every((key) => places.place(key, replicas).length === 1)
      ? `${message} If the placement knows only the primary, pass the option replicas: 1.`
      : message
  }

  findMovement(before: Places, after: Places): string | null {
    return monotonicity(before, after, fewKeys, this.replicas)
  }

  findImbalance(places: Places): string | null {
    const { imbalance } = this.settings
    const mean = manyKeys.length / places.nodes.length
    const least = Math.ceil(mean / imbalance / imbalance)
    const most = Math.floor(mean * imbalance)
    for (const [member, load] of loadsOf(places, manyKeys))
      if (load < least || load > most)
        return `${member} is the primary of ${load} of ${manyKeys.length} keys; with ${places.nodes.length} members it should have ${least} to ${most}.`
    return null
  }

  /** Checks the order of joins for so many members that their hashes may collide. */
  findCollision(members: readonly string[]): string | null {
    const { build, replicasMax } = this.settings
    try {
      const { place: forward } = build(members)
      const { place: backward } = build(members.toReversed())
      // A table of fixed size may use only some members, and look for further ones for ever.
      const used = new Set(fewKeys.flatMap((key) => forward(key, this.replicas)))
      const count = Math.min(manyReplicas, used.size, replicasMax)
      // Short lookups cover less of a ring. Each may hash all members, so the keys stay limited.
      for (const key of replicasMax < manyReplicas ? manyKeys : fewKeys) {
        const expected = [...forward(key, count)]
        const actual = backward(key, count)
        const index = expected.findIndex((member, position) => member !== actual[position])
        if (index >= 0)
          return `With ${members.length} members, replica ${index + 1} of key '${key}' is on ${expected[index]}, but on ${actual[index] ?? 'none'} if they join in the reverse order. If their hashes are equal, break the tie by name.`
      }
    } catch (error) {
      // A placement may refuse so many members or replicas.
      emitDiagnostic({
        code: 'not-searched',
        subject: 'large-membership',
        message: `the order of joins was not checked for ${members.length} members, because the placement ${describeError(error)}`,
      })
    }
    return null
  }

  private findOrderDependence(a: Places, b: Places): string | null {
    const { replicas } = this
    const key = fewKeys.find(
      (key) => !equal([...a.place(key, replicas)], [...b.place(key, replicas)]),
    )
    if (key === undefined) return null
    const describe = ({ place, nodes }: Places) =>
      `on ${place(key, replicas).join(', ')} if members join in the order ${nodes.join(', ')}`
    return `Key '${key}' is ${describe(a)}, but ${describe(b)}.`
  }

  /** Lets the last member join, and the first leave. */
  private findMovementOnRebuild(members: readonly string[]): string | null {
    if (members.length < 2) return null
    const { build } = this.settings
    const all = build(members)
    const onJoin = this.findMovement(build(members.slice(0, -1)), all)
    if (onJoin !== null) return `${members.at(-1)} joins. ${onJoin}`
    const onLeave = this.findMovement(all, build(members.slice(1)))
    return onLeave && `${members[0]} leaves. ${onLeave}`
  }
}
