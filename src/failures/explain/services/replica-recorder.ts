// Reruns a plan, and records what the replicas of shipped protocols do in each event. A replica is a
// node or a part whose definition declares a service. The rest of an event is its node's own work.

import { findBase } from '../../../search/departures/base.ts'
import type { PathKey } from '../../../simulator/data/change.ts'
import { cloneGraph } from '../../../simulator/data/clone.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import {
  findService,
  type MachineCall,
  mayHaveReplicas,
  type PartEvent,
  type Service,
  type ServiceWatcher,
  type SessionCall,
  withServiceWatcher,
} from '../../../simulator/node/service.ts'
import type { Interceptor, SendArguments } from '../../../simulator/simulation/interceptor.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { type AnnotatedRun, findCurrentEvent } from '../causal-trace.ts'
import { getMessage, type Send } from '../effect-recorder.ts'
import { isUserSource, type UserFunction } from '../step-locations.ts'
import type { SourceLocator } from '../step-sources.ts'

export interface Replica {
  readonly node: string
  /** The parts that enclose it, outermost first, and then itself. Empty if it is a whole node. */
  readonly parts: readonly Pick<PartEvent, 'name' | 'id'>[]
  /** The start of the paths of its fields, such as `['ranges a-m']`. */
  readonly path: readonly PathKey[]
  /** The start of the names of its messages and timers, such as `ranges.`. */
  readonly prefix: string
  /** The `part` of its outputs, such as `ranges/a-m`. */
  readonly outputPath: string
  readonly kind: string
  readonly service: Service
  /** Whether it has run as a variant, or with a planted bug. */
  isChanged: boolean
  /** Its role after its latest step, if it led. */
  leadership: string | null
}

/** A call of a state machine, with copies of its values. */
export interface RecordedCall extends Omit<MachineCall, 'state'> {
  readonly before: unknown
  readonly after: unknown
  /** Absent if the machine threw. */
  readonly result?: { readonly output: unknown }
  /** How many messages the replica had sent in its step before the call. */
  readonly sendCount: number
}

/** One run of a replica's handler. */
export interface ReplicaStep {
  readonly replica: Replica
  /** The message that it handled, without the envelope of a part. */
  readonly message: AnyMessage | undefined
  readonly sends: readonly Send[]
  /** The journal entries that it added, such as notes: from `start` to before `end`. */
  readonly start: number
  readonly end: number
  readonly calls: readonly RecordedCall[]
  /** Its new role, if it has become the leader. */
  readonly elected: string | null
}

export interface RecordedSessionCall extends SessionCall {
  /** Whether it has neither returned nor been ended by a restart. */
  isPending: boolean
}

export interface ReplicaEvent {
  readonly steps: ReplicaStep[]
  /** The user's callbacks that the enclosing node ran. */
  readonly callbacks: UserFunction[]
  /** The call of a session that a generator began, with the first message of that call. */
  submitted?: { readonly call: RecordedSessionCall; readonly send: Send | undefined }
  /** The call of a session in which a generator waited both before and after the event. */
  continued?: RecordedSessionCall
}

/** By the index of the event. */
export type ReplicaEvents = ReadonlyMap<number, ReplicaEvent>

interface RecorderOptions {
  readonly sourceOf?: SourceLocator | undefined
}

/** Copying the machine at each command is quadratic, so a run that needs more is not folded. */
const copiedObjectsMax = 5_000_000

/** Returns no events if the scenario has no replicas, or if the rerun differs from the run. */
export function recordReplicas(
  scenario: Scenario,
  annotated: AnnotatedRun,
  options: RecorderOptions,
): ReplicaEvents {
  if (!annotated.nodes.some(({ definition }) => mayHaveReplicas(definition))) return new Map()
  return new ReplicaRecorder(scenario, annotated, options).run()
}

class ReplicaRecorder implements Interceptor, ServiceWatcher {
  private readonly annotated: AnnotatedRun
  private readonly simulation: Simulation
  private readonly locator: SourceLocator | undefined
  private readonly replicas = new Map<string, Replica>()
  private readonly events = new Map<number, ReplicaEvent>()
  private readonly sources = new Map<unknown, string | null>()
  /** The pending call of each generator. */
  private readonly sessionCalls = new Map<string, RecordedSessionCall>()
  /** The event that is being handled, and how many messages it has sent so far. */
  private event!: TraceEvent
  private sendCount = 0
  private parts: Replica['parts'] = []
  /** Set while a replica's own code runs. */
  private step: { readonly calls: RecordedCall[]; readonly firstSend: number } | null = null
  private copiedObjects = 0

  constructor(scenario: Scenario, annotated: AnnotatedRun, { sourceOf }: RecorderOptions) {
    this.annotated = annotated
    this.locator = sourceOf
    this.simulation = new Simulation(scenario, {
      plan: annotated.run.plan,
      record: true,
      messages: 'trusted',
      interceptor: this,
    })
  }

