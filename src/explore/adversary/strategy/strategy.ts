/**
 * Draws the strategy of a guided run (a run that observes the nodes and aims its faults). This is
 * swarm testing (Groce et al., ISSTA 2012): a tactic that exposes one bug masks another, so each
 * phase of a run enables its own subset of the tactics, with its own parameters. A phase has a
 * theme, which is one family of bugs: the theme's main tactic is intense, and the others join it at
 * random. All times derive from the network's latency and the length of the scenario.
 *
 * A field `xOneIn` of n means that x has probability 1/n; 0 means never. A value that is repeated
 * in a list of choices is picked more often.
 */
import { drawLogUniform } from '../../faults/generator.ts'
import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { TimerStrategy } from './aligned-timers.ts'
import type { AimedFaultKind, AllowedFaults } from './allowed-faults.ts'
import type { LossyPartitionStrategy } from './lossy-partition.ts'
import type { MessageAction, MessageRuleStrategy, RuleScope } from './message-rules.ts'
import type { NemesisStrategy, TargetChoice } from './nemesis.ts'
import { drawDuration } from './run-context.ts'
import { archiveOnly, type StaleMessageStrategy } from './stale-messages.ts'
import type { Signal, StepSelection } from './step-selector.ts'

export interface Strategy {
  /** A guess at the protocol's timeouts, in µs. */
  readonly timeScale: Micros
  /** Whether the network faults and slowdowns that an ordinary seed would draw occur as well. */
  readonly keepsBackgroundFaults: boolean
  /** If the scenario seldom crashes nodes: whether to crash so few that liveness can be checked. */
  readonly allowsRecovery: boolean
  /** Whether all crashes hit one server, so that a system without disks survives many. */
  readonly crashesOneNode: boolean
  /** Emulates partitions by losing messages as they are sent; `null` to use `partition` faults. */
  readonly lossyPartition: LossyPartitionStrategy | null
  readonly phases: readonly Phase[]
}

/** The tactics that are enabled for a part of a run; `null` disables one. */
interface Tactics {
  /** A nemesis injects one family of faults, such as crashes, right after selected steps. */
  readonly nemeses: readonly NemesisStrategy[]
  readonly messageRules: MessageRuleStrategy | null
  readonly staleMessages: StaleMessageStrategy | null
  readonly timers: TimerStrategy | null
}

interface Phase extends Tactics {
  /** When it ends, in µs. */
  readonly until: Micros
}

/**
 * - `restarts`: state that should have been durable, and recovery code
 * - `failovers`: handing over between leaders or owners
 * - `stale messages`: messages from an earlier term, request or incarnation
 * - `message rules`: retries, duplicates and unexpected orders
 * - `asynchrony`: races in a network that delays or loses half of the messages
 * - `rare steps`: the few steps of a long run in which a crash does harm, such as a checkpoint
 */
type Theme =
  | 'restarts'
  | 'failovers'
  | 'stale messages'
  | 'message rules'
  | 'asynchrony'
  | 'rare steps'

/** The percentage of phases of each theme that have outages: faults that outlast a timeout. */
const outagePercent: Readonly<Record<Exclude<Theme, 'asynchrony'>, number>> = {
  restarts: 20,
  failovers: 100,
  'stale messages': 85,
  'message rules': 50,
  'rare steps': 20,
}

const never = Number.POSITIVE_INFINITY

/**
 * From this many servers on, some runs keep to one "pure" theme with no other tactics. A bug in a
 * larger quorum needs more steps to go right, and mixed tactics disturb one of them too often.
 */
const largeClusterMin = 5

/**
 * After this many runs, one in four keeps to failovers in smaller clusters too. It finds fewer
 * kinds of bug than mixed tactics, which therefore come first, but some that they miss.
 */
const longSearchRunsMin = 1_000

