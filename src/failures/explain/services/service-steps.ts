// Rewrites the steps of a run so that they show only the user's system. Of an event in which a
// replica of a folded group ran, this keeps:
//
// - a step for an election that it won, and one for each query that it answered;
// - a step for each command that no replica had applied before;
// - what the enclosing node did, without the replica's changes, messages, timers and outputs.
//
// The steps of one event share its index. An event of which nothing is left stays in `byEvent`, and
// may be the `sender` of another, but is not among the `steps`.

import type { Change } from '../../../simulator/data/change.ts'
import { appendTo, groupBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Output } from '../../../simulator/node/effects.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatPath, listStateChanges } from '../../../simulator/trace/state-changes.ts'
import type { AnnotatedRun } from '../causal-trace.ts'
import type { Send } from '../effect-recorder.ts'
import { createWatchTest, type Findings } from '../timeline/anchors.ts'
import {
  contentLength,
  generalizePath,
  getDeparture,
  getRequest,
  hasEffect,
  isFaulty,
  listChangedPaths,
  type ServiceAction,
  type Step,
  type StepGraph,
} from '../timeline/steps.ts'
import { type Group, isInternalSend, isPublicField, isRequest, isWithin } from './groups.ts'
import type { RecordedCall, Replica, ReplicaEvents } from './replica-recorder.ts'
import { createSessionFolder } from './session-steps.ts'

type GroupStep = Group['steps'][number] & { readonly group: Group }

/** @param graph It must have a step for every event. */
export function foldServiceSteps(
  graph: StepGraph,
  groups: readonly Group[],
  annotated: AnnotatedRun,
  findings: Findings,
  events: ReplicaEvents,
): StepGraph {
  const foldSession = createSessionFolder(events, groups, findings)
  return new ServiceFolder(graph, groups, annotated, findings).fold(foldSession)
}

class ServiceFolder {
  private readonly graph: StepGraph
  private readonly findings: Findings
  private readonly isWatched: (path: string) => boolean
  /** The steps of the folded groups, by the index of their event. */
  private readonly folded: ReadonlyMap<number, GroupStep[]>
  private readonly replicasByNode: ReadonlyMap<string | null, Replica[]>
  private readonly internalSends: ReadonlySet<Send | undefined>
  /** The index of the event after which the violation was found, unless a goal was missed. */
  private readonly failingEvent: number | null | undefined
  private readonly hasThrown: boolean
  /** The step that stands for each of the original graph. */
  private readonly replacements = new Map<Step | undefined, Step>()
  private readonly senders = new Map<Send | undefined, Step>()
  /** The requests that each group has received so far. */
  private readonly requests = new Map<Group, { step: Step; message: unknown }[]>()

  constructor(
    graph: StepGraph,
    groups: readonly Group[],
    { thrown }: AnnotatedRun,
    findings: Findings,
  ) {
    const folded = groups.filter(({ isFolded }) => isFolded)
    const steps = folded.flatMap((group) => group.steps.map((step) => ({ ...step, group })))
    this.graph = graph
    this.findings = findings
    this.isWatched = createWatchTest(findings.propertyReads)
    this.folded = groupBy(
      steps.sort((a, b) => a.start - b.start),
      ({ event }) => event,
    )
    this.replicasByNode = groupBy(
      folded.flatMap(({ replicas }) => replicas),
      ({ node }) => node,
    )
    this.internalSends = new Set(
      steps.flatMap(({ sends, replica }) => sends.filter((send) => isInternalSend(send, replica))),
    )
    this.failingEvent = findings.isLiveness ? undefined : graph.steps.at(-1)!.event.cause
    this.hasThrown = thrown !== undefined
  }

  fold(foldSession: (step: Step) => Step | null): StepGraph {
    const { graph, replacements } = this
    const steps = graph.steps.flatMap((original) => {
      const step = {
        ...original,
        sender: this.senders.get(original.origin) ?? replacements.get(original.sender),
        firstDelivery: replacements.get(original.firstDelivery),
      }
      const isKept = step.event.index === this.failingEvent || getDeparture(step) !== undefined
      const own = foldSession(step) ?? (isKept ? step : null)
      const { main, listed } = own === null ? { main: step, listed: [] } : this.split(own)
      replacements.set(original, main)
      for (const each of listed) for (const send of each.sends) this.senders.set(send, each)
      return listed
    })
    const replace = (step: Step) => replacements.get(step)!
    const outcomes = new Map([...graph.outcomes].map(([send, ends]) => [send, ends.map(replace)]))
    // A request is shown by the step that serves it.
    for (const step of steps) {
      const origin = getRequest(step)?.origin
      if (origin) appendTo(outcomes, origin, step)
    }
    return {
      steps,
      byEvent: new Map([...graph.byEvent].map(([index, step]) => [index, replace(step)])),
      outcomes,
      operations: new Map(
        [...graph.operations].map(([index, ends]) => [
          index,
          ends.map(({ event, step }) => ({ event, step: replace(step) })),
        ]),
      ),
      usualLatency: graph.usualLatency,
    }
  }

