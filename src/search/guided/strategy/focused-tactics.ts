// Tactics that keep to one family of bugs for a whole guided run. A bug needs several steps to go
// right, and unrelated faults disturb one of them too often.
import type { AimedFaultKind } from '../../fault-model/fault-templates.ts'
import type { MessageAction, RuleScope } from '../message-rules.ts'
import type { NemesisStrategy, Signal, StepSelection, TargetChoice } from '../nemesis.ts'
import type { Reach } from '../round-partitions.ts'
import { archiveOnly } from '../stale-messages.ts'
import { never, simultaneousTimers, type TacticDrawer, type Tactics } from './tactic-drawer.ts'
import type { TrafficProfile } from './traffic-profile.ts'

/** The ways to take a server away, best first. A `split` lets clients reach both sides. */
export const outageKinds: readonly AimedFaultKind[] = [
  'split',
  'isolation',
  'pause',
  'crash',
  'wipe',
]

/** Cuts off one probable leader after another, while clients can still reach it. */
export function drawFailovers(drawer: TacticDrawer): Tactics {
  const { random } = drawer
  const outages: NemesisStrategy = {
    ...drawer.drawOutages(true),
    kinds: outageKinds.filter((kind) => drawer.faultModel.templates.allows(kind)).slice(0, 1),
    ...aimAtLeaders(drawer),
  }
  return {
    nemeses: [outages],
    ...(random.chance(1, 2) && { timers: { distinctDelays: 4, unalignedOneIn: 8 } }),
  }
}

/** Cuts off one server after another, and delivers messages from earlier terms and requests. */
export function drawStaleMessages(drawer: TacticDrawer): Tactics {
  return { nemeses: [drawIsolations(drawer)], staleMessages: drawer.drawStaleMessages() }
}

/** Holds most messages, and releases an overtaken one whenever its receiver takes a rare step. */
export function drawHeldMessages(drawer: TacticDrawer): Tactics {
  const { random } = drawer
  return {
    nemeses: drawHandoffCauses(drawer, { restartsOneIn: 6 }),
    heldMessages: {
      classes: random.pick(['common', 'common', 'all'] as const),
      percent: random.pick([50, 70, 70]),
      includesClients: drawer.drawIncludesClients(),
      repeats: false,
      awaitsOvertaking: true,
      releasesAllSenders: false,
      prefersRecent: true,
      cuts: 'incoming',
    },
  }
}

/** Holds fewer messages, and repeats earlier ones whenever their receiver takes a rare step. */
export function drawRepeatedMessages(drawer: TacticDrawer): Tactics {
  const { random } = drawer
  return {
    nemeses: drawHandoffCauses(drawer, { restartsOneIn: 3 }),
    heldMessages: {
      ...random.pick([
        { classes: 'all', percent: 0 },
        { classes: 'all', percent: 15 },
        { classes: 'half', percent: 60 },
      ] as const),
      includesClients: drawer.drawIncludesClients(),
      repeats: true,
      awaitsOvertaking: random.chance(1, 2),
      releasesAllSenders: random.chance(2, 3),
      prefersRecent: random.chance(1, 2),
      cuts: random.pick(['none', 'incoming', 'both'] as const),
    },
  }
}

/** Isolations make leases expire and move, and a restart makes a node forget what it has seen. */
function drawHandoffCauses(
  drawer: TacticDrawer,
  { restartsOneIn }: { restartsOneIn: number },
): NemesisStrategy[] {
  const { random } = drawer
  const restarts = drawQuickRestarts(drawer, {
    signals: ['send'],
    eligibleOneIn: 1,
    selectsOneIn: random.pick([2, 2, 6]),
    damping: 'count',
    memory: 0,
  })
  return [
    ...(random.chance(1, 2) ? [drawIsolations(drawer)] : []),
    ...(random.chance(1, restartsOneIn) ? [{ ...restarts, followsUpOneIn: 0 }] : []),
  ]
}

/**
 * Cuts off one probable leader after another, and meanwhile delivers old messages of one type at a
 * time across the cut. The leader may act on the replies without learning that it is deposed.
 */
