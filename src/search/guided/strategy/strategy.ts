/**
 * Chooses the strategy of each guided run (a run that observes the nodes and aims its faults). This
 * is swarm testing (Groce et al., ISSTA 2012): a tactic that exposes one bug may mask another, so
 * each run has at most three strategies, with its own parameters. The strategies that suit the
 * scenario take turns, so that even a short search tries them all.
 */
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { FaultModel } from '../../fault-model/fault-model.ts'
import type { StepAim } from '../glue/step-aimer.ts'
import type { LossyPartitionStrategy } from '../lossy-partition.ts'
import { drawDuration } from '../run-context.ts'
import {
  drawFailovers,
  drawHeldMessages,
  drawHiddenDecisions,
  drawInterruptedBroadcasts,
  drawMessagesAcrossCuts,
  drawRaces,
  drawRacingQuorums,
  drawRacingRestarts,
  drawRareSteps,
  drawRepeatedMessages,
  drawRestartsAtFailovers,
  drawRestartsDuringDelays,
  drawStaleMessages,
  outageKinds,
} from './focused-tactics.ts'
import { TacticDrawer, type Tactics } from './tactic-drawer.ts'
import type { TrafficProfile } from './traffic-profile.ts'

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

interface Phase extends Tactics {
  /** When it ends, in µs. */
  readonly until: Micros
}

/** Draws the tactics for a whole run; `mixed` draws them again for each phase. */
export type StrategyKind = ((drawer: TacticDrawer) => Tactics) | 'mixed'

const combinedTurnsMax = 16

/** How often each aim has a turn while the other strategies have theirs once. */
const turnsPerAim = 3
/** The most aimed runs for each other run. */
const aimedRatioMax = 2

/**
 * Lists the kinds of strategy that can act on the scenario, in the order of their turns.
 * @param isSuite A suite has too few guided runs for held messages and combinations.
 */
export function listTurns(
  faultModel: FaultModel,
  traffic: TrafficProfile,
  isSuite = false,
): StrategyKind[] {
  const turns = listTurnsOfMix(faultModel, traffic, isSuite)
  if (traffic.horizon === undefined || !traffic.settlesEarly) return addAimedTurns(turns, traffic)
  // A short inline test may make one decision or several, and neither mix is best for both.
  const others = listTurnsOfMix(faultModel, { ...traffic, settlesEarly: false }, isSuite)
  return turns.flatMap((kind, index) => [kind, others[index % others.length]!])
}

/**
 * Spreads runs that crash the glue at one kind of step among the other turns, which keep their order.
 * The less glue a system has, the fewer of its runs they take.
 */
function addAimedTurns(turns: StrategyKind[], { glueSteps }: TrafficProfile): StrategyKind[] {
  const aims = (['crash before', 'crash after'] as const).flatMap((action) =>
    glueSteps.map((step) => aimAt({ step, action })),
  )
  if (aims.length === 0) return turns
  const repeat = (kinds: StrategyKind[], count: number) =>
    Array.from({ length: count }, () => kinds).flat()
  const aimed = repeat(aims, turnsPerAim)
  return interleave([
    repeat(turns, Math.ceil(aimed.length / (aimedRatioMax * turns.length))),
    aimed,
  ])
}

/** Returns the strategy of an aimed run. */
export function aimAt(target: StepAim): StrategyKind {
  const aim = () => ({ aim: target })
  return aim
}

