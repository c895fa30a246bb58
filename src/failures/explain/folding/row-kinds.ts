// Divides the rows of a run into kinds. Two rows are of one kind if they differ only in numbers,
// ids and the names of other nodes. So these make a difference: any other word, the node's own
// name, whether a number in the state goes up or down, a value that the failure names, a fault that
// hit the message or one that led to it, and a restart of the node.

import type { Change, PathKey } from '../../../simulator/data/change.ts'
import { getOrCreate, partitionPoint, sortBy } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { readPacket } from '../../../simulator/node/packet.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { getKeyName } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import { getMessage } from '../effect-recorder.ts'
import { omitEvents } from '../operation-carriers.ts'
import { listOwnSteps, type Row } from '../summary/row.ts'
import { formatKind } from '../timeline/payload-text.ts'
import { isUnixTime } from '../timeline/short-forms.ts'
import {
  getDeparture,
  getLossReason,
  hasEffect,
  isDuplicate,
  isFaultStep,
  isFaulty,
  type Step,
} from '../timeline/steps.ts'

/** Bounds the work on cyclic values. */
const depthMax = 8

export class RowKinds {
  private readonly analysis: Analysis
  private readonly nodes: ReadonlySet<string>
  private readonly circumstances: ReadonlyMap<Step, string>
  /** When each fault began, and each key or session expired. */
  private readonly boundaries: readonly Micros[]
  private readonly kinds = new Map<Row, string>()
  /** The masked form of each text, by the node that sees it. */
  private readonly masked = new Map<string | null, Map<string, string>>()

  constructor(analysis: Analysis) {
    const { nodes, graph } = analysis
    this.analysis = analysis
    this.nodes = new Set(nodes.map(({ id }) => id))
    this.circumstances = findCircumstances(analysis)
    const faults = graph.steps.filter(isFaultStep).map(({ event }) => event)
    const expiries = nodes.flatMap(({ handles, notices }) => (handles === null ? notices : []))
    this.boundaries = sortBy([...faults, ...expiries], ({ at }) => at).map(({ at }) => at)
  }

  /** Counts the faults and expiries before a row. */
  getPeriod(row: Row): number {
    return partitionPoint(this.boundaries, (at) => at < row.at)
  }

  /** Returns what ran and which top-level fields it changed, for a run with too many kinds. */
  getOutline(row: Row): string {
    const { kind, isFault, source, call, arrows, node } = row
    const steps = listOwnSteps(row)
    const action = call ? `${call.to} ${call.name} ${call.outcome}` : describeTrigger(row)
    return [
      kind,
      isFault,
      source,
      action.replace(/\d+/g, '#'),
      arrows.slice(0, call ? 2 : 1).map(({ isLost, ended }) => `${isLost} ${ended === null}`),
      (call?.reply ?? call?.request)?.abandonedBy,
      joinDistinct(row.steps.flatMap((step) => getLossReason(step) ?? [])),
      steps.some(getDeparture),
      steps.some(({ description }) => description?.removesFile),
      joinDistinct(
        steps.flatMap((step) =>
          step.changes.map(({ path }) => this.mask(getKeyName(getTopField(path, step)), node)),
        ),
      ),
      kind === 'step' &&
        joinDistinct(steps[0]?.sends.map(({ message }) => formatKind(message)) ?? []),
    ].join('\n')
  }

  getKind(row: Row): string {
    return getOrCreate(this.kinds, row, () => {
      const steps = listOwnSteps(row)
      // What a node never gets has no effect, whatever it holds.
      if (row.kind === 'step' && steps[0]?.event.kind === 'lost')
        return `${this.getOutline(row)} ${row.node}`
      return [
        this.getOutline(row),
        this.describeInput(row),
        this.listWords(row.carries?.contents ?? '', row.node),
        ...steps.map((step) => this.describeEffects(omitEvents(step, this.analysis.impliedEvents))),
        ...steps.map((step) => this.circumstances.get(step)),
        ...steps.map((step) => this.describeHandler(step)),
      ].join('\n')
    })
  }

  private describeInput(row: Row): string {
    const { call, node, contents, kind } = row
    if (call !== undefined) {
      const parts = [call.request, call.reply]
      return [
        call.protocol === 'message'
          ? parts.map((part) => this.describeValue(part?.message, node))
          : [call.requestText, call.changedHeaders, call.replyText].map((text) =>
              this.listWords(text ?? '', node),
            ),
        // For a database, these count rows or say whether a command took effect.
        call.commands.length > 0 && call.outcome === 'ok' && /(?:^| )0$/.test(call.replyText ?? ''),
        parts.map((part) => part?.completedIn === null),
        call.isRolledBack,
        row.overwrites !== undefined,
      ].join(' ')
    }
    const [step] = row.steps
    if (kind !== 'step' || step === undefined) return this.listWords(contents, node)
    const { service } = step
    if (service !== undefined && 'input' in service)
      return this.describeValue({ input: service.input, result: service.result }, node)
    const message = getMessage(step.event)
    if (message === undefined || readPacket(message))
      return this.listWords(step.description?.text ?? '', node)
    if (step.firstDelivery !== undefined && changesOnlyTimes(row)) return 'renewal'
    const isNewAndIgnored = !hasEffect(step) && step.firstDelivery === undefined
    const timers = this.listWords(step.description?.timerChanges?.join() ?? '', node)
    return `${this.describeValue(message, node)} ${isNewAndIgnored} ${hasEffect(step) || timers}`
  }