const noTactics: Strategy = {
  timeScale: 1,
  keepsBackgroundFaults: false,
  allowsRecovery: true,
  crashesOneNode: false,
  lossyPartition: null,
  phases: [],
}

/** @param end The time in µs by which faults must end; 0 for no tactics at all. */
export function drawStrategy(
  random: Random,
  allowedFaults: AllowedFaults,
  end: Micros,
  runNumber: number,
): Strategy {
  if (end === 0) return { ...noTactics, keepsBackgroundFaults: true }
  const timeScale = drawDuration(random, 12 * allowedFaults.deliveries.typicalLatency, end / 12)
  const tactics = new TacticDrawer(random, allowedFaults, timeScale)
  const isLarge = allowedFaults.context.nodes.length >= largeClusterMin
  if (isLarge ? random.chance(2, 5) : runNumber > longSearchRunsMin && random.chance(1, 4)) {
    const pure =
      !isLarge || random.chance(1, 2) ? tactics.drawPureFailovers() : tactics.drawPureRestarts()
    const allowsRecovery = random.chance(1, 3)
    return { ...noTactics, timeScale, allowsRecovery, phases: [{ until: end, ...pure }] }
  }
  // Stale messages need lossy partitions, because they would not get past `partition` faults.
  const isLossy = !allowedFaults.deliveries.limitsPartitions && random.chance(3, 4)
  const themes: Theme[] = ['restarts', 'failovers', 'message rules', 'asynchrony', 'rare steps']
  if (isLossy) themes.push('stale messages', 'stale messages')
  const phaseEnds = Array.from({ length: random.pick([0, 2, 5]) }, () => random.int(0, end))
  return {
    timeScale,
    keepsBackgroundFaults: !isLossy && random.chance(1, 3),
    allowsRecovery: random.chance(1, 3),
    crashesOneNode: random.chance(1, 4),
    lossyPartition: isLossy
      ? {
          sparesLinkOneIn: random.pick([0, 0, 3]),
          staggerMax: Math.floor(timeScale * random.pick([0, 0, 0, 0.5, 1.5])),
        }
      : null,
    phases: [...phaseEnds.sort((a, b) => a - b), end].map((until) => ({
      until,
      ...tactics.draw(random.pick(themes), isLossy),
    })),
  }
}

class TacticDrawer {
  private readonly random: Random
  private readonly allowedFaults: AllowedFaults
  /** The network's median latency in µs. */
  private readonly latency: Micros
  private readonly timeScale: Micros

  constructor(random: Random, allowedFaults: AllowedFaults, timeScale: Micros) {
    this.random = random
    this.allowedFaults = allowedFaults
    this.latency = allowedFaults.deliveries.typicalLatency
    this.timeScale = timeScale
  }

  draw(theme: Theme, allowsStaleMessages: boolean): Tactics {
    const { random } = this
    if (theme === 'asynchrony') return this.drawAsynchrony()
    const isEnabled = (mainTheme: Theme, percent: number) =>
      theme === mainTheme || random.chance(percent, 100)
    const nemeses = [
      ...(theme === 'rare steps' || isEnabled('restarts', 40) ? [this.drawRestarts(theme)] : []),
      ...(random.chance(outagePercent[theme], 100) ? [this.drawOutages(theme)] : []),
    ]
    return {
      nemeses: nemeses.filter(({ kinds }) => kinds.length > 0),
      messageRules: isEnabled('message rules', 40) ? this.drawMessageRules(theme) : null,
      staleMessages:
        allowsStaleMessages && isEnabled('stale messages', 40) ? this.drawStaleMessages() : null,
      timers: isEnabled('restarts', 60)
        ? {
            distinctDelays: theme === 'restarts' ? 1 : random.pick([1, 1, 2, 4]),
            unalignedOneIn: random.pick([8, 16]),
          }
        : null,
    }
  }

