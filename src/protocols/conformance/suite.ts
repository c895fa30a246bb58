/**
 * The common part of the conformance suites for protocols. A suite is one scenario in which each
 * seed draws a fault profile (the parameter `faults`) and a cluster size (`servers`). All durations
 * are multiples of the protocol's declared timeout, so a suite fits protocols of any speed.
 */

import { mapValues } from '../../simulator/data/collections.ts'
import { formatTime, type Micros, ms } from '../../simulator/kernel/time.ts'
import { uniform } from '../../simulator/network/latency.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { withoutUndefined } from '../../simulator/options/defaults.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { contestedParameters } from '../../simulator/simulation/scenario/contested-runs.ts'
import {
  defineRoughScenario,
  scenario,
} from '../../simulator/simulation/scenario/define-scenario.ts'
import { hasExternalNodes } from '../../simulator/simulation/scenario/event-cost.ts'
import { roughDefaults } from '../../simulator/simulation/scenario/rough-runs.ts'
import type {
  ContestedSettings,
  EndCondition,
  FaultSource,
  Nodes,
  Parameters,
  RoughSettings,
  Scenario,
  ScenarioParts,
  Swarm,
} from '../../simulator/simulation/scenario/scenario.ts'
import type { VerifyBounds } from '../../simulator/simulation/scenario/verify-bounds.ts'
import { numberedIds } from '../problems/node-lists.ts'
import { createRoughFaults, lateTimeoutsMax } from '../problems/rough-faults.ts'
import {
  checkTolerance,
  createFaults,
  type FaultProfile,
  hasTurns,
  listCrashTargets,
  listGuidedProfiles,
  listProfiles,
  listRoughProfiles,
  type Tolerance,
} from './fault-profiles.ts'

/** What an implementer declares about a protocol. */
export interface SuiteOptions {
  /**
   * The scenario's title. Give each suite of a project its own, since saved failures refer to it.
   * @defaultValue one that names the problem and the node kind
   */
  readonly title?: string
  /**
   * The protocol's longest timeout in µs, at least 1 ms. Messages normally take 1/300 to 1/60 of
   * it, and faults last up to five times as long.
   * @defaultValue 300 ms
   */
  readonly timeout?: Micros
  /**
   * How long the protocol may take to make progress once faults have stopped, in µs. It must
   * be at least 15 × `timeout`.
   * @defaultValue 20 × `timeout`
   */
  readonly deadline?: Micros
  /** The faults that the protocol is meant to survive. */
  readonly tolerates?: Tolerance
  /**
   * The cluster sizes to try; for atomic commit, the numbers of participants.
   * @defaultValue 3, 4 and 5; for atomic commit, 2 and 3
   */
  readonly servers?: readonly number[]
}

export const suiteShape: is.Shape<SuiteOptions> = {
  title: is.name(),
  timeout: is.time({ min: ms(1) }),
  deadline: is.time(),
  tolerates: checkTolerance,
  servers: is.list(is.nodeCount(), { min: 1 }),
}

/** The options of a suite that `verify` can check. */
export interface VerifiableSuiteOptions extends SuiteOptions {
  /**
   * Overrides single bounds of `verify`, such as `{ timeouts: 5 }` for a protocol that counts ticks.
   * @defaultValue one timeout at each node, and one crash if the protocol tolerates crashes
   */
  readonly verify?: Omit<VerifyBounds, 'parameters'>
}

export const verifiableSuiteShape: is.Shape<VerifiableSuiteOptions> = {
  ...suiteShape,
  // The bounded variant checks the fields, as it knows the nodes.
  verify: is.satisfying(
    'bounds without parameters, such as { timeouts: 5 }',
    (value) => is.isObject(value) && !('parameters' in value),
  ),
}