export function drawMessagesAcrossCuts(drawer: TacticDrawer): Tactics {
  const { random, latency, timeScale } = drawer
  return {
    nemeses: [{ ...drawIsolations(drawer), ...aimAtLeaders(drawer) }],
    staleMessages: {
      ...archiveOnly,
      archivesClassOneIn: random.pick([1, 2, 3]),
      burstMax: 3,
      isBurstOneClass: true,
      burstSpread: latency,
      isolatedBurstInterval: Math.ceil(timeScale * random.pick([0.1, 0.3])),
    },
  }
}

/**
 * Restarts a server at the moment at which another is cut off. It may have forgotten what it
 * acknowledged, and receives the replies that were meant for its earlier incarnations.
 */
export function drawRestartsAtFailovers(drawer: TacticDrawer): Tactics {
  const { random, latency } = drawer
  const outages: NemesisStrategy = {
    ...drawIsolations(drawer),
    targets: random.pick<TargetChoice[]>([['any'], ['busiest', 'any']]),
  }
  const restarts: NemesisStrategy = {
    ...drawQuickRestarts(drawer, {
      signals: ['fault'],
      eligibleOneIn: 1,
      selectsOneIn: random.pick([1, 1, 2]),
      damping: 'none',
      memory: 0,
    }),
    targets: ['any'],
    delayMax: latency * random.pick([0, 3]),
    followsUpOneIn: 0,
  }
  return {
    nemeses: [outages, restarts],
    staleMessages: {
      ...drawer.drawStaleMessages(),
      archivesClassOneIn: 1,
      burstsAtChangeOneIn: 0,
      burstsAtRestartOneIn: random.pick([0, 1, 1]),
      isolatedBurstInterval: never,
      answersClassOneIn: random.pick([1, 1, 2]),
      answersRequestOneIn: random.pick([1, 1, 2]),
    },
  }
}

/** Makes candidates race, restarts servers briefly, and repeats old messages at role changes. */
export function drawRacingRestarts(drawer: TacticDrawer): Tactics {
  const { random, latency } = drawer
  const restarts = drawQuickRestarts(drawer, {
    ...drawer.drawFrequentSteps(2, 7),
    signals: ['state', 'disk'],
    eligibleOneIn: 1,
  })
  return {
    nemeses: [{ ...restarts, faultsWithoutProgressMax: never }],
    staleMessages: {
      ...archiveOnly,
      burstMax: 4,
      burstSpread: 4 * latency,
      burstsAtChangeOneIn: 1,
    },
    timers: { distinctDelays: 1, unalignedOneIn: random.pick([8, 16]) },
  }
}

/** Crashes a server at steps that are seldom taken, such as those of a checkpoint. */
export function drawRareSteps(drawer: TacticDrawer): Tactics {
  const { random, timeScale } = drawer
  const steps: StepSelection = {
    signals: random.pick<Signal[]>([['disk'], ['disk', 'send'], ['send', 'role', 'disk']]),
    eligibleOneIn: 1,
    selectsOneIn: random.pick([1, 2, 2, 3]),
    damping: random.pick(['first', 'first', 'recency'] as const),
    memory: 8 * timeScale,
  }
  return { nemeses: [{ ...drawer.drawRestarts('rare'), steps, delayMax: 0 }] }
}

/**
 * Crashes every server that sends certain types of message, in the middle of the broadcast. When it
 * repeats its requests after the restart, it receives the replies to the earlier ones.
 */
export function drawInterruptedBroadcasts(drawer: TacticDrawer): Tactics {
  const restarts: NemesisStrategy = {
    ...drawQuickRestarts(drawer, {
      signals: ['send'],
      eligibleOneIn: 4,
      selectsOneIn: 1,
      damping: 'none',
      memory: 0,
    }),
    isImmediate: true,
    followsUpOneIn: 0,
    lastMessages: ['arrive', 'lost'],
    faultsWithoutProgressMax: never,
  }
  return {
    nemeses: [restarts],
    staleMessages: { ...archiveOnly, answersClassOneIn: 1, answersRequestOneIn: 1 },
  }
}