  /** Returns the steps to list for an event, and the one that other steps refer to. */
  private split(step: Step): { main: Step; listed: Step[] } {
    const { index, kind, node } = step.event
    const only = (main: Step) => ({ main, listed: [main] })
    const isFailing = index === this.failingEvent
    if (getDeparture(step) !== undefined) return only(step)
    if (kind === 'crash')
      return only(isFailing ? step : this.omitReplicas(step, this.replicasByNode.get(node) ?? []))
    const replicaSteps = this.folded.get(index)
    if (replicaSteps === undefined) {
      const isInternal = kind !== 'deliver' && this.internalSends.has(step.origin)
      return isInternal && !this.isInjected(step) ? { main: step, listed: [] } : only(step)
    }
    const own = this.createOwnStep(step, replicaSteps)
    for (const { group, message } of replicaSteps.filter(isRequest))
      appendTo(this.requests, group, { step: own.step, message })
    const served = replicaSteps.flatMap((each) => this.listServiceSteps(step, each, isFailing))
    const calls = replicaSteps.flatMap(({ calls }) => calls)
    const isThrownElsewhere = this.hasThrown && calls.every(({ result }) => result)
    if (isFailing && (isThrownElsewhere || (!own.isListed && calls.length === 0))) return only(step)
    if (!own.isListed) return { main: served.at(-1) ?? own.step, listed: served }
    // A node passes a request on before the replica runs, and its callbacks follow.
    const listed = own.step.event === step.event ? [own.step, ...served] : [...served, own.step]
    return { main: isFailing ? listed.at(-1)! : own.step, listed }
  }

  /** Whether an entry of the plan that the failure may need concerns the step itself. */
  private isInjected({ scriptEntries }: Step): boolean {
    return scriptEntries.some((entry) => !this.findings.harmless.has(entry))
  }

  /** Returns what is left of a step without its replicas, and whether that is worth a row. */
  private createOwnStep(
    step: Step,
    replicaSteps: readonly GroupStep[],
  ): { step: Step; isListed: boolean } {
    const { event, origin, timerFired } = step
    const replicas = replicaSteps.map(({ replica }) => replica)
    const sends = new Set(replicaSteps.flatMap((each) => each.sends))
    // An output is recorded only when its handler has returned.
    const isOwn = ({ index, kind, detail }: TraceEvent) =>
      kind === 'output'
        ? !replicas.some((replica) => replica.outputPath === (detail as Output).part)
        : !replicaSteps.some(({ start, end }) => start <= index && index < end)
    const rest = {
      ...this.omitReplicas(step, replicas),
      sends: step.sends.filter((send) => !sends.has(send)),
      children: step.children.filter(isOwn),
    }
    const passed = replicaSteps
      .filter((each) => each.replica.path.length > 0 && isRequest(each))
      .map(({ replica, message }) => ({ group: formatPath(replica.path), request: message }))
    const acts = hasEffect(rest) || rest.timersSet.length + rest.timersCancelled.length > 0
    const isInternal =
      this.internalSends.has(origin) ||
      (timerFired !== undefined && isTimerOf(timerFired.label, replicas))
    const isMarked =
      this.isInjected(step) ||
      (event.kind === 'boot' && event.at > 0) ||
      (!isInternal && origin !== undefined && isFaulty(step, this.findings.harmless))
    // The handler of a node that is itself a replica is the protocol's.
    const isHost = replicas.every(({ path }) => path.length > 0)
    const { callbacks } = replicaSteps[0]!
    const hasCallbacks = callbacks.length > 0 && (acts || passed.length > 0)
    const source = isHost && !isInternal ? locateHandler(step) : null
    const located = hasCallbacks
      ? {
          source: source ?? callbacks[0]!.source,
          functions: [...(source === null ? [] : [{ name: '', source }]), ...callbacks],
        }
      : { source }
    const { functions: _, ...unlocated } = rest
    const isUnchanged = ({ request }: (typeof passed)[number]) =>
      [origin?.message, ...Object.values(origin?.message ?? {})].some((it) => equal(it, request))
    const service: ServiceAction = {
      type: 'host',
      group: formatPath(replicas[0]!.path),
      passed: passed.map((each) => (isUnchanged(each) ? { group: each.group } : each)),
      isRouting: !acts && !isMarked && passed.length > 0 && passed.every(isUnchanged),
    }
    const own = { ...unlocated, ...located, service }
    const isCallback = isHost && isInternal && !isMarked
    return {
      step: withShape(isCallback ? detach(own, { ...service, type: 'callback' }) : own),
      isListed: acts || isMarked || passed.length > 0,
    }
  }

