/**
 * Chooses the strategy of each guided run (a run that observes the nodes and aims its faults). This
 * is swarm testing (Groce et al., ISSTA 2012): a tactic that exposes one bug masks another, so each
 * run enables only some, with its own parameters. The strategies that suit the scenario take turns,
 * so that even a short search tries them all.
 */
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AllowedFaults } from '../allowed-faults.ts'
import type { LossyPartitionStrategy } from '../lossy-partition.ts'
import { drawDuration } from '../run-context.ts'
import {
  drawDeadSenders,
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
  drawTimedFailovers,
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

const largeClusterSize = 5

/**
 * Lists the kinds of strategy that can act on the scenario, in the order of their turns.
 * @param isSuite A suite has too few guided runs for held messages and timed failovers.
 */
export function listTurns(
  allowedFaults: AllowedFaults,
  traffic: TrafficProfile,
  isSuite = false,
): StrategyKind[] {
  const crashes = allowedFaults.allows('crash')
  const { nodes, clients = [] } = allowedFaults.context
  const isCluster = nodes.length > 1
  const isolates = isCluster && allowedFaults.allows('isolation')
  const reorders = traffic.hasDatagrams && allowedFaults.deliveries.canDisturbMessages
  const holdsMessages =
    !isSuite && traffic.hasDatagrams && allowedFaults.deliveries.canReorderMessages
  const { broadcasts, announcements, settlesEarly } = traffic
  const hasRounds = reorders && broadcasts.length > 0 && !allowedFaults.deliveries.limitsPartitions
  const hideDecisions = (drawer: TacticDrawer) => drawHiddenDecisions(drawer, traffic)
  // Held messages reduce the share of failovers, of which a large cluster with clients needs many.
  const needsMoreFailovers =
    holdsMessages && !settlesEarly && nodes.length >= largeClusterSize && clients.length > 0
  // A bug in the recovery of a decision takes several rounds, so few runs hit it.
  const recoveryTurns = settlesEarly ? 60 : 14
  // Each entry has a kind, whether it applies, and its number of turns.
  const shares: [StrategyKind, boolean, number][] = [
    ['mixed', true, reorders ? 2 : 3],
    [drawRestartsAtFailovers, crashes && isolates, reorders ? 4 : 3],
    [drawRestartsDuringDelays, crashes && reorders, 3],
    [drawFailovers, isCluster && outageKinds.some((kind) => allowedFaults.allows(kind)), 4],
    [drawTimedFailovers, needsMoreFailovers && allowedFaults.allows('split'), 5],
    [drawStaleMessages, isolates && reorders, 2],
    [drawHeldMessages, holdsMessages, 5],
    [drawRepeatedMessages, holdsMessages, 5],
    [drawMessagesAcrossCuts, isolates && reorders, 3],
    [drawRacingRestarts, crashes, 2],
    // Without datagrams, recovery is most of what can go wrong.
    [drawRareSteps, crashes, reorders ? 2 : 6],
    [drawDeadSenders, crashes && reorders, 2],
    // If a protocol makes just one decision, only the delivery of its first messages matters.
    [hideDecisions, hasRounds, announcements.length > 0 ? recoveryTurns : 2],
    [drawRacingQuorums, hasRounds, 3],
    [drawRaces, reorders, settlesEarly ? 80 : 3],
    [drawInterruptedBroadcasts, crashes && reorders, settlesEarly ? 40 : 1],
  ]
  const turns = shares.flatMap(([kind, applies, count]) =>
    applies ? Array.from({ length: count }, (_, turn) => ({ kind, position: turn / count })) : [],
  )
  return turns.sort((a, b) => a.position - b.position).map(({ kind }) => kind)
}

/** @param end The time in µs by which faults must end; 0 for no tactics at all. */
export function drawStrategy(
  kind: StrategyKind,
  random: Random,
  allowedFaults: AllowedFaults,
  end: Micros,
): Strategy {
  // Messages across cuts need short outages, so that several fit into the longest message delay.
  const timeScaleMax = end / (kind === drawMessagesAcrossCuts ? 48 : 12)
  const timeScale = drawDuration(random, 12 * allowedFaults.deliveries.typicalLatency, timeScaleMax)
  const common = {
    timeScale,
    keepsBackgroundFaults: end === 0,
    allowsRecovery: random.chance(1, 3),
    crashesOneNode: random.chance(kind === drawRestartsAtFailovers ? 2 : 1, 4),
  }
  if (end === 0) return { ...common, lossyPartition: null, phases: [] }
  const drawer = new TacticDrawer(random, allowedFaults, timeScale)
  if (kind !== 'mixed') {
    const tactics = kind(drawer)
    // Late messages need lossy partitions, because they would not get past `partition` faults.
    const lossyPartition =
      (tactics.staleMessages ?? tactics.heldMessages) ? drawer.drawLossyPartition() : null
    return { ...common, lossyPartition, phases: [{ until: end, ...tactics }] }
  }
  const lossyPartition = random.chance(3, 4) ? drawer.drawLossyPartition() : null
  const phaseEnds = Array.from({ length: random.pick([0, 2, 5]) }, () => random.int(0, end))
  return {
    ...common,
    keepsBackgroundFaults: lossyPartition === null && random.chance(1, 3),
    lossyPartition,
    phases: [...phaseEnds.sort((a, b) => a - b), end].map((until) => ({
      until,
      ...drawMixedTactics(drawer, lossyPartition !== null),
    })),
  }
}

// Random combinations of tactics, for bugs that need what no focused strategy combines: pauses,
// wipes, clogs, clock faults, or one family of faults after another.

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