/** The settings of one variant of a suite. Times are in µs. */
export interface Variant {
  readonly profile: FaultProfile
  /** The servers or participants: n1, n2, …. */
  readonly servers: readonly NodeId[]
  readonly timeout: Micros
  readonly deadline: Micros
  /** No fault begins after this time. Progress is required from here on. */
  readonly stableAt: Micros
  /** Whether it is that of a rough run, in which clients are busier. */
  readonly isRough: boolean
}

/** What a problem contributes to its suite. */
export interface Problem {
  readonly title: string
  /** The number of seeds that `lightcone run` tries by default. */
  readonly seeds: number
  /** The default cluster sizes. Repeating one makes seeds draw it more often. */
  readonly servers: readonly number[]
  /** How long faults are injected, in multiples of the timeout. */
  readonly faultTimeouts: number
  /** Whether progress is required while a minority stays down. */
  readonly survivesMinority: boolean
  /** Whether a lasting leader is usual, and servers output `applied`. */
  readonly hasLeader?: boolean
  /** Whether links are FIFO. */
  readonly isOrdered?: boolean
  /** Further parameters, whose drawn values `build` gets. */
  readonly swarm?: Swarm
  /** Those among them that each server of a rough run draws for itself. */
  readonly local?: Swarm
  /** By how much the added work of a rough run extends the deadline. @defaultValue 1 */
  readonly roughWorkFactor?: number
  /** Whether a variant has all of the problem's properties. @defaultValue every variant has */
  hasAllProperties?(profile: FaultProfile, serverCount: number): boolean
  /** Builds the nodes, including clients, and the properties. */
  build(variant: Variant, drawn: Parameters, localOptions: string): Setup
  /**
   * Builds a variant small enough for the model checker (`verify`): few requests, and only safety
   * properties.
   */
  buildBounded?(servers: readonly NodeId[]): Setup & Pick<VerifyBounds, 'initial' | 'caveat'>
  readonly contested?: ContestedRuns
}

/** A problem's contested runs: further runs on slow links, which check only safety. */
export interface ContestedRuns {
  /**
   * Returns `undefined` if the protocol tolerates too few of their faults.
   * @param sizes The cluster sizes that seeds draw.
   */
  createSettings(tolerates: Tolerance, sizes: readonly number[]): ContestedSettings | undefined
  /** Builds their variant, given the settings of the profile `lossy`. */
  build(lossy: Variant, tolerates: Tolerance): ContestedSetup
}

/** Its properties must hold wherever a run is stopped. */
export interface ContestedSetup extends Setup {
  readonly faults: readonly FaultSource[]
  readonly healAt?: Micros
  readonly until: Micros
  readonly events?: number
}

export interface Setup {
  readonly nodes: Nodes
  /** The properties that must hold in every run. */
  readonly holds: readonly Property[]
  readonly reaches?: readonly Property[]
  readonly endCondition?: EndCondition
}

/** The shortest deadline, in timeouts. It must exceed the clients' own pauses and retries. */
const deadlineTimeoutsMin = 15
/**
 * The longest fault period of the profile `sequences` and of rough runs, in timeouts. Their faults
 * come in close succession, so the runs can be short.
 */
const denseTimeoutsMax = 15
/** The default number of seeds for external programs, whose runs are much slower. */
const externalSeedsMax = 100

