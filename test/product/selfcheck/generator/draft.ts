// A draft is a scenario under construction. Features change it, and then it is assembled.

import {
  always,
  type CheckResult,
  defineNode,
  defineProgram,
  eventually,
  type NetworkOptions,
  type NodeFactory,
  type NodeSpec,
  type Property,
  type Scenario,
  type ScenarioParts,
} from 'lightcone'
import type { Design, Requirement } from './protocols.ts'
import {
  type Fields,
  type Job,
  mapValues,
  type NodeOptions,
  type Role,
  wrapHandlers,
} from './role.ts'
import { createState, type Layout, readFields } from './state-layouts.ts'

export type Kind = NodeFactory<Fields, void>
export type Kinds = Readonly<Record<string, Kind>>
export type ScenarioOptions = ScenarioParts<Record<string, NodeSpec>>

/** Evaluates the requirement on states by role. */
export type Check = (states: Readonly<Record<string, readonly Fields[]>>) => CheckResult

export interface Draft extends Design {
  /** The time that a goal gets after `healAt`. */
  readonly recoveryMs: number
  readonly jobs: readonly Job[]
  readonly faults: Scenario['faults'][number][]
  network: NetworkOptions
  /** Each returns further options of the scenario. Lists of properties are joined. */
  readonly options: ((kinds: Kinds) => Partial<ScenarioOptions>)[]
  /** By role: creates its nodes in place of the plain call of its kind. */
  readonly createNode: Record<string, (kind: Kind) => NodeSpec>
  layout?: Layout
  /** Defines the server in place of `defineNode`. */
  defineServer?: (definition: NodeOptions) => Kind
  createProperty?: (kinds: Kinds, check: Check) => Property
  /** What the predicate returns in place of `false`. */
  violationMessage?: string
  /** The predicate throws if shrinking has removed a node that it reads. */
  assumesAllNodes?: boolean
  hasParameters?: true
}

/** A documented feature that neither causes nor prevents a bug of the protocols. */
export interface Feature {
  /** A scenario has at most one feature of a group. */
  readonly group?: string
  /** It shifts times or random draws. Otherwise exactly the same seeds must fail. */
  readonly changesRuns?: true
  /** The manual says that `verify` refuses it. */
  readonly isUnverifiable?: true
  readonly apply: (draft: Draft) => void
}

export const propertyName = 'the requirement is met'

export function defineKind(name: string, definition: NodeOptions): Kind {
  const define = 'run' in definition || 'loop' in definition ? defineProgram : defineNode
  return (define as (name: string, definition: object) => unknown)(name, definition) as Kind
}

/** Returns the argument of `defineNode` or `defineProgram` for each role. */
export function listDefinitions({ roles, layout }: Draft): Record<string, NodeOptions> {
  return mapValues(roles, (original, name) => {
    const role = layout ? adaptToLayout(original) : original
    const { ids: _ids, state: _state, persistent = [], options, ...code } = role
    return {
      ...code,
      ...options,
      client: name !== 'server' && name !== 'standby',
      initial: () => createState(role, layout),
      persistent: layout ? ['durable'] : persistent,
    }
  })
}

function adaptToLayout(original: Role): Role {
  const role = { ...original }
  const { run, loop } = role
  if (run) role.run = (state, ctx) => run(readFields(state), ctx)
  if (loop) role.loop = (state, ctx) => loop(readFields(state), ctx)
  wrapHandlers(role, (state, ctx, next) => next(readFields(state), ctx))
  return role
}

/**
 * Returns the argument of `scenario`. The first property of `holds` is the protocol's.
 * @param onViolation Called whenever the predicate of an invariant finds it violated.
 */
export function assemble(draft: Draft, onViolation = () => {}): ScenarioOptions {
  const kinds = mapValues(listDefinitions(draft), (definition, name) =>
    name === 'server' && draft.defineServer
      ? draft.defineServer(definition)
      : defineKind(name, definition),
  )
  const nodes = Object.entries(draft.roles).flatMap(([name, { ids }]) =>
    ids.map((id) => [id, draft.createNode[name]?.(kinds[name]!) ?? kinds[name]!()]),
  )
  const options = draft.options.map((create) => create(kinds))
  const { requirement, network, faults } = draft
  const property =
    'isMet' in requirement ? createProperty(draft, requirement, kinds, onViolation) : requirement
  return {
    ...Object.assign({}, ...options),
    nodes: Object.fromEntries(nodes),
    network,
    faults,
    holds: [property, ...options.flatMap(({ holds = [] }) => holds)],
    reaches: options.flatMap(({ reaches = [] }) => reaches),
  }
}

function createProperty(
  draft: Draft,
  { type, roles, isMet }: Requirement,
  allKinds: Kinds,
  onViolation: () => void,
): Property {
  const check: Check = (states) => {
    if (!draft.assumesAllNodes && roles.some((role) => states[role]!.length === 0)) return true
    if (isMet(draft.layout ? mapValues(states, (all) => all.map(readFields)) : states)) return true
    if (type === 'invariant') onViolation()
    return draft.violationMessage ?? false
  }
  const kinds = Object.fromEntries(roles.map((role) => [role, allKinds[role]!]))
  if (draft.createProperty) return draft.createProperty(kinds, check)
  const create: typeof always = type === 'goal' ? eventually : always
  const [role] = roles as [string]
  return roles.length > 1
    ? create(propertyName, kinds, check)
    : create(propertyName, kinds[role]!, (states) => check({ [role]: states }))
}
