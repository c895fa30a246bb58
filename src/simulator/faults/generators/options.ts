import * as is from '../../options/checks.ts'
import { invalid, invalidValue } from '../../options/messages.ts'
import type { Budget } from '../budget.ts'
import type { Fault } from '../fault.ts'
import { listTargetNodes } from '../fault-origins.ts'
import type { GeneratorContext } from '../generator.ts'
import { defaultLocation, getKindAndName, type LocationKind } from '../outage.ts'
import { affectsLinks } from '../traits.ts'
import type { FaultTiming } from './fault-windows.ts'

/** The option that selects a generator's target nodes. */
export interface Targets {
  /**
   * The nodes to inject faults into. They may be clients.
   * @defaultValue all nodes except clients
   */
  readonly nodes?: readonly string[]
}

/** The option that makes a generator target whole machines, racks or sites. */
export interface LocationScope {
  /**
   * The kind of failure domain to target.
   * @defaultValue individual nodes
   */
  readonly by?: LocationKind
}

/**
 * Lists the names of the nodes' machines, racks or sites.
 * @throws UsageError if the scenario declares none.
 */
export function listLocations(
  generator: string,
  by: LocationKind,
  nodes: readonly string[],
  { locate = defaultLocation }: GeneratorContext,
): string[] {
  const names = new Set(nodes.flatMap((node) => locate(node)[by] ?? []))
  if (names.size === 0 && nodes.length > 0)
    throw invalid(
      `Expected ${generator}({ by: '${by}' }) in a scenario that declares in which ${by} its nodes are, such as machines: { m1: { nodes: ['${nodes[0]}'], ${by}: '${by}-1' } }, got one that declares none.`,
    )
  return [...names]
}

/** Validators for the options that several generators share. */
export const targetsShape: is.Shape<Targets> = { nodes: is.nameList() }

export const timingShape: is.Shape<FaultTiming> = {
  every: is.time(),
  lastFor: is.range({ example: '[ms(10), seconds(2)]' }),
}

export const checkNodeCount = is.integer({ min: 0 })

export const budgetShape: is.Shape<Budget> = {
  atMost: checkNodeCount,
  countPartitions: is.boolean(),
}

export const checkLocationKind = is.oneOf<LocationKind>(['machine', 'rack', 'site'])

/** One or several names from the scenario's `versions`, to which nodes can be upgraded. */
export const checkVersions = is.either(Array.isArray, is.nameList(), is.name())

/** A list of at least one of the given kinds. */
export const checkKinds = <const Kind>(kinds: readonly Kind[]): is.Check<readonly Kind[]> =>
  is.list(is.oneOf(kinds), { min: 1 })

/** The nodes to inject faults into. @throws UsageError for a node that the system does not have. */
export function resolveTargets(
  generator: string,
  { nodes }: Targets,
  context: GeneratorContext,
): readonly string[] {
  if (nodes === undefined) return context.nodes
  const known = [...context.nodes, ...(context.clients ?? [])]
  for (const node of nodes)
    if (!known.includes(node))
      throw invalidValue(`${generator}({ nodes })`, `among ${known.join(', ')}`, node, known)
  return nodes
}

/** Whether a fault is aimed at a generator's target nodes, or at the location of one of them. */
export function isAimedAtTargets(
  fault: Fault,
  { nodes }: Targets,
  context: GeneratorContext,
): boolean {
  const targets = nodes ?? context.nodes
  if (fault.type === 'outage') {
    const { locate = defaultLocation } = context
    const [kind, name] = getKindAndName(fault.place)
    return targets.some((node) => locate(node)[kind] === name)
  }
  const named = listTargetNodes(fault)
  if (affectsLinks(fault) && named.length === 0) return nodes === undefined
  return named.every((node) => targets.includes(node))
}
