import { types } from 'node:util'
import { revealBytes } from '../../../failures/explain/timeline/byte-text.ts'
import { findPackage } from '../../../platform/compiler/files.ts'
import type { Change } from '../../../simulator/data/change.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { getContents } from '../../../simulator/node/envelope.ts'
import type {
  EventDescriber,
  EventDescription,
  Handles,
  Notice,
  OperationNote,
  RequestPosition,
  Wait,
} from '../../../simulator/node/event-describer.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { hideCredentials } from '../../../simulator/trace/credentials.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import { findOperations, locateRequests } from '../../shared/describe/connection-log.ts'
import type { SocketActivity } from '../../shared/describe/socket-activity.ts'
import { TimerActivity, type TimerEnding } from '../../shared/describe/timer-activity.ts'
import { beginFiring, endFiring, type TimerFiring } from '../../shared/describe/unused-timeouts.ts'
import { grpcPackage } from '../../shared/http2/grpc-package.ts'
import {
  type CapturedStack,
  captureStack,
  findUserFrame,
  formatFrame,
  listUserAndPackageFrames,
} from '../stack-frames.ts'
import { CodeDescriber, type CodeNotes, type OperationItem } from './code-describer.ts'
import { listCapturedVariables } from './hidden-values.ts'
import { ObjectSnapshot } from './object-snapshot.ts'
import { type AwaitingNode, listPendingAwaits } from './pending-awaits.ts'
import { quoteAwait } from './source-quotes.ts'
import { StateObserver } from './state-observer.ts'

interface DraftDescription {
  text?: string
  source?: string
  label?: string
  isAnomaly?: boolean
  isRefusal?: boolean
  isDiscarded?: boolean
  changes?: Change[]
  operationNotes?: OperationNote[]
  progress?: string[]
  readonly code: CodeNotes
  firing?: TimerFiring
  readonly timerChanges: string[]
  readonly effects: string[]
  readonly localEffects: string[]
  /** Whether the event only resumes waiting code. Without effects, it counts as routine. */
  isWakeUp: boolean
}

/** The characters of a message. The timeline shortens all but the one that fails. */
const messageLength = 2_000
const valueLength = 100

const describers = new WeakMap<object, NodeDescriber>()

/** Returns the describer of a `NodeInstance`. Only a run that is being explained has them. */
export const getDescriber = (instance: object): NodeDescriber | undefined =>
  describers.get(instance)

/**
 * For failure explanations: describes the events of a node in a `simulated()` test by the lines of
 * the user's code that ran in them.
 */
export class NodeDescriber implements EventDescriber {
  readonly state: StateObserver
  readonly code: CodeDescriber
  /** What the node has printed, in a run that keeps its output. */
  readonly output: string[] = []
  /** The events that have been handled but not yet described, oldest first. */
  private readonly drafts: DraftDescription[] = []
  /** The latest message that the node sent, and its position among the event's effects. */
  private lastSend: { recipients: string[]; text: string; position: number } | null = null
  /** Where the timer that fired last was set. */
  private timerOrigin: CapturedStack | null = null
  /** The sockets of the current incarnation, once it has any. */
  sockets: SocketActivity | null = null
  /** Where the message that is being sent was requested, if not by the running code. */
  sendOrigin: CapturedStack | null = null
  private anomalyTime: Micros | undefined
  private node: AwaitingNode | null = null
  /** One for each incarnation. */
  private readonly timers: TimerActivity[] = []
  private readonly timerEndings = new Map<string, TimerEnding>()

  constructor(instance: NodeInstance) {
    this.state = new StateObserver(instance)
    this.code = new CodeDescriber(instance.id)
    describers.set(instance, this)
  }

  noteStart(node: AwaitingNode): void {
    this.node = node
    this.state.variables.owner = node
    this.sockets = null
    this.timers.push(new TimerActivity(() => node.instance.environment.now))
    this.timerEndings.clear()
  }

  /** Follows a timer of the user's code or of a package, but none of Node.js or the simulator. */
  noteTimerSet(key: string, name: string, delay: Micros, origin: CapturedStack | null): void {
    if (!['setTimeout', 'setInterval', 'sim.sleep'].includes(name)) return
    const draft = this.drafts.at(-1)
    if (origin && this.maySleep(name)) this.code.noteSleepStart(origin)
    const location = formatFrame(listUserAndPackageFrames(origin ?? {})[0])
    if (location === null) return
    const timer = `${name}(${formatTime(delay)})`
    const end = this.timers.at(-1)!.add(name, delay, location)
    draft?.timerChanges.push(`sets ${timer}`)
    this.timerEndings.set(key, (how) => {
      if (how === 'cancelled') this.drafts.at(-1)?.timerChanges.push(`cancels ${timer}`)
      end(how)
    })
  }

  noteTimerEnd(key: string, how: 'fired' | 'cancelled', callback?: object): void {
    const end = this.timerEndings.get(key)
    if (how === 'cancelled') end?.(how)
    else if (end !== undefined) {
      const firing = beginFiring(callback)
      this.drafts.at(-1)!.firing = firing
      end(firing)
    }
    this.timerEndings.delete(key)
  }

