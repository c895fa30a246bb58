// Checks a placement that is changed in place, on a list of steps. It is built with the members whose
// first step is a join, so a member that joins later has the step `absent` before that. A step that is
// impossible, such as the leave of the only member, is skipped. So any part of a list is a list too,
// and by removing `absent` the shrinker turns a change into an initial member.
//
// Each round of lookups checks few keys, and fills the placement's caches before the next change.
// One more round ends the list, and checks all keys.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import { isThenable } from '../../simulator/node/step.ts'
import { formatValue } from '../../simulator/options/messages.ts'
import type { Places } from '../consistent-hashing/placement/properties.ts'
import { numberedIds, without } from '../problems/node-lists.ts'
import {
  fewKeys,
  manyKeys,
  memberCountMax,
  nameCount,
  type PlacementChecks,
  type PlainProperty,
} from './placement-checks.ts'
import {
  ContractError,
  describeError,
  type MutablePlacement,
  type PlacementBuilder,
  requireMutable,
} from './placement-contract.ts'

export const historyProperty = 'independent of history'

export type PlacementProperty = PlainProperty | typeof historyProperty

interface Change {
  readonly type: 'join' | 'leave'
  readonly member: string
}

/** Saved failures store these. */
export type Step =
  Change | { readonly type: 'absent'; readonly member: string } | { readonly type: 'lookups' }

const changeCountMax = 10
/** Among the first names, one is often a prefix of another, as `node-1` is of `node-12`. */
const shortNameCount = 20

export function drawSteps(random: Random): Step[] {
  const pool = numberedIds('node-', random.chance(1, 3) ? shortNameCount : nameCount)
  const initialCount = random.int(1, memberCountMax)
  // With few other names, members often return.
  const names = random.sample(pool, Math.min(memberCountMax, initialCount + random.int(1, 4)))
  let members = names.slice(0, initialCount)
  const steps = names.map(
    (member): Step => ({ type: members.includes(member) ? 'join' : 'absent', member }),
  )
  for (let remaining = random.int(1, changeCountMax); remaining > 0; remaining--) {
    // Some changes come in a row, because a lookup may repair what the previous one has left.
    if (random.chance(2, 3)) steps.push({ type: 'lookups' })
    const absent = names.filter((name) => !members.includes(name))
    const isJoin = absent.length > 0 && (members.length === 1 || random.chance(1, 2))
    const member = random.pick(isJoin ? absent : members)
    steps.push({ type: isJoin ? 'join' : 'leave', member })
    members = isJoin ? [...members, member] : without(members, member)
  }
  return steps
}

function listInitialMembers(steps: readonly Step[]): string[] {
  const firstTypes = new Map<string, Step['type']>()
  for (const step of steps)
    if (step.type !== 'lookups') getOrCreate(firstTypes, step.member, () => step.type)
  return [...firstTypes].flatMap(([member, type]) => (type === 'join' ? [member] : []))
}

interface ChangeSettings {
  readonly placement: PlacementBuilder
  readonly checks: PlacementChecks
  readonly properties: readonly PlacementProperty[]
}

/** Returns the initial members, and the first violation of each property. */
export function checkSteps(
  steps: readonly Step[],
  settings: ChangeSettings,
): { members: readonly string[]; violations: Record<string, string> } {
  const initial = listInitialMembers(steps)
  const violations = initial.length === 0 ? {} : new ChangeChecker(initial, settings).run(steps)
  return { members: initial, violations }
}

type Query = readonly [key: string, replicas: number]

const lookupsText = 'keys are looked up'

class ChangeChecker {
  private readonly settings: ChangeSettings
  private readonly initial: readonly string[]
  /** In the order of their latest joins. */
  private members: readonly string[]
  private readonly history: string[] = []
  private readonly violations: Record<string, string> = {}
  /** The lookups of a round. A placement may have a separate path, and cache, for the primary. */
  private readonly queries: Query[]
  /** The results of the previous round, and the number of changes since. */
  private previous: { readonly places: Places; changeCount: number } | null = null

  constructor(initial: readonly string[], settings: ChangeSettings) {
    this.settings = settings
    this.initial = initial
    this.members = initial
    const counts = [...new Set([settings.checks.replicas, 1])]
    this.queries = fewKeys.flatMap((key) => counts.map((count): Query => [key, count]))
  }

  run(steps: readonly Step[]): Record<string, string> {
    try {
      const placement = this.build()
      for (const step of steps)
        if (step.type === 'join' || step.type === 'leave') this.change(placement, step)
        else if (step.type === 'lookups') {
          this.checkRound(placement, false)
          this.history.push(lookupsText)
        }
      this.checkRound(placement, true)
    } catch (error) {
      // The remaining steps are lost, so a test of any one property must not pass.
      const { properties } = this.settings
      const sparesHistory = properties.length > 1 && !this.isErrorDueToHistory()
      for (const property of sparesHistory ? without(properties, historyProperty) : properties)
        this.report(property, `It ${describeError(error)}`)
    }
    return this.violations
  }

