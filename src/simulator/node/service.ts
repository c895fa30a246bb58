// Lets a report treat a shipped protocol as a service. The protocol declares what is internal to
// it, and reports each call of its state machine. Only the run that a report annotates installs a
// watcher.

import type { AnyMessage, NodeId } from './context.ts'
import type { NodeDefinition, NodeSpec } from './definition.ts'
import type { NodeInput } from './step.ts'
import { findOriginal } from './variants/originals.ts'

/** What a protocol declares about itself. All its timers, notes and outputs are internal. */
export interface Service<State = never> {
  /** Such as `Raft`. */
  readonly name: string
  /** The types of the messages between its nodes. */
  readonly internal: readonly string[]
  /** The types of its clients' requests. A group that handles any other type keeps its steps. */
  readonly requests: readonly string[]
  /** The path of the state machine's state in a replica's. */
  readonly machine: readonly string[]
  /** The field that counts the applied entries. It and `machine` are the only public fields. */
  readonly applied: string
  /** Returns a role such as `leader of term 2`, or `null` unless the replica leads. */
  describeLeader(state: State, self: NodeId): string | null
}

const services = new WeakMap<NodeDefinition, Service>()

/** Declares that the nodes of a definition provide a service, and returns their factory. */
// @__NO_SIDE_EFFECTS__
export function withService<
  Factory extends { readonly definition?: NodeDefinition; readonly stateType?: unknown },
>(factory: Factory, service: Service<NonNullable<Factory['stateType']>>): Factory {
  services.set(factory.definition!, service)
  return factory
}

/** A variant has the service of its base. */
export function findService(definition: NodeDefinition): Service | undefined {
  return services.get(findOriginal(definition))
}

/** Whether a kind of node provides a service, or has a part that does. */
export function mayHaveReplicas(definition: NodeDefinition): boolean {
  const parts = definition.holding?.kinds ?? []
  return findService(definition) !== undefined || parts.some((it) => mayHaveReplicas(it.definition))
}

/** A command or query, as a replica passes it to its state machine. */
export interface MachineCall {
  /** The position of a command in the log; `null` for a query. */
  readonly index: number | null
  /** The client's message. */
  readonly request: AnyMessage
  /** The arguments of `apply` or `read`. */
  readonly state: unknown
  readonly input: unknown
  /** Set if the command's session has applied it before, so that the machine does not run. */
  readonly isDuplicate?: boolean
}

/** A command or query that a generator gives to a `logSession`. */
export interface SessionCall {
  readonly type: 'command' | 'query'
  readonly input: unknown
  readonly servers: readonly NodeId[]
}

/** One event of a part. */
export interface PartEvent extends Pick<NodeSpec, 'definition' | 'options'> {
  readonly name: string
  readonly id: string
  readonly state: object
  readonly input: NodeInput
}

export interface ServiceWatcher {
  runPart(event: PartEvent, run: () => void): void
  callMachine(call: MachineCall, run: () => unknown): unknown
  /** Called before a callback of the node that holds a part, such as `answered`. */
  recordCallback(name: string, callback: unknown): void
  /** Between these two, a generator runs only the code of its session. */
  beginSessionCall(call: SessionCall): void
  endSessionCall(): void
}

export let serviceWatcher: ServiceWatcher | null = null

export function withServiceWatcher(watcher: ServiceWatcher | null, step: () => void): void {
  const previous = serviceWatcher
  serviceWatcher = watcher
  try {
    step()
  } finally {
    serviceWatcher = previous
  }
}
