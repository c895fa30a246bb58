import { keyValue } from '../../simulator/checkers/models/key-value.ts'
import { fromKeys, mapValues } from '../../simulator/data/collections.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import { linearizable } from '../../simulator/properties/history/linearizable.ts'
import { createLocalCluster } from '../../simulator/simulation/scenario/local-options.ts'
import type { Nodes, Parameters, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { keyValueStore } from '../problems/machines/key-value-store.ts'
import type { StateMachine } from '../problems/state-machine.ts'
import { logClient } from '../problems/workloads/replicated-log-client.ts'
import type { Workload } from '../problems/workloads/workload.ts'
import { clientsMakeProgress } from './client-progress.ts'
import {
  type AdminRequestType,
  listAcceptanceGoals,
  listSafeRequests,
  logAdministrator,
} from './log-administrator.ts'
import {
  type ListOperation,
  responsesMatchLog,
  snapshotsMatchLog,
  stateMachineSafety,
} from './log-properties.ts'
import { createRecoveryCondition, everyServerCatchesUp } from './log-recovery.ts'
import {
  defineSuite,
  getProtocolKind,
  type Setup,
  type SuiteOptions,
  suiteShape,
  type Variant,
} from './suite.ts'

/** The options of {@link replicatedLogSuite}. */
export interface ReplicatedLogSuiteOptions<Drawn = Record<never, never>> extends SuiteOptions {
  /**
   * Whether servers answer `query` requests. If false, reads are sent as commands.
   * @defaultValue true
   */
  readonly queries?: boolean
  /**
   * Whether each link delivers in order and at most once, as TCP connections that may break do.
   * @defaultValue false
   */
  readonly ordered?: boolean
  /**
   * The requests that an administrator sends while faults last.
   * @defaultValue none
   */
  readonly admin?: readonly AdminRequestType[]
  /**
   * Whether every healthy server, and not only a majority, must catch up after the faults.
   * @defaultValue false
   */
  readonly catchUp?: boolean
  /**
   * Whether servers output `{ type: 'restored', index, state }` when they load a snapshot, to be
   * compared with the log.
   * @defaultValue false
   */
  readonly snapshots?: boolean
  /**
   * Whether `applied` outputs may leave out the indexes of the protocol's own entries.
   * @defaultValue false
   */
  readonly indexGaps?: boolean
  /**
   * Options of the server, with the values from which each seed draws: `{ preVote: [true, false] }`.
   * Each becomes a parameter of the scenario.
   */
  readonly swarm?: { readonly [Name in keyof Drawn]: readonly Drawn[Name][] }
  /**
   * The options in `swarm` on which servers need not agree, such as a snapshot threshold. In rough
   * runs, each server draws its own.
   * @defaultValue none
   */
  readonly local?: readonly NoInfer<keyof Drawn & string>[]
  /**
   * Whether a run ends as soon as clients and servers have recovered from the faults.
   * @defaultValue false
   */
  readonly endsEarly?: boolean
}

const checkOptions = is.options<ReplicatedLogSuiteOptions<Parameters>>({
  ...suiteShape,
  queries: is.boolean(),
  ordered: is.boolean(),
  admin: is.list(is.oneOf(['transferLeadership', 'changeMembership'])),
  catchUp: is.boolean(),
  snapshots: is.boolean(),
  indexGaps: is.boolean(),
  swarm: is.record(is.list(is.anything, { min: 1 })),
  local: is.list(is.name()),
  endsEarly: is.boolean(),
})

/**
 * The conformance suite for replicated logs such as Raft. Servers answer each `LogRequest` with a
 * `LogResponse`, and output `{ type: 'applied', index, entry }` for each entry that they apply.
 * @param server Creates a server that replicates `machine`.
 * @throws UsageError for invalid arguments.
 * @example
 * export default replicatedLogSuite(raft, { timeout: ms(300) })
 */
export function replicatedLogSuite<const Drawn extends object = Record<never, never>>(
  server: (options: { readonly machine: StateMachine } & NoInfer<Drawn>) => NodeSpec,
  options: ReplicatedLogSuiteOptions<Drawn> = {},
): Scenario {
  const {
    ordered = false,
    admin = [],
    swarm = {},
    local = [],
    tolerates,
  } = checkOptions(options, 'replicatedLogSuite()')
  is.ensure(
    !ordered || !(tolerates?.duplicates || tolerates?.delays),
    'Expected replicatedLogSuite({ ordered }) without duplicates and delays in tolerates, because they reorder messages.',
  )
  for (const name of ['faults', 'servers', 'machine'])
    is.ensure(
      !(name in swarm),
      `Expected replicatedLogSuite({ swarm }) not to list '${name}', which the suite sets; rename your option.`,
    )
  for (const name of local)
    is.ensure(
      Object.hasOwn(swarm, name),
      `Expected replicatedLogSuite({ local }) to name options in swarm, got '${name}'; list its values there, as in swarm: { ${name}: [1, 100] }.`,
    )
  const create = (drawn = mapValues(swarm, ([first]) => first!)) =>
    server({ ...(drawn as Drawn), machine: keyValueStore })
  const kind = getProtocolKind(server, create, 'the server of replicatedLogSuite()')
  return defineSuite(
    {
      title: `${kind} implements a replicated log`,
      seeds: 500,
      // The cluster sizes to draw from. Repeating one makes it more likely.
      servers: [3, 3, 3, 4, 5, 5],
      // Faults are injected for this many protocol timeouts.
      faultTimeouts: 30,
      survivesMinority: true,
      hasLeader: true,
      isOrdered: ordered,
      swarm,
      local: fromKeys(local, (name) => swarm[name]!),
      roughWorkFactor: 4,
      hasAllProperties: (profile, serverCount) =>
        listSafeRequests(admin, profile, serverCount).length === admin.length,
      build(variant, drawn, localOptions) {
        const servers = createLocalCluster(
          variant.servers.length,
          { ...drawn, localOptions },
          ({ localOptions: _, ...own }) => create({ ...drawn, ...own }),
        )
        return buildVariant(servers, variant, options)
      },
    },
    ordered
      ? { ...options, tolerates: { ...tolerates, duplicates: false, delays: false } }
      : options,
  )
}

function buildVariant(
  servers: Nodes,
  variant: Variant,
  options: Omit<ReplicatedLogSuiteOptions, 'swarm' | 'local'>,
): Setup {
  const { queries = true, admin = [], indexGaps = false, catchUp, snapshots, endsEarly } = options
  const requests = listSafeRequests(admin, variant.profile, variant.servers.length)
  return {
    nodes: {
      ...servers,
      ...createClients(variant, queries),
      ...(admin.length > 0 && { admin: logAdministrator({ ...variant, requests }) }),
    },
    holds: [
      stateMachineSafety(indexGaps),
      linearizable(keyValue()),
      responsesMatchLog(indexGaps),
      clientsMakeProgress(logClient, variant),
      ...(snapshots ? [snapshotsMatchLog(indexGaps)] : []),
      ...(catchUp ? [everyServerCatchesUp(variant)] : []),
    ],
    reaches: listAcceptanceGoals(requests),
    // A rough run's long deadline would otherwise take most of its time.
    ...((endsEarly || variant.isRough) && { endCondition: createRecoveryCondition(variant) }),
  }
}

/** Appends unique values, and reads with a probability given in percent. */
function createWorkload(readPercent: number): Workload<ListOperation> {
  return {
    name: 'appends and reads',
    next: (random, client, number) =>
      random.int(1, 100) <= readPercent
        ? { f: 'read' }
        : { f: 'append', value: `${client}.${number}` },
    isRead: ({ f }) => f === 'read',
  }
}

/** How many of the longest think times of a rough run fit into its period of faults. */
const roughPauses = 100

/**
 * Two writers and a reader. The reader has no write that could time out, so it stays with a deposed
 * leader for as long as that answers. A rough run has a fourth client, which does both.
 */
function createClients(
  { profile, servers, timeout, stableAt, isRough }: Variant,
  queries: boolean,
) {
  // A sequence of faults may leave only a fraction of a timeout for a write and a stale read.
  const ordinaryThinkTime = profile === 'sequences' ? timeout >> 2 : timeout
  const thinkTimeMax = isRough ? Math.floor(stableAt / roughPauses) : ordinaryThinkTime
  const createClient = (first: number, readPercent: number) =>
    logClient({
      servers: servers.map((_, index) => servers[(first + index) % servers.length]!),
      workload: createWorkload(readPercent),
      // Enough to outlast the faults, which stop at `stableAt`, even if operations take no time.
      operations: Math.ceil((2.4 * stableAt) / thinkTimeMax),
      thinkTime: [1, thinkTimeMax],
      timeout: timeout >> 1,
      reads: queries ? 'query' : 'command',
    })
  return {
    c1: createClient(0, 20),
    c2: createClient(1, 20),
    c3: createClient(2, 100),
    ...(isRough && { c4: createClient(3, 50) }),
  }
}