function listTurnsOfMix(
  faultModel: FaultModel,
  traffic: TrafficProfile,
  isSuite: boolean,
): StrategyKind[] {
  const crashes = faultModel.templates.allows('crash') || faultModel.templates.allows('wipe')
  const isCluster = faultModel.context.nodes.length > 1
  const isolates = isCluster && faultModel.templates.allows('isolation')
  const failsOver = isCluster && outageKinds.some((kind) => faultModel.templates.allows(kind))
  const reorders = traffic.hasDatagrams && faultModel.deliveries.canDisturbMessages
  const holdsMessages = !isSuite && traffic.hasDatagrams && faultModel.deliveries.canReorderMessages
  const { broadcasts, announcements, settlesEarly } = traffic
  const hasRounds = reorders && broadcasts.length > 0 && !faultModel.templates.limitsPartitions
  const hideDecisions = (drawer: TacticDrawer) => drawHiddenDecisions(drawer, traffic)
  // A bug in the recovery of a decision takes several rounds, so few runs hit it.
  const recoveryTurns = settlesEarly ? 60 : 14
  const shares: Share[] = [
    ['mixed', true, reorders ? 2 : 3],
    [drawRestartsAtFailovers, crashes && isolates, reorders ? 4 : 3],
    [drawRestartsDuringDelays, crashes && reorders, 3],
    [drawFailovers, failsOver, holdsMessages ? 12 : 4],
    [drawStaleMessages, isolates && reorders, 2],
    [drawHeldMessages, holdsMessages, 3],
    [drawRepeatedMessages, holdsMessages, 7],
    [drawMessagesAcrossCuts, isolates && reorders, 3],
    [drawRacingRestarts, crashes, 2],
    // Without datagrams, recovery is most of what can go wrong.
    [drawRareSteps, crashes, reorders ? 2 : 6],
    // If a protocol makes just one decision, only the delivery of its first messages matters.
    [hideDecisions, hasRounds, announcements.length > 0 ? recoveryTurns : 2],
    [drawRacingQuorums, hasRounds, 3],
    [drawRaces, reorders, settlesEarly ? 80 : 3],
    [drawInterruptedBroadcasts, crashes && reorders, settlesEarly ? 40 : 1],
  ]
  const single = spreadTurns(shares)
  const combine = (drawer: TacticDrawer) => drawCombination(drawer, single)
  const combinedTurns = Math.min(combinedTurnsMax, Math.floor(single.length / 2))
  return spreadTurns([...shares, [combine, !isSuite, combinedTurns]])
}

/** A kind of strategy, whether it applies, and its number of turns. */
type Share = readonly [kind: StrategyKind, applies: boolean, count: number]

function spreadTurns(shares: readonly Share[]): StrategyKind[] {
  return interleave(shares.map(([kind, applies, count]) => Array(applies ? count : 0).fill(kind)))
}

/** Merges lists so that each is spread evenly over the result. */
function interleave(lists: readonly (readonly StrategyKind[])[]): StrategyKind[] {
  const turns = lists.flatMap((kinds) =>
    kinds.map((kind, turn) => ({ kind, position: turn / kinds.length })),
  )
  return turns.sort((a, b) => a.position - b.position).map(({ kind }) => kind)
}

/**
 * Draws two or three strategies. All their nemeses act, and the last of each other tactic. Chance
 * decides between held messages and the tactics that they exclude.
 */
function drawCombination(drawer: TacticDrawer, turns: readonly StrategyKind[]): Tactics {
  const { random } = drawer
  const parts = random
    .sample(turns, random.pick([2, 2, 3]))
    .map((kind) => (kind === 'mixed' ? drawMixedTactics(drawer, false) : kind(drawer)))
  const nemeses = parts.flatMap((part) => part.nemeses ?? [])
  const { heldMessages, ...others }: Tactics = Object.assign({}, ...parts, { nemeses })
  const { staleMessages, messageRules, ...compatible } = others
  const hasConflict = staleMessages !== undefined || messageRules !== undefined
  if (heldMessages === undefined || (hasConflict && random.chance(1, 2))) return others
  return { ...compatible, heldMessages }
}