  run(): ReplicaEvents {
    const isReproduced = this.simulation.run().hash === this.annotated.run.hash
    return isReproduced && this.copiedObjects <= copiedObjectsMax ? this.events : new Map()
  }

  boot(node: NodeInstance, run: () => void): void {
    this.closeSessionCall(node.id)
    this.handle(node, null, run)
  }

  handle(node: NodeInstance, _event: unknown, run: () => void): void {
    const { spec } = node
    this.event = findCurrentEvent(this.simulation.journal!, node.id)
    this.sendCount = 0
    const message = this.event.kind === 'deliver' ? getMessage(this.event) : undefined
    const isHandled = message === undefined || spec.definition.on.has(message.type)
    const call = this.sessionCalls.get(node.id)
    withServiceWatcher(this, () =>
      isHandled ? this.record(spec, node.state, message, run) : run(),
    )
    if (call?.isPending) this.getEvent().continued = call
  }

  beginSessionCall(values: SessionCall): void {
    const call = { ...this.copy(values), isPending: true }
    this.sessionCalls.set(this.event.node!, call)
    const send = this.annotated.events[this.event.index]?.sends[this.sendCount]
    this.getEvent().submitted = { call, send }
  }

  endSessionCall(): void {
    this.closeSessionCall(this.event.node!)
  }

  send(...[, , , message]: SendArguments): AnyMessage {
    this.sendCount++
    return message
  }

  runPart({ name, id, definition, options, state, input }: PartEvent, run: () => void): void {
    const outer = this.parts
    this.parts = [...outer, { name, id }]
    try {
      const message = input.type === 'message' ? input.message : undefined
      this.record({ kind: definition.kind, definition, options }, state, message, run)
    } finally {
      this.parts = outer
    }
  }

  callMachine(
    { index, state, isDuplicate = false, ...values }: MachineCall,
    run: () => unknown,
  ): unknown {
    const { step } = this
    if (step === null || this.copiedObjects > copiedObjectsMax) return run()
    const sendCount = this.sendCount - step.firstSend
    const { request, input, before } = this.copy({ ...values, before: state })
    let result: RecordedCall['result']
    // A machine may use `applyOnce` itself.
    this.step = null
    try {
      const output = run()
      result = this.copy({ output })
      return output
    } finally {
      this.step = step
      const { after } = this.copy({ after: state }, { after: before })
      step.calls.push({
        index,
        isDuplicate,
        request,
        input,
        before,
        after,
        sendCount,
        ...(result && { result }),
      })
    }
  }

  recordCallback(name: string, callback: unknown): void {
    const source = getOrCreate(this.sources, callback, () => this.locator?.(callback) ?? null)
    const { callbacks } = this.getEvent()
    if (isUserSource(source) && !callbacks.some((other) => other.source === source))
      callbacks.push({ name, source })
  }

  private closeSessionCall(node: string): void {
    const call = this.sessionCalls.get(node)
    if (call) call.isPending = false
    this.sessionCalls.delete(node)
  }

  private record(
    spec: NodeSpec,
    state: object,
    message: AnyMessage | undefined,
    run: () => void,
  ): void {
    const service = findService(spec.definition)
    if (service === undefined) {
      run()
      return
    }
    const journal = this.simulation.journal!
    const sends = this.annotated.events[this.event.index]?.sends ?? []
    const replica = this.getReplica(spec.kind, service)
    replica.isChanged ||= findBase(spec) !== null
    const step = { calls: [], firstSend: this.sendCount }
    const start = journal.length
    this.step = step
    try {
      run()
    } finally {
      this.step = null
      const previous = replica.leadership
      // The state of a variant may have another shape.
      if (!replica.isChanged)
        replica.leadership = service.describeLeader(state as never, replica.node)
      this.getEvent().steps.push({
        replica,
        message,
        sends: sends.slice(step.firstSend, this.sendCount),
        start,
        end: journal.length,
        calls: step.calls,
        elected: replica.leadership === previous ? null : replica.leadership,
      })
    }
  }

  private getReplica(kind: string, service: Service): Replica {
    const { parts } = this
    const node = this.event.node!
    const path = parts.map(({ name, id }) => `${name} ${id}`.trimEnd())
    return getOrCreate(this.replicas, [node, kind, ...path].join('/'), () => ({
      node,
      parts,
      path,
      prefix: parts.map(({ name }) => `${name}.`).join(''),
      outputPath: parts.flatMap(({ name, id }) => (id === '' ? name : [name, id])).join('/'),
      kind,
      service,
      isChanged: false,
      leadership: null,
    }))
  }

  private getEvent(): ReplicaEvent {
    return getOrCreate(this.events, this.event.index, () => ({ steps: [], callbacks: [] }))
  }

  private copy<Values extends object>(values: Values, previous?: Values): Values {
    const { copy, objects } = cloneGraph(values, undefined, previous)
    this.copiedObjects += objects
    return copy
  }
}
