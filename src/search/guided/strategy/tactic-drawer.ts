/**
 * Draws the parameters of each tactic of a guided run (a run that observes the nodes and aims its
 * faults). All times derive from the network's latency and a guess at the protocol's timeouts.
 *
 * A field `xOneIn` of n means that x has probability 1/n; 0 means never. A value that is repeated
 * in a list of choices is picked more often.
 */
import { drawLogUniform } from '../../../simulator/faults/generator.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { FaultModel } from '../../fault-model/fault-model.ts'
import type { AimedFaultKind } from '../../fault-model/fault-templates.ts'
import type { TimerStrategy } from '../aligned-timers.ts'
import type { StepAim } from '../glue/step-aimer.ts'
import type { HoldStrategy } from '../held-messages.ts'
import type { LossyPartitionStrategy } from '../lossy-partition.ts'
import type { MessageAction, MessageRuleStrategy, RuleScope } from '../message-rules.ts'
import type {
  LastMessageDelivery,
  NemesisStrategy,
  Signal,
  StepSelection,
  TargetChoice,
} from '../nemesis.ts'
import type { RoundStrategy } from '../round-partitions.ts'
import type { StaleMessageStrategy } from '../stale-messages.ts'

/** The tactics that are enabled for a guided run, or for a part of it. */
export interface Tactics {
  /** A nemesis injects one family of faults, such as crashes, right after selected steps. */
  readonly nemeses?: readonly NemesisStrategy[]
  readonly messageRules?: MessageRuleStrategy
  readonly rounds?: RoundStrategy
  readonly staleMessages?: StaleMessageStrategy
  /** Excludes `messageRules` and `staleMessages`. */
  readonly heldMessages?: HoldStrategy
  readonly timers?: TimerStrategy
  /** Excludes all others. */
  readonly aim?: StepAim
}

/** Gives almost all randomized timers their shortest delay, so that candidates race. */
export const simultaneousTimers: TimerStrategy = { distinctDelays: 1, unalignedOneIn: 8 }

export const never = Infinity

/** @param timeScale A guess at the protocol's timeouts, in µs. */
export class TacticDrawer {
  readonly random: Random
  readonly faultModel: FaultModel
  readonly timeScale: Micros
  /** The network's median latency in µs. */
  readonly latency: number

  constructor(random: Random, faultModel: FaultModel, timeScale: Micros) {
    this.random = random
    this.faultModel = faultModel
    this.timeScale = timeScale
    this.latency = faultModel.deliveries.typicalLatency
  }

  /** Restarts shorter than a timeout, so that a node loses its volatile state in mid-exchange. */
  drawRestarts(frequency: 'frequent' | 'rare'): NemesisStrategy {
    return {
      steps: frequency === 'frequent' ? this.drawFrequentSteps(2, 7) : this.drawRareSteps(),
      kinds: this.drawKinds(['crash'], ['crash'], ['crash', 'wipe'], ['crash', 'crash', 'pause']),
      targets: ['actor'],
      durations: [
        Math.ceil(this.latency / 50),
        Math.ceil(this.latency * this.random.pick([0.2, 0.2, 0.2, 4])),
      ],
      delayMax: this.latency * this.random.pick([0, 0, 0, 0, 3]),
      cooldown: 0,
      idleMax: never,
      followsUpOneIn: this.random.pick([0, 2, 4]),
      lastMessages: this.random.pick<LastMessageDelivery[]>([
        ['arrive'],
        ['arrive'],
        ['lost'],
        ['late', 'lost'],
      ]),
      faultsWithoutProgressMax: this.random.pick([1, 2, 3, never]),
      isRolling: false,
      lateBy: [2 * this.latency, 2 * this.timeScale],
    }
  }

  /**
   * Faults that outlast a timeout, so that the other nodes move on without their target.
   * @param isMain Whether they are the main tactic, and therefore frequent and long.
   */
  drawOutages(isMain: boolean): NemesisStrategy {
    // Larger clusters have more events per round, and must still make progress between faults.
    const size = this.faultModel.context.nodes.length
    return {
      steps:
        isMain || this.random.chance(1, 2)
          ? this.drawFrequentSteps(size + 1, 10 * size)
          : this.drawRareSteps(),
      kinds: this.drawKinds(
        ['isolation'],
        ['isolation'],
        ['isolation'],
        ['isolation'],
        ['partition'],
        ['partition'],
        ['crash'],
        ['partition', 'crash', 'pause', 'pause', 'clog'],
      ),
      targets: this.random.pick<TargetChoice[]>([
        ['actor', 'actor', 'busiest', 'any'],
        ['busiest'],
        ['busiest', 'busiest', 'busiest', 'actor'],
      ]),
      durations: [this.timeScale * (isMain ? 8 : this.random.pick([1, 4])), 8 * this.timeScale],
      delayMax: this.random.pick([
        0,
        0,
        3 * this.latency,
        isMain ? 0 : Math.floor(this.timeScale / 2),
      ]),
      cooldown: this.timeScale * this.random.pick([0, 0, 0, 1, 8]),
      idleMax: this.timeScale * this.random.pick([1, 2, 4, 4]),
      followsUpOneIn: 0,
      lastMessages: [this.random.pick(['arrive', 'lost'] as const)],
      faultsWithoutProgressMax: this.random.pick([1, 2, 3, 4, never]),
      isRolling: true,
      lateBy: [2 * this.latency, 2 * this.timeScale],
    }
  }