/** @param end The time in µs by which faults must end; 0 for no tactics at all. */
export function drawStrategy(
  kind: StrategyKind,
  random: Random,
  faultModel: FaultModel,
  end: Micros,
): Strategy {
  // Messages across cuts need short outages, so that several fit into the longest message delay.
  const timeScaleMax = end / (kind === drawMessagesAcrossCuts ? 48 : 12)
  const timeScale = drawDuration(random, 12 * faultModel.deliveries.typicalLatency, timeScaleMax)
  const common = {
    timeScale,
    keepsBackgroundFaults: end === 0,
    allowsRecovery: random.chance(1, 3),
    crashesOneNode: random.chance(kind === drawRestartsAtFailovers ? 2 : 1, 4),
  }
  if (end === 0) return { ...common, lossyPartition: null, phases: [] }
  const drawer = new TacticDrawer(random, faultModel, timeScale)
  if (kind !== 'mixed') {
    const tactics = addSlowdowns(drawer, kind(drawer))
    // Late messages need lossy partitions, because they would not get past `partition` faults.
    const lossyPartition =
      (tactics.staleMessages ?? tactics.heldMessages) ? drawer.drawLossyPartition() : null
    return { ...common, lossyPartition, phases: [{ until: end, ...tactics }] }
  }
  const keepsBackgroundFaults = random.chance(1, 4)
  const lossyPartition =
    !keepsBackgroundFaults && random.chance(5, 6) ? drawer.drawLossyPartition() : null
  const phaseEnds = Array.from({ length: random.pick([0, 2, 5]) }, () => random.int(0, end))
  return {
    ...common,
    keepsBackgroundFaults,
    lossyPartition,
    phases: [...phaseEnds.sort((a, b) => a - b), end].map((until) => {
      const tactics = drawMixedTactics(drawer, lossyPartition !== null)
      // The background faults include as many slowdowns as a run may have.
      return { until, ...(keepsBackgroundFaults ? tactics : addSlowdowns(drawer, tactics)) }
    }),
  }
}

/** Slowdowns join most runs with nemeses, and replace those whose faults the scenario lacks. */
function addSlowdowns(drawer: TacticDrawer, tactics: Tactics): Tactics {
  const { nemeses } = tactics
  if (nemeses === undefined || !drawer.faultModel.templates.allows('slow')) return tactics
  const isReplacement = nemeses.length > 0 && nemeses.every(({ kinds }) => kinds.length === 0)
  if (drawer.random.chance(1, 3) && !isReplacement) return tactics
  return { ...tactics, nemeses: [...nemeses, drawer.drawSlowdowns()] }
}

// Random combinations of tactics, for bugs that need what no focused strategy combines: pauses,
// clogs, clock faults, or one family of faults after another.

/** The main tactic of a phase. It is intense, and the others join it at random. */
type Theme = 'restarts' | 'rare steps' | 'failovers' | 'message rules' | 'stale messages'

/** The percentage of phases of each theme that have outages: faults that outlast a timeout. */
const outagePercent: Readonly<Record<Theme, number>> = {
  restarts: 20,
  'rare steps': 20,
  failovers: 100,
  'message rules': 50,
  'stale messages': 85,
}

/** Draws the tactics for one phase of a run. */
function drawMixedTactics(drawer: TacticDrawer, allowsStaleMessages: boolean): Tactics {
  const { random } = drawer
  if (random.chance(1, 7)) return drawRaces(drawer)
  const themes: Theme[] = ['restarts', 'rare steps', 'failovers', 'message rules']
  if (allowsStaleMessages) themes.push('stale messages', 'stale messages')
  const theme = random.pick(themes)
  const isEnabled = (mainTheme: Theme, percent: number) =>
    theme === mainTheme || random.chance(percent, 100)
  const hasRestarts = theme === 'rare steps' || isEnabled('restarts', 40)
  const hasOutages = random.chance(outagePercent[theme], 100)
  return {
    nemeses: [
      ...(hasRestarts ? [drawer.drawRestarts(theme === 'restarts' ? 'frequent' : 'rare')] : []),
      ...(hasOutages ? [drawer.drawOutages(theme === 'failovers')] : []),
    ],
    ...(isEnabled('message rules', 40) && { messageRules: drawer.drawMessageRules() }),
    ...(allowsStaleMessages &&
      isEnabled('stale messages', 40) && { staleMessages: drawer.drawStaleMessages() }),
    ...(isEnabled('restarts', 60) && {
      timers: {
        distinctDelays: theme === 'restarts' ? 1 : random.pick([1, 1, 2, 4]),
        unalignedOneIn: random.pick([8, 16]),
      },
    }),
  }
}