  /** Cuts off one probable leader after another, while clients can still reach it. */
  drawPureFailovers(): Tactics {
    const { random, timeScale } = this
    const outages: NemesisStrategy = {
      ...this.drawOutages('failovers'),
      // A `split` is a partition into exactly two groups.
      kinds: this.drawKinds(['split']),
      targets: ['busiest'],
      delayMax: 0,
      cooldown: timeScale * random.pick([0, 4, 8, 8]),
    }
    return {
      nemeses: outages.kinds.length > 0 ? [outages] : [],
      messageRules: null,
      staleMessages: null,
      timers: random.chance(1, 2) ? { distinctDelays: 4, unalignedOneIn: 8 } : null,
    }
  }

  /** Makes candidates race, restarts servers briefly, and repeats old messages at role changes. */
  drawPureRestarts(): Tactics {
    const { random, latency } = this
    const restarts: NemesisStrategy = {
      ...this.drawRestarts('restarts'),
      steps: { ...this.drawFrequentSteps(2, 7), signals: ['state', 'disk'], eligibleOneIn: 1 },
      kinds: this.drawKinds(['crash']),
      durations: [Math.ceil(latency / 50), Math.ceil(latency / 3)],
      delayMax: 0,
      interruptsSends: false,
    }
    return {
      nemeses: restarts.kinds.length > 0 ? [restarts] : [],
      messageRules: null,
      staleMessages: {
        ...archiveOnly,
        burstMax: 4,
        burstSpread: 4 * latency,
        burstsAtChangeOneIn: 1,
      },
      timers: { distinctDelays: 1, unalignedOneIn: random.pick([8, 16]) },
    }
  }

  private drawAsynchrony(): Tactics {
    const { random, timeScale } = this
    return {
      nemeses: [],
      messageRules: {
        ...this.drawMessageRules('asynchrony'),
        scope: random.pick<RuleScope>(['class and link', 'class and link', 'message']),
        ruleOneIn: 2,
        actions: random.pick<MessageAction[]>([['delay'], ['lose', 'delay']]),
        delayMax: timeScale,
      },
      staleMessages: null,
      timers: { distinctDelays: 1, unalignedOneIn: 8 },
    }
  }

  /** Restarts shorter than a timeout, so that a node loses its volatile state in mid-exchange. */
  private drawRestarts(theme: Theme): NemesisStrategy {
    const { random, latency } = this
    const isMain = theme === 'restarts'
    return {
      steps: isMain ? this.drawFrequentSteps(2, 7) : this.drawRareSteps(),
      kinds: this.drawKinds(['crash'], ['crash'], ['crash', 'wipe'], ['crash', 'crash', 'pause']),
      targets: ['actor'],
      durations: [Math.ceil(latency / 50), Math.ceil(latency * random.pick([0.2, 0.2, 0.2, 4]))],
      delayMax: latency * random.pick([0, 0, 0, 0, 3]),
      cooldown: 0,
      idleMax: never,
      followsUpOneIn: random.pick([0, 2, 4]),
      interruptsSends: random.chance(1, 3),
      isRolling: false,
    }
  }

  /** Faults that outlast a timeout, so that the other nodes move on without their target. */
  private drawOutages(theme: Theme): NemesisStrategy {
    const { random, latency, timeScale } = this
    const isMain = theme === 'failovers'
    // Larger clusters have more events per round, and must still make progress between faults.
    const size = this.allowedFaults.context.nodes.length
    return {
      steps:
        isMain || random.chance(1, 2)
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
      targets: random.pick<TargetChoice[]>([
        ['actor', 'actor', 'busiest', 'any'],
        ['busiest'],
        ['busiest', 'busiest', 'busiest', 'actor'],
      ]),
      durations: [timeScale * (isMain ? 8 : random.pick([1, 4])), 8 * timeScale],
      delayMax: random.pick([0, 0, 3 * latency, isMain ? 0 : Math.floor(timeScale / 2)]),
      cooldown: timeScale * random.pick([0, 0, 0, 1, 8]),
      idleMax: timeScale * random.pick([1, 2, 4, 4]),
      followsUpOneIn: 0,
      interruptsSends: random.chance(1, 2),
      isRolling: true,
    }
  }

