import type { DeliveryDecision } from '../../../simulator/simulation/transport/pinned-network.ts'
import type { FaultScheduler } from '../fault-scheduler.ts'
import { lost } from '../message-rules.ts'
import { drawDuration, drawOneIn, type OutgoingMessage, type RunContext } from '../run-context.ts'
import { nameMessage, type StepKind } from './glue-steps.ts'

/**
 * What happens to a message that is hit. Its sender may `crash after` the step, or `crash before`
 * the message leaves, so that it and the step's further messages are lost.
 */
export type AimAction = 'crash before' | 'crash after' | 'lose' | 'delay' | 'duplicate'

export interface StepAim {
  readonly step: StepKind
  readonly action: AimAction
}

/** One in this many runs hits a single step, however many there are. */
const singleHitOneIn = 5

/** A late message takes between this fraction of the longest delay and all of it. */
const delayFractionMin = 1 / 16

/**
 * Hits some steps of one kind, as far as the scenario's faults allow, and disturbs nothing else.
 *
 * It hits from one of the expected steps to half of them. A node that starts again from its
 * beginning repeats its first steps, and would never reach the later ones if all were hit.
 */
export class StepAimer {
  private readonly context: RunContext
  private readonly aim: StepAim
  private readonly scheduler: FaultScheduler
  /** By node index. */
  private readonly isTarget: readonly boolean[]
  /** The positions of the steps to hit among those of their kind, from 0. */
  private readonly positions: ReadonlySet<number>
  private nextPosition = 0
  /** The last step whose messages did not all leave. */
  private interrupted = { node: -1, at: -1 }

  constructor(context: RunContext, aim: StepAim, scheduler: FaultScheduler) {
    const { nodes, random, simulation } = context
    const { nodeKind, count } = aim.step
    this.context = context
    this.aim = aim
    this.scheduler = scheduler
    this.isTarget = nodes.map((id) => simulation.scenario.nodes[id]!.definition.kind === nodeKind)
    const hitCount = drawOneIn(random, singleHitOneIn) ? 1 : random.int(1, Math.ceil(count / 2))
    this.positions = new Set(random.sample([...Array(count).keys()], hitCount))
  }

  /** Returns `null` to leave the message to the network. */
  decide(sent: OutgoingMessage): DeliveryDecision | null {
    const { from, sentAt, message } = sent
    const { step, action } = this.aim
    if (!this.isTarget[from]) return null
    const isHit =
      nameMessage(message) === step.messageName && this.positions.has(this.nextPosition++)
    if (this.interrupted.node === from && this.interrupted.at === sentAt) return this.lose(sent)
    if (!isHit) return null
    switch (action) {
      case 'crash after':
        this.crashSender(sent)
        return null
      case 'crash before':
        if (!this.crashSender(sent)) return null
        this.interrupted = { node: from, at: sentAt }
        return this.lose(sent)
      case 'lose':
        return this.lose(sent)
      case 'delay':
      case 'duplicate':
        return this.deliverLate(sent, action === 'duplicate')
      default:
        return action satisfies never
    }
  }

  /** Returns whether the scenario allows the crash. */
  private crashSender({ from, sentAt }: OutgoingMessage): boolean {
    const { faultModel, random, nodes } = this.context
    const templates = faultModel.templates.list('crash', nodes[from]!)
    return (
      templates.length > 0 &&
      this.scheduler.inject(random.pick(templates), sentAt + 1, [1, Infinity]) !== null
    )
  }

  private lose(sent: OutgoingMessage): DeliveryDecision | null {
    return this.context.outages.canLose(sent) ? lost : null
  }

  private deliverLate(sent: OutgoingMessage, isCopy: boolean): DeliveryDecision | null {
    const { faultModel, outages, random, end } = this.context
    const { from, to, sentAt } = sent
    const { canDuplicate, delayMax, behaviour } = faultModel.deliveries.getLimits(from, to)
    if (!(isCopy ? canDuplicate : outages.canDelay(sent))) return null
    // A normal latency of the link, drawn from a random 32-bit word.
    const latency = behaviour.latency(random.word())
    const late = drawDuration(random, delayFractionMin * delayMax, Math.min(delayMax, end - sentAt))
    if (late <= latency) return null
    return { arrivals: isCopy ? [latency, late] : [late] }
  }
}
