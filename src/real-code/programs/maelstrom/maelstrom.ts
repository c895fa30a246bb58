import { numberedIds } from '../../../protocols/problems/node-lists.ts'
import {
  type ConsistencyModel,
  parseConsistencyModel,
} from '../../../simulator/checkers/isolation/consistency-model.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeFactory, NodeSpec } from '../../../simulator/node/definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { createLaunchConfig, type ProgramOptions } from '../launch.ts'
import { client, FINAL_ATTEMPTS } from './client.ts'
import { createGridTopology, createServerNode } from './server.ts'
import { services } from './services.ts'
import { createProperties, type MaelstromWorkload, workloads } from './workloads.ts'

/** Options for testing a program that speaks Maelstrom's protocol. */
export interface MaelstromOptions {
  readonly workload: MaelstromWorkload
  /**
   * Number of nodes that run the program.
   * @defaultValue 3
   */
  readonly nodes?: number
  /**
   * Number of the first node: 1 for `n1`, `n2`, …, or 0 for `n0`, `n1`, … as in Maelstrom.
   * @defaultValue 1
   */
  readonly firstNode?: 0 | 1
  /**
   * Number of clients for each node.
   * @defaultValue 1
   */
  readonly clientsPerNode?: number
  /**
   * Number of operations per client.
   * @defaultValue 20
   */
  readonly operations?: number
  /**
   * How long clients send requests and faults are injected, in µs.
   * @defaultValue `seconds(2)`
   */
  readonly duration?: Micros
  /**
   * Recovery time between the end of `duration` and the final requests, in µs.
   * @defaultValue `seconds(10)`
   */
  readonly recovery?: Micros
  /**
   * Client request timeout, in µs.
   * @defaultValue `ms(500)`
   */
  readonly timeout?: Micros
  /**
   * The consistency model against which transactions are checked.
   * @defaultValue `'strict-serializable'`
   */
  readonly consistency?: ConsistencyModel
  /** Options for the program, as for `program()`. */
  readonly program?: ProgramOptions<object>
}

/** The fields of a scenario other than its title, network and faults. */
export interface MaelstromParts {
  /**
   * The program as `n1`, `n2`, …, the clients `c1`, `c2`, …, and the services `lin-kv`, `seq-kv`,
   * `lww-kv` and `lin-tso`.
   */
  readonly nodes: Readonly<Record<string, NodeSpec>>
  /**
   * Three properties, in order: the workload's guarantee, that nodes respond after recovery, and
   * that every kind of operation succeeds.
   */
  readonly holds: readonly [promise: Property, answers: Property, successes: Property]
  /** The time at which all faults end, in µs. */
  readonly healAt: Micros
  /** The end time of a run, in µs. */
  readonly until: Micros
}

const parseOptions = is.settings({
  workload: is.oneOf(Object.keys(workloads) as MaelstromWorkload[]),
  nodes: is.nodeCount({ default: 3 }),
  firstNode: is.oneOf([0, 1], 1),
  clientsPerNode: is.nodeCount({ default: 1 }),
  operations: is.size({ default: 20 }),
  duration: is.time({ default: seconds(2) }),
  recovery: is.time({ default: seconds(10) }),
  timeout: is.time({ default: ms(500) }),
  consistency: is.name('strict-serializable'),
  // Validated by `createLaunchConfig`.
  program: is.anything,
})

/**
 * Tests a program that speaks Maelstrom's protocol: `scenario({ title, ...maelstrom('./node.js', {
 * workload: 'echo' }) })`.
 * @param file the program, relative to the calling file; or the result of `external()`, which gets
 *   the options `workload` and, for a broadcast, `topology`
 * @throws UsageError if the file is missing or does not compile, or an option is invalid.
 */
export function maelstrom(
  file: string | URL | NodeFactory<unknown, object>,
  options: MaelstromOptions,
): MaelstromParts {
  const {
    nodes,
    firstNode,
    clientsPerNode,
    consistency,
    program: _program,
    ...clientOptions
  } = parseOptions(options, 'maelstrom()')
  const { workload, duration, recovery, timeout } = clientOptions
  const holds = createProperties(workloads[workload], parseConsistencyModel(consistency))
  const servers = numberedIds('n', nodes, firstNode)
  const hasTopology = workload === 'broadcast'
  is.ensure(
    typeof file !== 'function' || (file.definition?.isExternal === true && !options.program),
    'Expected maelstrom() to be given a file, or the result of external() without the option program.',
  )
  const spec =
    typeof file === 'function'
      ? file({ workload, ...(hasTopology && { topology: createGridTopology(servers) }) })
      : createServerNode(createLaunchConfig(file, options.program ?? {}, maelstrom), hasTopology)
  const clients = is.nodeCount()(nodes * clientsPerNode, 'nodes × clientsPerNode of maelstrom()')
  const clientNodes = Array.from({ length: clients }, (_, index) => [
    `c${index + 1}`,
    client({ ...clientOptions, index, clients, server: servers[index % nodes]! }),
  ])
  return {
    nodes: {
      ...Object.fromEntries([...servers.map((id) => [id, spec]), ...clientNodes]),
      ...services,
    },
    holds,
    healAt: duration,
    until: duration + recovery + FINAL_ATTEMPTS * timeout,
  }
}