  /** Selects one in `min` to `max` of the steps that change something. */
  private drawFrequentSteps(min: number, max: number): StepSelection {
    const { random } = this
    const signals = random.pick<Signal[]>([['state', 'disk'], ['state', 'role', 'disk'], ['send']])
    const countsSends = signals.includes('send')
    return {
      signals,
      eligibleOneIn: countsSends ? 2 : 1,
      selectsOneIn: drawLogUniform(random, min, max),
      damping: 'none',
      memory: this.timeScale,
    }
  }

  private drawRareSteps(): StepSelection {
    const { random } = this
    const signals = random.pick<Signal[]>([
      ['send'],
      ['send', 'disk', 'restart'],
      ['state', 'disk'],
      ['role', 'disk', 'restart'],
      ['event', 'restart'],
    ])
    const isUniform = signals.includes('event')
    return {
      signals,
      eligibleOneIn: isUniform ? 1 : random.pick([1, 1, 3]),
      selectsOneIn: drawLogUniform(random, 2, 7),
      damping: isUniform ? 'recency' : random.pick(['first', 'count', 'recency'] as const),
      memory: this.timeScale * random.pick([1, 4]),
    }
  }

  private drawMessageRules(theme: Theme): MessageRuleStrategy {
    const { random, latency, timeScale } = this
    return {
      scope: random.pick<RuleScope>([
        'class and link',
        'class and link',
        'class and receiver',
        'class',
        'link',
        'message',
      ]),
      ruleOneIn: random.pick([2, 3, 5]),
      actions: random.pick<MessageAction[]>([
        ['lose'],
        ['delay'],
        ['hold'],
        ['duplicate'],
        ['lose', 'delay'],
        ['lose', 'duplicate'],
        ['lose', 'delay', 'duplicate'],
        ['lose', 'delay', 'hold', 'duplicate'],
      ]),
      periodMax: timeScale * random.pick([1, 3, 8]),
      delayMax:
        theme === 'restarts' ? 8 * latency : random.pick([8 * latency, timeScale, 4 * timeScale]),
      includesClients: this.allowedFaults.context.nodes.length === 1 || random.chance(1, 3),
    }
  }

  private drawStaleMessages(): StaleMessageStrategy {
    const { random, latency, timeScale } = this
    return {
      archivesClassOneIn: random.pick([1, 1, 1, 3]),
      withholdsOneIn: random.pick([0, 0, 2, 4]),
      burstMax: random.pick([2, 6, 20]),
      isBurstOneClass: random.chance(1, 2),
      burstSpread: random.pick([latency, Math.ceil(timeScale / 5)]),
      burstsAtChangeOneIn: random.pick([0, 1, 2, 4]),
      burstsAtRestartOneIn: random.pick([0, 1, 4]),
      isolatedBurstInterval: Math.ceil(timeScale * random.pick([0.3, 1, never])),
      losesReplyOneIn: random.pick([0, 0, 2, 3]),
      answersClassOneIn: random.pick([0, 1, 1, 3]),
      answersRequestOneIn: random.pick([1, 2, 6]),
      losesRequestOneIn: random.pick([0, 1, 2]),
    }
  }

  /**
   * Picks one of the lists, reduced to the fault kinds that the scenario allows. A `wipe` is a
   * crash that erases the disk, and a `clog` holds messages back.
   */
  private drawKinds(...choices: AimedFaultKind[][]): AimedFaultKind[] {
    const allowed = choices
      .map((kinds) => kinds.filter((kind) => this.allowedFaults.allows(kind)))
      .filter(({ length }) => length > 0)
    return allowed.length === 0 ? [] : this.random.pick(allowed)
  }
}