  beginEvent(isWakeUp: boolean): void {
    const code = this.code.beginEvent()
    const idleStart = this.node?.run.settings.getIdleStart?.() ?? Infinity
    const isIdle = !this.state.isTest && (this.node?.instance.environment.now ?? 0) > idleStart
    if (isIdle) this.skipDescriptions()
    this.drafts.push({
      code,
      effects: [],
      localEffects: [],
      timerChanges: [],
      isWakeUp: isWakeUp || isIdle,
    })
    this.lastSend = null
    this.state.beginEvent()
  }

  /**
   * Says what started the current event, and where the code that it runs was registered. A `null`
   * argument leaves that detail unchanged.
   */
  setEventCause(text: string | null, origin: CapturedStack | null): void {
    const draft = this.drafts.at(-1)
    if (draft === undefined) return
    const source = origin && this.isDescribing ? formatFrame(findUserFrame(origin)) : null
    if (text !== null) draft.text = text
    if (source !== null) draft.source = source
  }

  /** Returns where the running code sets a timer. An interval is set again from no code of its own. */
  captureOrigin(isInterval: boolean): CapturedStack | null {
    if (!this.isDescribing) return null
    const origin = captureStack(this.node?.isPolling)
    return isInterval && findUserFrame(origin) === undefined ? this.timerOrigin : origin
  }

  /** Starts the event of a timer, and names the package that set it for the user's code. */
  noteTimer(text: string, origin: CapturedStack | null): void {
    const [innermost] = listUserAndPackageFrames(origin ?? {})
    const isIndirect = origin !== null && innermost !== findUserFrame(origin)
    this.setEventCause(isIndirect ? `${text} via ${formatFrame(innermost)}` : text, origin)
    this.timerOrigin = origin
    // Node.js set it for itself.
    if (innermost === undefined && text.includes('setImmediate')) this.markAsWakeUp()
    // gRPC sets several timers for each call and connection, whose effects are visible as traffic.
    if (findPackage(innermost ?? '')?.name === grpcPackage) this.markAsWakeUp()
  }

  /** Call it when a timer fires, which may end a sleep. */
  noteSleepEnd(name: string, origin: CapturedStack | null): void {
    if (!this.maySleep(name)) return
    if (origin) this.code.noteSleepEnd(origin)
    if (name === 'sim.sleep') this.markAsWakeUp()
  }

  /** Makes the current event routine if it has no effects. */
  markAsWakeUp(): void {
    this.drafts.at(-1)!.isWakeUp = true
  }

  /** Makes the current event an anchor of the timeline, as the effect of a fault is. */
  markAsAnomaly(isRefusal = false): void {
    Object.assign(this.drafts.at(-1)!, { isAnomaly: true, isRefusal, isWakeUp: false })
  }

  /** Notes that the message of the current event never reaches the node's code. */
  markAsDiscarded(): void {
    this.drafts.at(-1)!.isDiscarded = true
  }

  /** Adds an action of the running code to the current event. */
  addEffect(text: string, isTraffic = false): void {
    if (!this.isDescribing) return
    const effect = withSource(text)
    this.drafts.at(-1)?.effects.push(effect)
    if (!isTraffic) this.drafts.at(-1)?.localEffects.push(effect)
  }

  /** Marks an effect or a note as the bookkeeping of a suite, which only the full timeline has. */
  markAsProgress(text: string): void {
    const draft = this.drafts.at(-1)
    if (draft !== undefined) draft.progress = [...(draft.progress ?? []), text]
  }

  /** Says which step of its plan a suite takes. */
  noteNextStep(step: string): void {
    const text = `next step: ${step}`
    this.drafts.at(-1)?.effects.push(text)
    this.markAsProgress(text)
  }

  addOperationNote(note: OperationNote): void {
    const draft = this.drafts.at(-1)
    if (draft !== undefined) draft.operationNotes = [...(draft.operationNotes ?? []), note]
  }

  /** Adds the sending of a message. Equal messages to several nodes share one effect. */
  addSend(verb: string, recipient: string, message: AnyMessage): void {
    if (!this.isDescribing) return
    const effects = this.drafts.at(-1)?.effects ?? []
    const text = withSource(formatContents(message))
    if (this.lastSend?.text !== text || this.lastSend.position !== effects.length - 1)
      this.lastSend = { recipients: [], text, position: effects.length }
    const { recipients, position } = this.lastSend
    recipients.push(recipient)
    effects[position] = `${verb} ${recipients.join(', ')}: ${text}`
  }

  /** Starts the event of a task, with the variables that it uses: `with key = "a"`. */
  noteTask(text: string, task: object, origin: CapturedStack | null): void {
    const texts = listCapturedVariables(task)
      // Handles, clients and the like are not data.
      .filter(([, value]) => !isBehaviour(value))
      .map(([name, value]) => `${name} = ${formatLiveValue(value, name)}`)
    this.setEventCause(texts.length === 0 ? text : `${text} with ${texts.join(', ')}`, origin)
    this.drafts.at(-1)!.label = 'task'
  }

