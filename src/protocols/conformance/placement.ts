import { activities, runAsActivity } from '../../simulator/kernel/activity.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { traceProperty } from '../../simulator/properties/trace-property.ts'
import {
  defineRoughScenario,
  scenario,
} from '../../simulator/simulation/scenario/define-scenario.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Places } from '../consistent-hashing/placement/properties.ts'
import { difference, numberedIds } from '../problems/node-lists.ts'
import {
  checkSteps,
  drawSteps,
  historyProperty,
  type PlacementProperty,
} from './placement-changes.ts'
import {
  memberCountMax,
  nameCount,
  PlacementChecks,
  type PlainProperty,
  plainProperties,
} from './placement-checks.ts'
import {
  describeError,
  type MutablePlacement,
  type PlacementFunction,
  probeForm,
  requireLookup,
  requireMutable,
} from './placement-contract.ts'

/** A faulty change also violates others, so the property that names the cause comes first. */
const allProperties = [historyProperty, ...plainProperties] as const

const joinOrder: PlainProperty = 'independent of join order'

/** The options of {@link placementSuite}. */
export interface PlacementSuiteOptions {
  /**
   * The scenario's title.
   * @defaultValue 'A function implements key placement'
   */
  readonly title?: string
  /**
   * The properties that the algorithm does not promise.
   * @defaultValue none
   */
  readonly except?: readonly PlacementProperty[]
  /**
   * The most keys of which one member may be the primary, as a multiple of the mean. The fewest is
   * the mean divided by the square of this.
   * @defaultValue 2
   */
  readonly imbalance?: number
  /**
   * The most replicas that the placement can list, such as 1 if it knows only the primary. No lookup
   * asks for more.
   * @defaultValue no limit
   */
  readonly replicas?: number
}

const checkOptions = is.options<PlacementSuiteOptions>({
  title: is.name(),
  except: is.list(is.oneOf(allProperties)),
  imbalance: is.number(),
  replicas: is.integer({ min: 1 }),
})

/** The suite's one rough run has a member of every name. */
const roughSettings: RoughSettings = { countNodes: () => 1, faultParameters: [], runsMax: 1 }

interface CheckedMembers {
  readonly members: readonly string[]
  /** The description of each violation, by property name. */
  readonly violations: Readonly<Record<string, string>>
}

/**
 * Defines a node that draws members or steps, and outputs the results of the checks. They are
 * declared as operations, so that the shrinker can drop them. The checks run in a handler, and not in
 * the properties, because `mutate` applies mutants only in handlers.
 */
function defineMembership<Operation>(
  draw: (random: Random) => Operation[],
  check: (operations: readonly Operation[]) => CheckedMembers,
) {
  return defineNode<object, AnyMessage>('membership', {
    initial: () => ({}),
    operations: (_options, random) => draw(random),
    boot(_state, ctx) {
      if (ctx.operations.length === 0) return
      const checked = check(ctx.operations as readonly Operation[])
      if (checked.members.length > 0) ctx.output({ type: 'members', ...checked })
    },
  })
}

function drawFewMembers(random: Random): string[] {
  const members = new Set<string>()
  const count = random.int(1, memberCountMax)
  while (members.size < count) members.add(`node-${random.int(1, nameCount)}`)
  return [...members]
}

/**
 * The conformance suite for functions that place keys on members, such as consistent hashing. Each
 * seed draws up to ten members, and one further run checks the order of joins with 999.
 * @param placement Builds a placement of the members, which are in the order in which they joined.
 *   If it returns `{ place, join, leave }` instead of a lookup, each seed also changes the placement.
 *   It is called right away, to see which.
 * @throws UsageError for invalid arguments.
 * @example
 * export default placementSuite((members) => {
 *   const ring = hashRing(members.map((id) => ({ id })))
 *   return (key, replicas) => ring.place(key, replicas)
 * })
 */
export function placementSuite(
  placement: (members: readonly string[]) => ReturnType<PlacementFunction> | MutablePlacement,
  options: PlacementSuiteOptions = {},
): Scenario {
  const {
    title,
    except = [],
    imbalance = 2,
    replicas: replicasMax = Infinity,
  } = checkOptions(options, 'placementSuite()')
  is.callback()(placement, 'the first argument of placementSuite()')
  const form = probeForm(placement)
  const hasChanges = form.isMutable
  const checks = new PlacementChecks({
    build: createBuilder(placement, form),
    imbalance,
    replicasMax,
  })
  const properties = difference(hasChanges ? allProperties : plainProperties, except)
  is.ensure(
    properties.length > 0,
    'Expected except of placementSuite() to leave a property to check.',
  )
  const membership = hasChanges
    ? defineMembership(drawSteps, (steps) => checkSteps(steps, { placement, checks, properties }))
    : defineMembership(drawFewMembers, (members) =>
        checkMembers(members, properties as PlainProperty[], (name) => checks.check(name, members)),
      )
  const parts = {
    title: title ?? 'A function implements key placement',
    nodes: { membership: membership() },
    until: 1,
    holds: properties.map(createProperty),
  }
  if (!properties.includes(joinOrder)) return scenario(parts)
  const largeMembership = defineLargeMembership(checks)
  return defineRoughScenario({ rough: false }, roughSettings, ({ rough }) =>
    rough ? { ...parts, nodes: { membership: largeMembership() } } : parts,
  )
}

/** Returns a function that builds a placement of either form, for its lookups alone. */
function createBuilder(
  placement: Parameters<typeof placementSuite>[0],
  form: ReturnType<typeof probeForm>,
) {
  return (members: readonly string[]): Places => {
    const built = placement([...members])
    if (!form.isMutable) return { nodes: members, place: requireLookup(built, form) }
    const mutable = requireMutable(built)
    return { nodes: members, place: (key, replicas) => mutable.place(key, replicas) }
  }
}

/** Defines the node of the one run that checks the order of joins with many members. */
function defineLargeMembership(checks: PlacementChecks) {
  return defineMembership(
    () => numberedIds('node-', nameCount),
    (members) =>
      checkMembers(members, [joinOrder], () =>
        runAsActivity(activities.largeInput, () => checks.findCollision(members)),
      ),
  )
}

function checkMembers(
  members: readonly string[],
  properties: readonly PlainProperty[],
  check: (property: PlainProperty) => string | null,
): CheckedMembers {
  const violations: Record<string, string> = {}
  for (const property of properties)
    try {
      const message = check(property)
      if (message !== null) violations[property] = message
    } catch (error) {
      violations[property] =
        `with the members ${members.join(', ')}, the placement ${describeError(error)}`
    }
  return { members, violations }
}

function createProperty(name: string): Property {
  return traceProperty<null, CheckedMembers & { readonly type: 'members' }>(name, {
    memory: () => null,
    onOutput: (_memory, { value }) => value.violations[name] ?? true,
  })
}