export function defineSuite(problem: Problem, options: VerifiableSuiteOptions): Scenario {
  const { title = problem.title, timeout = ms(300), tolerates = {} } = options
  const { servers: sizes = problem.servers, deadline = 20 * timeout } = options
  is.ensure(
    deadline >= deadlineTimeoutsMin * timeout,
    `Expected the deadline of a suite to be at least ${deadlineTimeoutsMin} times its timeout, because its clients pause and retry, got ${formatTime(deadline)} and ${formatTime(timeout)}.`,
  )
  const profiles = listProfiles(tolerates, problem.survivesMinority)
  const guidedProfiles = [
    ...profiles,
    ...listGuidedProfiles(tolerates, problem.survivesMinority, problem.hasLeader),
  ]
  const latencyMin = Math.round(timeout / 300)
  const defaults = {
    ...chooseDefaultVariant(problem, profiles, sizes),
    ...mapValues(problem.swarm ?? {}, ([first]) => first!),
  }
  const boundedParameters = { faults: 'bounded', servers: Math.min(...(options.servers ?? [2])) }
  const contested = problem.contested?.createSettings(tolerates, sizes)
  const checkProfile = is.oneOf([
    ...new Set(guidedProfiles),
    ...(problem.buildBounded ? ['bounded' as const] : []),
    ...(contested ? [contestedParameters.faults] : []),
  ])
  const latency = uniform(latencyMin, 5 * latencyMin)
  const roughSettings: RoughSettings = {
    swarm: { faults: listRoughProfiles(guidedProfiles) },
    local: problem.local ?? {},
    countNodes: ({ servers }) => Number(servers),
    faultParameters: ['faults'],
    contested,
  }
  const roughDeadline = (problem.roughWorkFactor ?? 1) * deadline + lateTimeoutsMax * timeout
  /** What all variants but the bounded one have in common. */
  const createCommonParts = (setup: Setup) => ({
    title,
    seeds: hasExternalNodes(setup) ? Math.min(problem.seeds, externalSeedsMax) : problem.seeds,
    unboundedOutages: true,
    // The parameter values from which each seed picks.
    swarm: { faults: profiles, servers: sizes, ...problem.swarm },
    guidedSwarm: { faults: guidedProfiles },
    ...setup,
    network: {
      latency,
      ...(problem.isOrdered && { order: 'fifo' as const }),
    },
    // `verify` rebuilds the suite with these parameters, and so gets the bounds of that variant.
    ...(problem.buildBounded && { verify: { parameters: boundedParameters } }),
  })
  const defineContested = (servers: readonly NodeId[]): ScenarioParts<Nodes> => {
    const stableAt = problem.faultTimeouts * timeout
    const lossy: Variant = {
      profile: 'lossy',
      servers,
      timeout,
      deadline,
      stableAt,
      isRough: false,
    }
    const setup = problem.contested!.build(lossy, tolerates)
    const common = createCommonParts(setup)
    return {
      ...common,
      ...setup,
      swarm: { ...common.swarm, ...contested!.swarm },
      prefixChecks: setup.holds.map(({ name }) => name),
    }
  }
  const define = (
    { faults, servers: size, ...drawn }: typeof defaults,
    { rough, localOptions }: typeof roughDefaults,
  ): ScenarioParts<Nodes> => {
    const profile = checkProfile(faults, 'the parameter faults')
    const count = is.nodeCount()(size, 'the parameter servers')
    const servers = nameServers(count)
    if (profile === 'bounded') {
      const { nodes, holds, ...ownBounds } = problem.buildBounded!(servers)
      const bounds = { ...createBounds(nodes, tolerates), ...ownBounds }
      const verify = {
        ...bounds,
        ...withoutUndefined(options.verify),
        parameters: boundedParameters,
      }
      return { title, nodes, holds, verify, until: deadline }
    }
    if (profile === 'contested') return defineContested(servers)
    // `none` promises that nothing fails, and the faults of `minority-down` never end.
    const isRough = rough && profile !== 'none' && profile !== 'minority-down'
    const isDense = profile === 'sequences' || (isRough && !hasTurns(profile))
    const timeoutsMax = isDense ? denseTimeoutsMax : Infinity
    const stableAt = Math.min(problem.faultTimeouts, timeoutsMax) * timeout
    const variant = {
      profile,
      servers,
      timeout,
      deadline: isRough ? roughDeadline : deadline,
      stableAt,
      isRough,
    }
    const setup = problem.build(variant, drawn, localOptions)
    const targets = listServers(setup.nodes)
    const diskTime = ['crashes', 'all', 'liveness', 'split-votes'].includes(profile)
      ? 2 * latencyMin
      : 0
    return {
      ...createCommonParts(setup),
      storage: { persist: diskTime, fsync: diskTime },
      faults: [
        ...createFaults(profile, {
          targets,
          timeout,
          stableAt,
          tolerates,
          survivesMinority: problem.survivesMinority,
          isRough,
        }),
        ...(isRough ? createRoughFaults({ ...tolerates, timeout, latency }) : []),
      ],
      ...(profile !== 'minority-down' && { healAt: stableAt }),
      until: getEndTime(variant),
    }
  }
  // The server's own options may have the names of the parameters that rough runs need.
  if (Object.keys(roughDefaults).some((name) => name in defaults))
    return scenario(defaults, (parameters) => define(parameters, roughDefaults))
  return defineRoughScenario(defaults, roughSettings, ({ rough, localOptions, ...parameters }) =>
    define(parameters, { rough, localOptions }),
  )
}