/**
 * Delays some messages beyond a timeout, and meanwhile restarts servers at unusual sends. A server
 * may have forgotten what it promised or refused by the time the delayed message arrives.
 */
export function drawRestartsDuringDelays(drawer: TacticDrawer): Tactics {
  const { random, timeScale } = drawer
  const restarts = drawQuickRestarts(drawer, {
    signals: ['send'],
    selectsOneIn: 1,
    memory: 2 * timeScale,
    ...random.pick([
      { eligibleOneIn: 1, damping: 'recency' },
      { eligibleOneIn: 3, damping: 'none' },
    ] as const),
  })
  return {
    nemeses: [{ ...restarts, followsUpOneIn: 0 }],
    messageRules: {
      ...drawer.drawMessageRules(),
      scope: random.pick<RuleScope>(['class and link', 'class and receiver', 'message']),
      ruleOneIn: random.pick([3, 5]),
      actions: random.pick<MessageAction[]>([['delay'], ['delay'], ['delay', 'duplicate']]),
      delayMax: timeScale * random.pick([2, 4]),
      periodMax: timeScale * random.pick([3, 8]),
    },
  }
}

/** Makes candidates race in a network that delays or loses half of the messages. */
export function drawRaces(drawer: TacticDrawer): Tactics {
  return { messageRules: drawer.drawAsynchrony(), timers: simultaneousTimers }
}

/**
 * Interrupts rounds, and loses the announcements of their results. The other servers must then
 * recover each decision from the votes that several rounds have left behind.
 */
export function drawHiddenDecisions(
  { random }: TacticDrawer,
  { broadcasts, announcements }: TrafficProfile,
): Tactics {
  // An announcement that is acknowledged looks like any other broadcast.
  const hiddenTypes =
    announcements.length > 0
      ? random.sample(announcements, random.pick([1, announcements.length]))
      : random.sample(broadcasts, random.pick([0, 1, 1]))
  return {
    rounds: {
      hiddenTypes,
      reaches: random.pick<Reach[]>([
        ['all', 'all', 'starter'],
        ['all', 'all', 'majority', 'starter', 'starter'],
        ['all', 'all', 'all', 'majority', 'minority', 'starter'],
      ]),
    },
    ...(random.chance(1, 2) && { timers: simultaneousTimers }),
  }
}

/**
 * Gives each round the smallest majority, so that two quorums often share just one server, and makes
 * the messages of consecutive rounds race.
 */
export function drawRacingQuorums({ random }: TacticDrawer): Tactics {
  return {
    rounds: {
      hiddenTypes: [],
      reaches: random.pick<Reach[]>([
        ['majority'],
        ['majority', 'majority', 'majority', 'minority'],
      ]),
    },
    staleMessages: { ...archiveOnly, overtakesOneIn: random.pick([1, 1, 3]) },
    ...(random.chance(1, 3) && { timers: simultaneousTimers }),
  }
}

function aimAtLeaders({ random, timeScale }: TacticDrawer) {
  const cooldown = timeScale * random.pick([0, 4, 8, 8])
  return { targets: ['busiest'], delayMax: 0, cooldown } as const
}

function drawIsolations(drawer: TacticDrawer): NemesisStrategy {
  return {
    ...drawer.drawOutages(true),
    kinds: drawer.drawKinds(['split'], ['isolation']),
    cooldown: drawer.timeScale * drawer.random.pick([1, 4, 8]),
  }
}

/** Crashes or wipes that follow their step at once, and end before the next message arrives. */
function drawQuickRestarts(drawer: TacticDrawer, steps: StepSelection): NemesisStrategy {
  const { latency } = drawer
  return {
    ...drawer.drawRestarts('frequent'),
    steps,
    kinds: drawer.drawKinds(['crash'], ['wipe']),
    durations: [Math.ceil(latency / 50), Math.ceil(latency / 3)],
    delayMax: 0,
    lastMessages: ['arrive'],
  }
}