  /** Notes that the running code reads a generated operation for the first time. */
  noteOperation(item: OperationItem): void {
    const text = `takes the operation ${item.text}`
    this.addEffect(text)
    this.code.noteTake({ item, frame: findUserFrame(captureStack()), effect: withSource(text) })
  }

  addTaskResult(result: unknown): void {
    // The row of a suite's operation has its result.
    const isReported = this.drafts.at(-1)?.operationNotes?.some(({ type }) => type === 'task')
    if (result === undefined || isReported) return
    this.addEffect(`the task returns ${formatLiveValue(result)}`)
  }

  /** Adds the changes of the node's value, with its private fields, and of its variables to the current event. */
  compareValue(result: { readonly value: unknown } | null | undefined): void {
    endFiring()
    const { changes, remarks } = this.state.endEvent(result?.value)
    for (const remark of remarks) this.addEffect(remark)
    const draft = this.drafts.at(-1)!
    // A client's queues change with every command. They matter when its connection breaks.
    const now = this.node?.instance.environment.now
    if (draft.isAnomaly) this.anomalyTime = now
    const placeholder =
      this.anomalyTime === now
        ? /^<(?:function|handle|stream)>$/
        : /^<(?:function|handle|stream|\d+ queued)>$/
    draft.changes = changes.filter((change) => {
      const values = [change.before, change.after]
      return values.some(isObject) || !values.some((value) => placeholder.test(String(value)))
    })
  }

  describe({ kind }: { readonly kind: string }): EventDescription {
    if (kind === 'crash') this.state.noteCrash()
    const draft = ['boot', 'deliver', 'timeout'].includes(kind) ? this.drafts.shift() : undefined
    if (draft === undefined) return {}
    const { isWakeUp, code, firing, ...description } = draft
    const isRoutine = isWakeUp && draft.effects.every((text) => draft.progress?.includes(text))
    const isUnusedTimeout = () =>
      draft.effects.length + draft.timerChanges.length === 0 && firing?.isUnusedTimeout === true
    const hasCode = kind !== 'boot' || code.takes.length > 0
    return {
      ...description,
      isRoutine,
      isUnusedTimeout,
      ...(hasCode && this.code.describe(code, draft)),
    }
  }

  listLatestChanges(): readonly Change[] {
    return this.drafts.at(-1)?.changes ?? []
  }

  /** False in a run that only supplies fields and logs, and in an idle wait. */
  get isDescribing(): boolean {
    return this.state.isComparing
  }

  skipDescriptions(): void {
    this.state.isComparing = false
  }

  readFields(): Record<string, unknown> {
    return this.state.readFields()
  }

  takeOutput(): readonly string[] {
    return this.output.splice(0)
  }

  listPending(): Wait[] {
    const { node } = this
    if (node === null) return []
    return listPendingAwaits(node.run)
      .filter((pending) => pending.node === node.name)
      .map(({ frame, innermostFrame, since }) => {
        const inner = innermostFrame === frame ? '' : `, inside ${formatFrame(innermostFrame)}`
        return { text: `${quoteAwait(frame)} at ${formatFrame(frame)}${inner}`, since }
      })
  }

  listHandles(): Handles {
    return {
      connections: this.sockets?.listConnections() ?? [],
      timers: this.timers.at(-1)?.listPending() ?? [],
      endedTimers: this.timers.at(-1)?.listEnded() ?? [],
    }
  }

  listNotices(): Notice[] {
    return this.timers.flatMap((activity) => activity.listCancellations())
  }

  locateSend(): string | null {
    if (!this.isDescribing) return null
    return formatFrame(findUserFrame(this.sendOrigin ?? captureStack()))
  }

  locateRequests(connection: string, requests: readonly RequestPosition[]): (string | null)[] {
    return this.node ? locateRequests(this.node.instance.environment, connection, requests) : []
  }

  findOperations(connection: string, requests: readonly RequestPosition[]): (number | undefined)[] {
    return this.node ? findOperations(this.node.instance.environment, connection, requests) : []
  }

  private maySleep(timerName: string): boolean {
    return timerName === 'sim.sleep' || (timerName === 'setTimeout' && this.state.isTest)
  }
}

/** Formats the value that a node sent, without its envelope. */
export function formatContents(message: AnyMessage): string {
  const contents = getContents(message)
  return contents === message
    ? formatMessage(revealBytes(message), messageLength, abbreviate)
    : abbreviate(hideCredentials(revealBytes(contents)), messageLength)
}

function formatLiveValue(value: unknown, name = ''): string {
  return abbreviate(hideCredentials(new ObjectSnapshot(value).copy(), [name]), valueLength)
}

function withSource(text: string): string {
  const source = formatFrame(findUserFrame(captureStack()))
  return source === null ? text : `${text} (${source})`
}

/** Whether a value is a function, a module, or an object with methods of its own. */
function isBehaviour(value: unknown): boolean {
  if (Object(value) !== value) return false
  if (typeof value === 'function' || types.isProxy(value)) return true
  const fields = Object.values(Object.getOwnPropertyDescriptors(value))
  return fields.some((field) => field.get !== undefined || typeof field.value === 'function')
}