  /** A handler may ignore a message for several reasons, or omit only a timer or a job. */
  private describeHandler(step: Step): string {
    if (step.description !== undefined) return ''
    const { event, reads, changes, timersSet, timersCancelled, workStarted } = step
    const reasons = changes.length === 0 ? [...(reads ?? [])] : []
    const facts = [
      ...reasons.map(([path, { value }]) => `${path} ${isObject(value) ? '' : String(value)}`),
      ...timersSet.map(({ label }) => `sets ${label}`),
      ...timersCancelled.map((label) => `cancels ${label}`),
      ...workStarted.map(({ message }) => `starts ${message?.type}`),
    ]
    const isUnrelated = this.analysis.findings.subject?.unrelated.has(step)
    return `${isUnrelated} ${joinDistinct(facts.map((fact) => this.mask(fact, event.node)))}`
  }

  private describeEffects({ event: { node }, changes, children, description }: Step): string {
    return joinDistinct([
      ...changes.map((change) => this.describeChange(change, node)),
      ...children.map(({ kind, detail }) => kind + this.describeValue(detail, node)),
      ...(description?.localEffects ?? []).map((text) => this.listWords(text, node)),
    ])
  }

  private describeChange({ kind, path, before, after }: Change, self: string | null): string {
    const field = path.map((key) => this.mask(getKeyName(key), self)).join('.')
    if (typeof before === 'number' && typeof after === 'number') {
      // A counter passes a value that the failure names only by chance.
      const value = after === before + 1 ? '#' : this.describeValue(after, self)
      return `${field} ${after > before} ${value}`
    }
    // A list loses items in several ways, which need not be told apart.
    if (kind === 'remove' || (Array.isArray(after) && after.length === 0))
      return `${field} loses ${this.describeValue(kind === 'remove' ? [before] : before, self)}`
    return `${field} ${kind} ${this.describeValue(before, self)} ${this.describeValue(after, self)}`
  }

  /** The order and the length of a list do not count, unless it is empty. */
  private describeValue(value: unknown, self: string | null, depth = 0): string {
    if (typeof value === 'number' && value < 0) return 'negative'
    if (!isObject(value)) return this.mask(String(value), self)
    const children = listNamedChildren(value)
    if (children === null) return this.mask(shortJson(value), self)
    if (depth === depthMax) return '…'
    const isList = Array.isArray(value) || value instanceof Set
    const parts = [...children].map(
      ([name, child]) =>
        `${isList ? '' : this.mask(name, self)}:${this.describeValue(child, self, depth + 1)}`,
    )
    return `(${joinDistinct(parts)})`
  }

  private listWords(text: string, self: string | null): string {
    const plain = text.replace(/(?<=\d) (?:[µm]?s|more|items?)\b/g, '')
    return joinDistinct(this.mask(plain, self).match(/[\p{L}\w#<>-]+/gu) ?? [])
  }

  /** Replaces the names of nodes, and each word with a digit in it, such as an id or a time. */
  private mask(text: string, self: string | null): string {
    const known = getOrCreate(this.masked, self, () => new Map<string, string>())
    return getOrCreate(known, text, () =>
      text.replace(/[\w-]+(?:\.\d+)*/g, (word) => {
        if (this.nodes.has(word)) return word === self ? '<self>' : '<node>'
        return /\d/.test(word) && !this.analysis.findings.values.has(word) ? '#' : word
      }),
    )
  }
}

/** Whether a message or timer changes nothing but clock readings, as a heartbeat does. */
export function changesOnlyTimes({ kind, steps: [step] }: Row): boolean {
  const changes = kind === 'step' ? (step?.changes ?? []) : []
  return changes.length > 0 && changes.every(({ after }) => isUnixTime(after))
}

/** The top-level fields of a command are those of its state machine. */
function getTopField(path: Change['path'], { service }: Step): PathKey {
  return path[service !== undefined && 'depth' in service ? service.machineDepth : 0] ?? ''
}

function describeTrigger({ kind, steps: [step], contents }: Row): string {
  if (kind !== 'step') return kind
  if (step === undefined) return contents
  const { event, description, timerFired, service } = step
  if (event.kind === 'output') return `${service!.type} ${service!.group}`
  const timer = description === undefined ? timerFired?.label : description.label
  return `${event.kind} ${getMessage(event)?.type ?? timer}`
}

/** Names the fault that hit each step's message or one that led to it, and its node's last start. */
function findCircumstances({ graph, findings }: Analysis): Map<Step, string> {
  const hits = new Map<number | undefined, string | undefined>()
  const starts = new Map<string | null, number>()
  const circumstances = new Map<Step, string>()
  for (const step of graph.steps) {
    const { index, kind, node, at } = step.event
    if (kind === 'boot' && at > 0) starts.set(node, index)
    const hit =
      kind === 'deliver' && isFaulty(step, findings.harmless)
        ? `${isDuplicate(step)} ${step.origin?.message.type}`
        : hits.get(step.origin?.step)
    hits.set(index, hit)
    circumstances.set(step, `${hit} ${starts.get(node)}`)
  }
  return circumstances
}

function joinDistinct(texts: readonly string[]): string {
  return [...new Set(texts)].sort().join()
}