  /** Whether the placement has been changed, and a new one answers all lookups without an error. */
  private isErrorDueToHistory(): boolean {
    if (this.history.every((step) => step === lookupsText)) return false
    try {
      const rebuilt = rememberLookups(this.build(), this.members)
      for (const query of this.listQueries(true)) rebuilt.place(...query)
      return true
    } catch {
      return false
    }
  }

  private listQueries(isLast: boolean): readonly Query[] {
    if (!isLast) return this.queries
    const { replicas, allReplicas } = this.settings.checks
    return [
      ...this.queries,
      ...manyKeys.map((key): Query => [key, replicas]),
      ...fewKeys.map((key): Query => [key, allReplicas]),
    ]
  }

  private build(): MutablePlacement {
    return requireMutable(this.settings.placement([...this.members]))
  }

  private change(placement: MutablePlacement, { type, member }: Change): void {
    const others = without(this.members, member)
    const isPresent = others.length < this.members.length
    if (type === 'join' ? isPresent : !isPresent || others.length === 0) return
    this.members = type === 'join' ? [...others, member] : others
    this.history.push(`${member} ${type}s`)
    if (this.previous !== null) this.previous.changeCount++
    if (isThenable(placement[type](member)))
      throw new ContractError(`returned a promise from ${type}, which must be synchronous.`)
  }

  private checkRound(placement: MutablePlacement, isLast: boolean): void {
    const places = rememberLookups(placement, this.members)
    // A small cache holds the keys with which the previous round ended, so begin with those.
    for (const [key, replicas] of this.queries.reverse()) places.place(key, replicas)
    for (const property of this.settings.properties)
      if (!(property in this.violations))
        this.report(property, this.findViolation(property, places, isLast))
    this.previous = { places, changeCount: 0 }
  }

  private findViolation(
    property: PlacementProperty,
    places: Places,
    isLast: boolean,
  ): string | null {
    const { checks } = this.settings
    switch (property) {
      case historyProperty:
        return this.findHistoryDependence(places, isLast)
      case 'distinct replicas':
        return (
          checks.findWrongReplicas(places, fewKeys, checks.replicas) ??
          checks.findWrongReplicas(places, fewKeys, 1) ??
          (isLast ? checks.findRepeatedReplica(() => places) : null)
        )
      case 'independent of join order':
        return isLast ? checks.check(property, this.members) : null
      case 'minimal movement':
        // Over several changes, a key may pass from one member that stays to another by way of a third.
        return this.previous?.changeCount === 1
          ? checks.findMovement(this.previous.places, places)
          : null
      case 'balance':
        return isLast ? checks.findImbalance(places) : null
      default:
        return property satisfies never
    }
  }

  private findHistoryDependence(changed: Places, isLast: boolean): string | null {
    const rebuilt = rememberLookups(this.build(), this.members)
    const query = this.listQueries(isLast).find(
      (query) => !equal(changed.place(...query), rebuilt.place(...query)),
    )
    if (query === undefined) return null
    const describe = ({ place }: Places) => `[${place(...query).join(', ')}]`
    const stranger = changed.place(...query).find((member) => !this.members.includes(member))
    const remark = stranger === undefined ? '' : ` ${stranger} is not a member.`
    return `Key '${query[0]}' is on ${describe(changed)}, but a new placement of ${this.members.join(', ')} has it on ${describe(rebuilt)}.${remark} If the algorithm depends on history by design, pass except: ['${historyProperty}'].`
  }

  private report(property: PlacementProperty, message: string | null): void {
    if (message === null) return
    const history = this.history.map((step) => `, then ${step}`).join('')
    this.violations[property] ??=
      `The placement is built with ${this.initial.join(', ')}${history}. ${message}`
  }
}

/** Keeps a copy of each result, which a later change of the placement leaves as it is. */
function rememberLookups(placement: MutablePlacement, nodes: readonly string[]): Places {
  const results = new Map<number, Map<string, string[]>>()
  const lookUp = (key: string, replicas: number) => {
    const found: unknown = placement.place(key, replicas)
    if (Array.isArray(found)) return [...found]
    throw new ContractError(
      `returned ${formatValue(found)} from place, instead of an array of members. If it knows only the primary, return [primary], and pass the option replicas: 1.`,
    )
  }
  return {
    nodes,
    place(key, replicas) {
      const byKey = getOrCreate(results, replicas, () => new Map())
      return getOrCreate(byKey, key, () => lookUp(key, replicas))
    },
  }
}