  /** Omits the fields and timers of replicas. A change that the property may object to stays. */
  private omitReplicas(step: Step, replicas: readonly Replica[]): Step {
    const { kind } = step.event
    const isKept = (change: Change) => {
      const field = formatPath(change.path)
      const replica = replicas.find((each) => isWithin(field, each))
      if (replica === undefined) return true
      // The part is created or removed.
      if (change.path.length === replica.path.length) return kind !== 'boot'
      return this.isWatched(field) && (kind === 'crash' || !isPublicField(field, replica))
    }
    const reads = [...(step.reads ?? [])].filter(
      ([field]) => !replicas.some((replica) => isWithin(field, replica)),
    )
    return {
      ...step,
      changes: step.changes.filter(isKept),
      reads: step.reads && new Map(reads),
      timersSet: step.timersSet.filter(({ label }) => !isTimerOf(label, replicas)),
      timersCancelled: step.timersCancelled.filter((label) => !isTimerOf(label, replicas)),
    }
  }

  /** @param isFailing Whether to list a command that another replica has applied before. */
  private listServiceSteps(step: Step, replicaStep: GroupStep, isFailing: boolean): Step[] {
    const { replica, group, calls, sends, elected } = replicaStep
    const name = formatPath(replica.path)
    const election = { type: 'election', group: name, role: elected! } as const
    const steps = elected === null ? [] : [withShape(detach(clearEffects(step), election))]
    for (const [position, call] of calls.entries()) {
      if (call.index !== null && group.commands.get(call.index)!.call !== call && !isFailing)
        continue
      const replies = sends
        .slice(call.sendCount, calls[position + 1]?.sendCount)
        .filter((send) => !this.internalSends.has(send))
      const request = this.findRequest(group, call, replies[0])
      const [type, method] =
        call.index === null ? (['query', 'read'] as const) : (['command', 'apply'] as const)
      const { input, result, isDuplicate = false } = call
      const machine = [...replica.path, ...replica.service.machine]
      const depths = { depth: replica.path.length, machineDepth: machine.length }
      const detached = detach(clearEffects(step), {
        type,
        group: name,
        ...depths,
        input,
        result,
        isDuplicate,
        request,
      })
      const functions = step.functions?.filter((each) => each.name === method && !isDuplicate) ?? []
      const changes = listStateChanges(call.before, call.after).map((change) => ({
        ...change,
        path: [...machine, ...change.path],
      }))
      steps.push(
        withShape({
          ...detached,
          event: { ...detached.event, peer: request?.event.peer ?? null },
          sender: request?.sender,
          content: abbreviate([input, result?.output], contentLength),
          changes,
          sends: replies,
          ...(functions.length > 0 && { source: functions[0]!.source, functions }),
        }),
      )
    }
    return steps
  }

  /** Returns the arrival of the request that a call serves, unless its sender is ambiguous. */
  private findRequest(group: Group, call: RecordedCall, reply: Send | undefined): Step | undefined {
    const isAnswered = ({ origin }: Step) =>
      reply === undefined || (origin?.from === reply.to && origin.call === Math.abs(reply.call))
    const arrivals = (this.requests.get(group) ?? [])
      .filter(({ step, message }) => isAnswered(step) && equal(message, call.request))
      .map(({ step }) => step)
    const last = arrivals.at(-1)
    const isClear = arrivals.every(({ origin }) => origin && origin.from === last!.origin?.from)
    return isClear ? last : undefined
  }
}

/** A step's own source is that of the first function of the user's that it ran. */
function locateHandler({ functions, source }: Step): string | null {
  return functions === undefined
    ? source
    : (functions.find(({ name }) => name === '')?.source ?? null)
}

function isTimerOf(label: string, replicas: readonly Replica[]): boolean {
  return replicas.some(({ prefix }) => label.startsWith(prefix))
}

function clearEffects({ functions: _, ...step }: Step): Step {
  return {
    ...step,
    source: null,
    changes: [],
    hasKnownChanges: true,
    reads: undefined,
    sends: [],
    children: [],
    timersSet: [],
    timersCancelled: [],
    workStarted: [],
  }
}

/** Separates a step from the message or timer of its event, which is internal. */
function detach(step: Step, service: ServiceAction): Step {
  return {
    ...step,
    event: { ...step.event, kind: 'output', peer: null, detail: undefined },
    service,
    content: '',
    origin: undefined,
    sender: undefined,
    firstDelivery: undefined,
    timerFired: undefined,
    fault: null,
    scriptEntry: null,
    scriptEntries: [],
    comparison: undefined,
    changesRole: false,
  }
}

function withShape(step: Step): Step {
  const { service, source, origin, timerFired, sends } = step
  const parts = [
    `${service!.type} ${service!.group} ${origin?.message.type ?? timerFired?.label}`,
    ...(service && 'isDuplicate' in service && service.isDuplicate ? ['duplicate'] : []),
    ...listChangedPaths(step),
    ...sends.map(({ message }) => `>${message.type}`),
  ]
  return { ...step, shape: [source, ...new Set(parts.map(generalizePath))].join('|') }
}