  /** Slows servers down when they have work to catch up on, so that other faults find it undone. */
  drawSlowdowns(): NemesisStrategy {
    const restarts = this.drawRestarts('rare')
    const signals = this.random.pick<Signal[]>([['restart'], ['role'], ['restart', 'role']])
    const transitions: StepSelection = {
      signals: restarts.kinds.length > 0 ? signals : ['role', 'state'],
      eligibleOneIn: 1,
      selectsOneIn: this.random.pick([1, 1, 4]),
      damping: 'none',
      memory: 0,
    }
    return {
      ...restarts,
      steps: this.random.chance(1, 4) ? restarts.steps : transitions,
      kinds: ['slow'],
      durations: [8 * this.timeScale, never],
      delayMax: 0,
      followsUpOneIn: 0,
      lastMessages: ['arrive'],
    }
  }

  /** Returns `null` if the scenario allows only the partitions that it draws itself. */
  drawLossyPartition(): LossyPartitionStrategy | null {
    if (this.faultModel.templates.limitsPartitions) return null
    return {
      sparesLinkOneIn: this.random.pick([0, 0, 3]),
      staggerMax: Math.floor(this.timeScale * this.random.pick([0, 0, 0, 0.5, 1.5])),
    }
  }

  /** Delays or loses half of the messages, for long enough that later ones overtake them. */
  drawAsynchrony(): MessageRuleStrategy {
    return {
      ...this.drawMessageRules(),
      scope: this.random.pick<RuleScope>(['class and link', 'message']),
      ruleOneIn: 2,
      actions: this.random.pick<MessageAction[]>([
        ['delay'],
        ['lose', 'delay'],
        ['lose', 'lose', 'delay'],
        ['lose', 'lose', 'delay'],
      ]),
      delayMax: this.random.pick([8 * this.latency, 8 * this.latency, this.timeScale]),
    }
  }

  /** Selects one in `min` to `max` of the steps that change something. */
  drawFrequentSteps(min: number, max: number): StepSelection {
    const signals = this.random.pick<Signal[]>([
      ['state', 'disk'],
      ['state', 'role', 'disk'],
      ['send'],
    ])
    const countsSends = signals.includes('send')
    return {
      signals,
      eligibleOneIn: countsSends ? 2 : 1,
      selectsOneIn: drawLogUniform(this.random, min, max),
      damping: 'none',
      memory: this.timeScale,
    }
  }

  drawMessageRules(): MessageRuleStrategy {
    return {
      scope: this.random.pick<RuleScope>([
        'class and link',
        'class and link',
        'class and receiver',
        'class',
        'link',
        'message',
      ]),
      ruleOneIn: this.random.pick([2, 3, 5]),
      actions: this.random.pick<MessageAction[]>([
        ['lose'],
        ['delay'],
        ['hold'],
        ['duplicate'],
        ['lose', 'delay'],
        ['lose', 'duplicate'],
        ['lose', 'delay', 'duplicate'],
        ['lose', 'delay', 'hold', 'duplicate'],
      ]),
      periodMax: this.timeScale * this.random.pick([1, 3, 8]),
      delayMax: this.random.pick([8 * this.latency, this.timeScale, 4 * this.timeScale]),
      includesClients: this.drawIncludesClients(),
    }
  }

  /** Whether to disturb the messages of clients, which are the only ones that a lone server has. */
  drawIncludesClients(): boolean {
    return this.faultModel.context.nodes.length === 1 || this.random.chance(1, 3)
  }

  drawStaleMessages(): StaleMessageStrategy {
    return {
      archivesClassOneIn: this.random.pick([1, 1, 1, 3]),
      withholdsOneIn: this.random.pick([0, 0, 2, 4]),
      burstMax: this.random.pick([2, 6, 20]),
      isBurstOneClass: this.random.chance(1, 2),
      burstSpread: this.random.pick([this.latency, Math.ceil(this.timeScale / 5)]),
      burstsAtChangeOneIn: this.random.pick([0, 1, 2, 4]),
      burstsAtRestartOneIn: this.random.pick([0, 1, 4]),
      isolatedBurstInterval: Math.ceil(this.timeScale * this.random.pick([0.3, 1, never])),
      losesReplyOneIn: this.random.pick([0, 0, 2, 3]),
      answersClassOneIn: this.random.pick([0, 1, 1, 3]),
      answersRequestOneIn: this.random.pick([1, 2, 6]),
      losesRequestOneIn: this.random.pick([0, 1, 2]),
      overtakesOneIn: 0,
    }
  }

  /**
   * Picks one of the lists, reduced to the fault kinds that the scenario allows. A `wipe` is a
   * crash that erases the disk, and a `clog` holds messages back.
   */
  drawKinds(...choices: AimedFaultKind[][]): AimedFaultKind[] {
    const allowed = choices
      .map((kinds) => kinds.filter((kind) => this.faultModel.templates.allows(kind)))
      .filter(({ length }) => length > 0)
    return allowed.length === 0 ? [] : this.random.pick(allowed)
  }

  private drawRareSteps(): StepSelection {
    const signals = this.random.pick<Signal[]>([
      ['send'],
      ['send', 'disk', 'restart'],
      ['state', 'disk'],
      ['role', 'disk', 'restart'],
      ['event', 'restart'],
    ])
    const isUniform = signals.includes('event')
    return {
      signals,
      eligibleOneIn: isUniform ? 1 : this.random.pick([1, 1, 3]),
      selectsOneIn: drawLogUniform(this.random, 2, 7),
      damping: isUniform ? 'recency' : this.random.pick(['first', 'count', 'recency'] as const),
      memory: this.timeScale * this.random.pick([1, 4]),
    }
  }
}
