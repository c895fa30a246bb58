import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { BaseContext, NodeId } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { checkMember } from './placement/membership.ts'
import type { Member } from './placement/placement.ts'
import type { MembershipChange, StoreMessage } from './store-messages.ts'

/** A change of membership, and how long after the one before it is asked for, µs. */
export type TimedMembershipChange = MembershipChange & { readonly after: Micros }

/** Joins and leaves drawn from the seed. */
export interface RandomMembershipChanges {
  /** Those who are members from the start. */
  readonly members: readonly NodeId[]
  /** Those who may join. */
  readonly others: readonly NodeId[]
  /** The least number of members; no leave goes below. */
  readonly least: number
  readonly count: number
  /** The time between two of them, µs. */
  readonly every: readonly [min: Micros, max: Micros]
}

/** Which changes of membership an administrator asks for. */
export interface AdministratorOptions {
  /** The name of the membership service's node. */
  readonly membership: NodeId
  /** What to ask for, in order. */
  readonly changes: readonly TimedMembershipChange[] | RandomMembershipChanges
}

/** The state of an administrator. */
export interface Administrator {
  /** How many changes the membership service has taken. */
  accepted: number
}

const definition = defineProgram<Administrator, StoreMessage, AdministratorOptions>('administrator', {
  client: true,
  initial: () => ({ accepted: 0 }),
  operations({ changes }, random, { nodes }) {
    const planned = 'members' in changes ? draw(changes, random) : changes
    for (const change of planned) {
      const node = 'join' in change ? change.join.id : change.leave
      is.node(nodes)(node, 'each node in administrator({ changes })')
    }
    return planned
  },
  *run(state, ctx) {
    const { membership } = ctx.options
    for (const { after, ...change } of ctx.operations as readonly TimedMembershipChange[]) {
      yield* ctx.sleep(after)
      const request = { type: 'change', sequence: state.accepted + 1, change } as const
      while ((yield* ctx.call(membership, request, ms(200))) === null);
      state.accepted++
    }
  },
})

const checkTimedChange = is.either(
  (given) => is.isObject(given) && 'leave' in given,
  is.settings({ after: is.time(undefined, 0), leave: is.name() }),
  is.settings({ after: is.time(undefined, 0), join: checkMember }),
)

const checkRandomChanges = is.settings<RandomMembershipChanges>({
  members: is.names(),
  others: is.list(is.name(), { distinct: true }),
  least: is.integer(undefined, 0),
  count: is.integer(undefined, 0),
  every: is.range('[ms(100), ms(500)]', 0),
})

const checkOptions = is.options<AdministratorOptions>(
  { membership: is.name(), changes: is.either(Array.isArray, is.list(checkTimedChange), checkRandomChanges) },
  ['membership', 'changes'],
)

/** Requests joins and leaves, as an administrator does in Dynamo (DeCandia et al. 2007, §4.8.1). */
export const administrator = configured(definition, (options: AdministratorOptions) => {
  const { changes } = checkOptions(options, 'administrator()')
  if ('members' in changes)
    is.ensure(
      changes.members.length + changes.others.length > changes.least,
      'Expected administrator({ changes }) to have nodes that may join or leave, got no more members and ' +
        `others than the least number of members, ${changes.least}.`,
    )
  return options
})

function draw(
  { members, others, least, count, every: [min, max] }: RandomMembershipChanges,
  random: BaseContext['random'],
): TimedMembershipChange[] {
  let inside: readonly NodeId[] = members
  let outside: readonly NodeId[] = others
  return Array.from({ length: count }, () => {
    const after = random.int(min, max)
    const joins = inside.length <= least || (outside.length > 0 && random.chance(1, 2))
    const node = random.pick(joins ? outside : inside)
    const without = (nodes: readonly NodeId[]) => nodes.filter((other) => other !== node)
    if (joins) {
      inside = [...inside, node]
      outside = without(outside)
      const join: Member = { id: node, weight: 1 }
      return { after, join }
    }
    inside = without(inside)
    outside = [...outside, node]
    return { after, leave: node }
  })
}