/** Returns the time in µs at which a whole run of a variant ends. */
export function getEndTime({ stableAt, deadline, timeout }: Variant): Micros {
  return stableAt + deadline + timeout
}

/** Reports list the properties of the default variant, so it must have those of all others. */
function chooseDefaultVariant(
  { hasAllProperties = () => true }: Problem,
  profiles: readonly FaultProfile[],
  sizes: readonly number[],
): { faults: string; servers: number } {
  for (const servers of sizes) {
    const faults = profiles.findLast((profile) => hasAllProperties(profile, servers))
    if (faults !== undefined) return { faults, servers }
  }
  return { faults: profiles.at(-1)!, servers: sizes[0]! }
}

export function nameServers(count: number): NodeId[] {
  return numberedIds('n', count)
}

function listServers(nodes: Nodes): NodeId[] {
  return Object.keys(nodes).filter((id) => !nodes[id]!.definition.client)
}

/**
 * The model checker's bounds: one timeout and one crash. No drops are needed: for safety, an
 * undelivered message is as good as lost.
 */
function createBounds(nodes: Nodes, tolerates: Tolerance): VerifyBounds {
  const mayCrash =
    tolerates.crashes === false ? [] : listCrashTargets(listServers(nodes), tolerates)
  return {
    timeouts: 1,
    ...(mayCrash.length > 0 && { crashes: 1, mayCrash }),
    ...(tolerates.delays === false && { synchronous: true }),
  }
}

const adviceForRealCode =
  'For async code and programs, use checkConformance(problem, adapter) from lightcone/inline.'

/**
 * Validates a protocol given to a suite, and returns its node kind.
 * @param create Calls the protocol's factory as the suite will.
 * @param advice Says how to test async code and programs instead.
 */
export function getProtocolKind(
  protocol: unknown,
  create: () => unknown,
  where: string,
  advice = adviceForRealCode,
): string {
  const refuseRealCode = (value: unknown) =>
    is.ensure(
      !isRealCode(value),
      `Expected ${where} to be made by defineNode, defineProgram or external, got ${typeof value === 'function' ? 'a function' : 'a program'}. ${advice}`,
    )
  // An async function would reject, for lack of the node that `sim.node` passes.
  if (typeof protocol !== 'function' || protocol.constructor.name === 'AsyncFunction')
    refuseRealCode(protocol)
  is.satisfying(
    'a node definition such as raft, or a function that calls one',
    (value) => typeof value === 'function',
  )(protocol, where)
  const spec = create()
  refuseRealCode(spec)
  is.ensure(
    is.isObject(spec) && spec.definition !== undefined,
    `Expected ${where} to return a node, as in (options) => raft({ ...options, batch: 1 }). ${advice}`,
  )
  return String(spec.kind)
}

/** Whether a value is a program, or could be the function of an async node. */
function isRealCode(value: unknown): boolean {
  return typeof value === 'function'
    ? !('kind' in value)
    : is.isObject(value) && is.isObject(value.definition) && value.definition.isReal === true
}
