import { increment } from '../../simulator/data/collections.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, Delay, NodeId } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { WorkItem } from '../../simulator/node/node-environment.ts'
import type { DelayModel, TimerIdentity } from '../../simulator/node/timer-identity.ts'
import type {
  InterceptedEvent,
  Interceptor,
  SendArguments,
} from '../../simulator/simulation/interceptor.ts'
import type { Job } from '../../simulator/simulation/loop/work-scheduler.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import type { IndexedMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { type Step, type StepName, toStepKey } from './step.ts'

export interface TrackedMessage extends StepName {
  readonly kind: 'deliver'
  readonly key: string
  readonly sent: IndexedMessage
}

/** One setting of a timer. */
export interface TrackedTimer extends StepName {
  readonly kind: 'timeout'
  readonly key: string
  /** The name and the key that the node gave it. */
  readonly timerName: string
  readonly timerKey: string
  readonly setAt: Micros
  /** The same on the node's clock. */
  readonly setAtLocal: Micros
  readonly delayMin: Micros
  readonly delayMax: Micros
  /** Only for async code. */
  readonly role?: TimerIdentity['role']
  /** For async code: the random number from which it computed the delay. */
  readonly draw?: DelayDraw
}

interface DelayDraw {
  readonly step: TakenStep
  /** Among the draws of `step`. */
  readonly index: number
  /** What the code computed from it. */
  readonly delay: Micros
  readonly model: DelayModel
}

interface TrackedWork extends StepName {
  readonly kind: 'work'
  readonly key: string
}

interface TrackedBoot extends StepName {
  readonly kind: 'boot'
  readonly key: string
}

/** What starts a step. Its `key` is the result of `toStepKey`. */
export type StepInput = TrackedMessage | TrackedTimer | TrackedWork | TrackedBoot

/** What a run has used that a list of steps cannot express. */
export type UntrackedFeature = 'connections' | 'files' | 'foreign messages' | 'outside effects'

export interface TakenStep {
  /** In a run that follows a list, that of the listed step, or negative for any other. */
  readonly id: number
  readonly input: StepInput
  readonly at: Micros
  readonly draws: number[]
}

/** A list that a run follows. */
interface FollowedList {
  readonly steps: readonly Step[]
  /** Called as a step begins. Returns the listed step that it stands for. */
  match(input: StepInput): Step | undefined
}

/**
 * Names the steps of one run by their causes. In a run that follows a list, a step gets the id and
 * the random draws of the listed step that it stands for.
 */
export class StepTracker implements Interceptor {
  readonly taken: TakenStep[] = []
  readonly messages = new Map<AnyMessage, TrackedMessage>()
  private readonly timers: TrackedTimer[] = []
  private readonly work = new Map<WorkItem, TrackedWork>()
  /** The first such feature of the run. */
  untracked: UntrackedFeature | null = null
  private readonly list: FollowedList | undefined
  private simulation!: Simulation
  private readonly timersByNode = new Map<NodeId, Map<string, TrackedTimer>>()
  private readonly bootedIncarnations = new Map<NodeInstance, number>()
  /** How many messages and timers of each name the current step has caused. */
  private readonly effectCounts = new Map<string, number>()
  private listedDraws: readonly number[] = []
  /** The node that drew last, until that number has decided a delay. */
  private unusedDrawOwner: NodeInstance | null = null
  private reservedDraws: ReadonlySet<number> | undefined

  constructor(list?: FollowedList) {
    this.list = list
  }

  /** Must be called before the run starts. */
  attach(simulation: Simulation): void {
    this.simulation = simulation
    simulation.components.workScheduler.onSubmit = (instance, item) =>
      this.work.set(item, this.nameEffect('work', instance, instance.id, item.message?.type ?? ''))
    for (const instance of simulation.hosts) {
      const source = instance.ctx.random
      instance.ctx.stream = new DelegatingRandom(() => this.draw(instance, source))
      this.timersByNode.set(instance.id, new Map())
    }
  }

  getInstance(node: NodeId): NodeInstance {
    return this.simulation.components.clusterEvents.getInstance(node)
  }

  handle(instance: NodeInstance, event: InterceptedEvent, proceed: () => void): void {
    this.bootedIncarnations.set(instance, instance.incarnation)
    const input = this.findInput(instance, event)
    if (typeof input === 'string') this.untracked ??= input
    else this.begin(input)
    proceed()
  }

  send(...[sender, to, name, original, call]: SendArguments): AnyMessage {
    const node = this.simulation.nodes[to]
    if (node === undefined) {
      this.untracked ??= 'connections'
      return original
    }
    // A node may send one object many times.
    const message = { ...original }
    const prototype = Object.getPrototypeOf(original ?? {})
    if (prototype !== Object.prototype) Object.setPrototypeOf(message, prototype)
    const sent = { from: sender.index, to, message, call }
    const named = this.nameEffect('deliver', sender, node, name)
    this.messages.set(message, Object.assign(named, { sent }))
    return message
  }

  /** Must be called by the run's timer policy. */
  onTimerSet(node: NodeId, name: string, timerKey: string, range: Delay): TrackedTimer {
    const instance = this.getInstance(node)
    const named = instance.spec.definition.identifyTimer
      ? this.nameAsyncTimer(instance, name, timerKey, range as Micros)
      : Object.assign(this.nameEffect('timeout', instance, node, name), {
          keyHash: timerKey === '' ? 0 : hashText(timerKey),
          delayMin: typeof range === 'number' ? range : range[0],
          delayMax: typeof range === 'number' ? range : range[1],
        })
    const timer = Object.assign(named, {
      timerName: name,
      timerKey,
      setAt: this.simulation.now,
      setAtLocal: instance.localNow,
    })
    this.timersByNode.get(node)!.set(`${name}\n${timerKey}`, timer)
    this.timers.push(timer)
    return timer
  }

