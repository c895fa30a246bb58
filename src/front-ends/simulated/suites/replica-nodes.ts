// Declares the nodes of an adapter, and refuses the mistakes that all suites know.

import { findCurrentNode } from '../../../real-code/inline/node/incarnation.ts'
import type { NodeHandle, Sim, SimNode } from '../../../real-code/inline/sim-interface.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { Adapter, AdapterContext, ProblemName } from './adapter.ts'

type SuiteName = ProblemName | 'key-value'

interface ReplicaNodes {
  readonly handles: ReadonlyMap<string, NodeHandle<unknown>>
  /** The latest incarnation of each replica that is async code. */
  readonly nodes: ReadonlyMap<string, SimNode>
}

/** Where and when a value was written. */
export interface Origin {
  readonly node: string
  readonly at: Micros
}

/** @param spares The replicas that join later. Each knows `names` and the spares before it. */
export function declareReplicas(
  sim: Sim,
  suite: SuiteName,
  { start, server }: Pick<Adapter<unknown>, 'start' | 'server'>,
  names: readonly string[],
  delayMax: Micros,
  getProgram: (name: string, known: readonly string[]) => NodeSpec | undefined,
  spares: readonly string[] = [],
): ReplicaNodes {
  const nodes = new Map<string, SimNode>()
  const delay = async () => {
    if (delayMax > 0)
      await new Promise((resolve) => setTimeout(resolve, (Math.random() * delayMax) / ms(1)))
  }
  const listKnown = (name: string) => [
    ...names,
    ...spares.slice(0, Math.max(0, spares.indexOf(name))),
  ]
  const createContext = ({ name }: SimNode): AdapterContext => ({
    nodes: listKnown(name),
    peers: listKnown(name).filter((other) => other !== name),
    delay,
  })
  const startReplica = async (node: SimNode) => {
    nodes.set(node.name, node)
    const value = await start!(node, createContext(node))
    if (value === undefined)
      throw refuseResult('start to return the value that its other functions get', value)
    refuseModelledNode(suite, value)
    return value
  }
  if (typeof server === 'function') sim.node('server', (node) => server(node, createContext(node)))
  else if (server !== undefined) sim.node('server', server)
  const declareReplica = (name: string) => {
    if (start !== undefined) return sim.node(name, startReplica)
    const spec = getProgram(name, listKnown(name))
    if (!spec) throw refuseResult('program to return the result of program()', spec)
    refuseModelledNode(suite, spec)
    return sim.node(name, spec)
  }
  const handles = new Map([...names, ...spares].map((name) => [name, declareReplica(name)]))
  return { nodes, handles }
}

/** Such an error is no refusal of a request. Other TypeErrors may be, as that of a failed `fetch`. */
export function isProgrammingError(error: unknown): boolean {
  return /^(Reference|Assertion)Error|^TypeError: (Cannot (read|set|destructure) |.* is not (a function|iterable))/.test(
    String(error),
  )
}

/** Replicas that share a module's store converge under any fault, even if they never send. */
export function refuseSharedMemory(reader: string, item: string, { node, at }: Origin): void {
  const { run } = findCurrentNode()!
  if (node !== reader && (run.receivedAt.get(reader) ?? -1) < at)
    throw run.refuse(
      new UsageError(
        `${reader} has ${item}, but has received nothing since that was submitted to ${node}, so the replicas share memory. Give each its own store and the simulated network, or run it as a program.`,
      ),
    )
}

export function refuseResult(expected: string, got: unknown): UsageError {
  return findCurrentNode()!.run.refuse(
    new UsageError(`Expected the adapter's ${expected}, got ${shortJson(got)}.`),
  )
}

const alternativesForModelledNodes: Readonly<Record<SuiteName, string>> = {
  'key-value': 'scenario from lightcone, with linearizable',
  sync: 'scenario from lightcone, with properties of your own',
  'replicated-log': 'replicatedLogSuite from lightcone/conformance',
  consensus: 'consensusSuite from lightcone/conformance',
}

/** An adapter's functions cannot send a message to a handler, generator or external node. */
function refuseModelledNode(suite: SuiteName, replica: unknown): void {
  const definition = (replica as Partial<NodeSpec> | null | undefined)?.definition
  if (!(definition?.on instanceof Map) || definition.isReal) return
  throw findCurrentNode()!.run.refuse(
    new UsageError(
      `Expected the replicas of checkConformance() to be async code or programs, got a node made by defineNode, defineProgram or external. For those, use ${alternativesForModelledNodes[suite]}.`,
    ),
  )
}
