// A simulated client that makes nodes join and leave the consistent-hashing store.

import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { BaseContext, NodeId } from '../../simulator/node/context.ts'
import { defineProgram } from '../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { without } from '../problems/node-lists.ts'
import { getGrowingTimeout } from '../problems/server-rotation.ts'
import { checkMember } from './placement/membership.ts'
import type { Member } from './placement/placement.ts'
import type { MembershipChange, StoreMessage } from './store-messages.ts'

/** A membership change, requested `after` µs after the previous one. */
export type TimedMembershipChange = MembershipChange & { readonly after: Micros }

/** Random joins and leaves, generated from the seed. */
export interface RandomMembershipChanges {
  /** The initial members. */
  readonly members: readonly NodeId[]
  /** The other nodes that may join. */
  readonly others: readonly NodeId[]
  /** The minimum number of members. */
  readonly least: number
  /** The number of changes to generate. */
  readonly count: number
  /** The range of delays between changes, in µs. */
  readonly every: readonly [min: Micros, max: Micros]
}

/** Options for `storeAdministrator`. */
export interface AdministratorOptions {
  /** The name of the membership service's node. */
  readonly membership: NodeId
  /** The changes to request, in order. */
  readonly changes: readonly TimedMembershipChange[] | RandomMembershipChanges
}

/** The state of an administrator. */
export interface Administrator {
  /** The number of changes that the membership service has accepted. */
  accepted: number
}

const definition = defineProgram<
  Administrator,
  StoreMessage,
  AdministratorOptions,
  TimedMembershipChange
>('administrator', {
  client: true,
  steady: true,
  initial: () => ({ accepted: 0 }),
  // Generates the changes up front; `run` reads them as `ctx.operations`.
  operations({ changes }, random, { nodes }) {
    const planned = 'members' in changes ? generateChanges(changes, random) : changes
    for (const change of planned) {
      const node = 'join' in change ? change.join.id : change.leave
      is.node(nodes)(node, 'each node in storeAdministrator({ changes })')
    }
    return planned
  },
  *run(state, ctx) {
    const { membership } = ctx.options
    for (const { after, ...change } of ctx.operations) {
      yield* ctx.sleep(after)
      const request = { type: 'change', sequence: state.accepted + 1, change } as const
      let timeouts = 0
      while ((yield* ctx.call(membership, request, getGrowingTimeout(timeouts, ms(200)))) === null)
        timeouts++
      state.accepted++
    }
  },
})

const checkTimedChange = is.either(
  (value) => is.isObject(value) && 'leave' in value,
  is.settings({ after: is.time({ min: 0 }), leave: is.name() }),
  is.settings({ after: is.time({ min: 0 }), join: checkMember }),
)

const checkRandomChanges = is.settings<RandomMembershipChanges>({
  members: is.names(),
  others: is.list(is.name(), { distinct: true }),
  least: is.integer({ min: 0 }),
  count: is.size({ min: 0 }),
  every: is.range({ example: '[ms(100), ms(500)]', min: 0 }),
})

const checkOptions = is.options<AdministratorOptions>(
  {
    membership: is.name(),
    changes: is.either(Array.isArray, is.list(checkTimedChange), checkRandomChanges),
  },
  ['membership', 'changes'],
)

/** Requests joins and leaves, as an administrator does in Dynamo (DeCandia et al. 2007, §4.8.1). */
export const storeAdministrator = withParsedOptions(definition, (options: AdministratorOptions) => {
  const { changes } = checkOptions(options, 'storeAdministrator()')
  if ('members' in changes)
    is.ensure(
      changes.members.length + changes.others.length > changes.least,
      'Expected storeAdministrator({ changes }) to have nodes that may join or leave, got no more members and ' +
        `others than the minimum number of members (least: ${changes.least}).`,
    )
  return options
})

function generateChanges(
  { members, others, least, count, every: [min, max] }: RandomMembershipChanges,
  random: BaseContext['random'],
): TimedMembershipChange[] {
  let currentMembers = members
  let nonMembers = others
  return Array.from({ length: count }, () => {
    const after = random.int(min, max)
    const joins = currentMembers.length <= least || (nonMembers.length > 0 && random.chance(1, 2))
    const node = random.pick(joins ? nonMembers : currentMembers)
    if (joins) {
      currentMembers = [...currentMembers, node]
      nonMembers = without(nonMembers, node)
      const join: Member = { id: node, weight: 1 }
      return { after, join }
    }
    currentMembers = without(currentMembers, node)
    nonMembers = [...nonMembers, node]
    return { after, leave: node }
  })
}