  /** Lists all messages that were sent, timers that were set and jobs that were submitted. */
  listInputs(): StepInput[] {
    return [...this.messages.values(), ...this.timers, ...this.work.values()]
  }

  listPendingWork(node: NodeId): { readonly input: StepInput; readonly job: Job }[] {
    const jobs = this.simulation.components.workScheduler.listJobs(this.getInstance(node))
    return jobs.flatMap((job) => {
      const input = this.work.get(job.item)
      return input === undefined ? [] : { input, job }
    })
  }

  listArmedTimers(node: NodeId): TrackedTimer[] {
    const instance = this.getInstance(node)
    return instance.timers.listArmed().map(({ id }) => this.findTimer(instance, id)!)
  }

  /** Makes an armed timer due now. */
  expire({ node, timerName, timerKey }: TrackedTimer): void {
    const instance = this.getInstance(node)
    const id = instance.timers.getId(timerName, timerKey)
    const { now } = this.simulation
    if (instance.timers.set(id, instance.localNow, now))
      instance.environment.setTimer(instance, now, id)
  }

  private findInput(instance: NodeInstance, event: InterceptedEvent): StepInput | UntrackedFeature {
    switch (event.type) {
      case 'deliver':
        if (instance.ctx.connection !== '') return 'connections'
        return this.messages.get(event.message) ?? 'foreign messages'
      case 'timeout':
        return this.findTimer(instance, instance.timers.firingId) ?? 'outside effects'
      case 'worked':
        return this.work.get(event.item)!
      case 'synced':
        return 'files'
    }
  }

  private findTimer({ id: node, timers }: NodeInstance, id: number): TrackedTimer | undefined {
    return this.timersByNode.get(node)!.get(`${timers.getName(id)}\n${timers.getKey(id)}`)
  }

  /** Async code numbers all its timers, so each gets the lowest key that is free for its name. */
  private nameAsyncTimer(instance: NodeInstance, timerName: string, key: string, delay: Micros) {
    const latest = this.taken.at(-1)
    const word = this.unusedDrawOwner === instance ? latest?.draws.at(-1) : undefined
    const request = { name: timerName, key, delay, word }
    const { name, role, model } = instance.spec.definition.identifyTimer!(instance, request)
    const step = role === 'wake-up' && latest ? latest : this.findCurrentStep(instance)
    const rivals = role === 'callback' ? this.listArmedTimers(instance.id) : []
    const usedKeys = new Set(rivals.filter((each) => each.name === name).map((it) => it.keyHash))
    let keyHash = 0
    while (usedKeys.has(keyHash)) keyHash++
    if (model) this.unusedDrawOwner = null
    return Object.assign(this.nameEffect('timeout', instance, instance.id, name, step), {
      keyHash,
      role,
      delayMin: Math.min(delay, model?.delayMin ?? delay),
      delayMax: Math.max(delay, model?.delayMax ?? delay),
      ...(model && { draw: { step: latest!, index: latest!.draws.length - 1, delay, model } }),
    })
  }

  private nameEffect<Kind extends StepName['kind']>(
    kind: Kind,
    instance: NodeInstance,
    node: NodeId,
    name: string,
    step = this.findCurrentStep(instance),
  ): StepName & { kind: Kind; key: string } {
    const cause = step?.id ?? 0
    const nth = increment(this.effectCounts, `${kind} ${node} ${name}`)
    const named = { kind, node, from: instance.id, name, cause, nth, keyHash: 0, key: '' }
    named.key = toStepKey(named)
    return named
  }

  /** A boot is not intercepted, so it becomes a step with its first effect. */
  private findCurrentStep(instance: NodeInstance): TakenStep | undefined {
    const { id: node, incarnation } = instance
    if (this.bootedIncarnations.get(instance) !== incarnation) {
      this.bootedIncarnations.set(instance, incarnation)
      const nth = incarnation + 1
      const boot = { kind: 'boot', node, from: node, name: '', cause: 0, nth, keyHash: 0 } as const
      this.begin({ ...boot, key: toStepKey(boot) })
    }
    const current = this.taken.at(-1)
    if (current?.input.node !== node) this.untracked ??= 'outside effects'
    return current
  }

  private begin(input: StepInput): void {
    const position = this.taken.length + 1
    const listed = this.list?.match(input)
    const id = this.list === undefined ? position : (listed?.id ?? -position)
    this.taken.push({ id, input, at: this.simulation.now, draws: [] })
    this.listedDraws = listed?.draws ?? []
    if (this.effectCounts.size > 0) this.effectCounts.clear()
  }

  private draw(instance: NodeInstance, source: Random): number {
    const draws = this.findCurrentStep(instance)?.draws ?? []
    const word = this.listedDraws[draws.length] ?? this.drawUnreserved(source)
    draws.push(word)
    this.unusedDrawOwner = instance
    return word
  }

  /** Repeating the draw of a listed step could make two random ids collide. */
  private drawUnreserved(source: Random): number {
    this.reservedDraws ??= new Set(this.list?.steps.flatMap(({ draws }) => draws))
    for (;;) {
      const word = source.word()
      if (!this.reservedDraws.has(word)) return word
    }
  }
}

class DelegatingRandom extends Random {
  private readonly draw: () => number

  constructor(draw: () => number) {
    super('delegated')
    this.draw = draw
  }

  override word(): number {
    return this.draw()
  }
}
