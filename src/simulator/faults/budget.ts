import { countBy, sum } from '../data/collections.ts'
import type { Micros } from '../kernel/time.ts'
import { listCutPairs, type NodePair } from '../network/partition.ts'
import type { Fault, TimedFault } from './fault.ts'
import { type FaultGenerator, type GeneratorContext, sortByTime } from './generator.ts'
import { defaultGrace } from './operational-faults.ts'
import { defaultLocation, expandOutage, type Locate, type LocationKind } from './outage.ts'
import { getEndTime } from './recovery.ts'

/** Limits how many nodes faults may take down at once. */
export interface Budget {
  /**
   * The maximum number of nodes that are down at once. A node is down while crashed, wiped, paused
   * or upgrading, and from a `full` or `fsync-fails` disk fault until the following `restart`.
   */
  readonly atMost: number
  /**
   * Also count nodes that partitions or clogs (links that hold messages back) leave without two-way
   * links to a running majority. Off by default, because safety must not depend on the network and
   * liveness is checked after healing.
   * @defaultValue false
   */
  readonly countPartitions?: boolean
}

/**
 * `by` is the kind of failure domain (machine, rack or site) that a generator targets. It
 * determines the default budget.
 */
interface LocationScope {
  readonly by?: LocationKind | undefined
}

/**
 * The most nodes that can fail while a majority of `count` survives; at least 1, so that faults
 * also occur in clusters of two.
 */
export function minority(count: number): number {
  return Math.max(1, Math.floor((count - 1) / 2))
}

/**
 * Returns the faults of a schedule that stay within the budget, sorted by time. Faults with no
 * effect, such as crashing a crashed node, are dropped too. A node counts as down at the instant it
 * recovers, because a fault at that instant is applied first.
 * @param counted The only nodes that count against the budget.
 */
export function filterByBudget(
  schedule: readonly TimedFault[],
  nodes: readonly string[],
  budget: Budget,
  locate: Locate = defaultLocation,
  counted?: readonly string[],
): TimedFault[] {
  const tracker = new DownNodeTracker(nodes, budget, locate, counted)
  return sortByTime(schedule).filter(({ at, fault }) => tracker.tryApply(at, fault))
}

type BudgetFilter = (schedule: readonly TimedFault[], context: GeneratorContext) => TimedFault[]

/** The nodes that a generator names. By default, a majority of them keeps running too. */
interface NamedNodes extends LocationScope {
  readonly nodes?: readonly string[] | undefined
}

const namedNodesByFilter = new WeakMap<BudgetFilter, readonly NamedNodes[]>()

/**
 * Creates a generator's budget filter. The default budget is a minority of the nodes or, with `by`,
 * of the locations.
 * @param parts The generators that it combines.
 */
export function createBudgetFilter(
  budget: Partial<Budget> & NamedNodes,
  parts: readonly FaultGenerator[] = [],
): BudgetFilter {
  const { atMost, by, countPartitions = false } = budget
  const inherited = parts.flatMap(({ within }) => (within && namedNodesByFilter.get(within)) ?? [])
  const groups = atMost === undefined ? [budget, ...inherited].filter(({ nodes }) => nodes) : []
  const filter: BudgetFilter = (schedule, { nodes, locate = defaultLocation }) =>
    groups.reduce(
      (faults, group) => {
        const limit = { atMost: countMinority(group.nodes!, group.by, locate), countPartitions }
        return filterByBudget(faults, nodes, limit, locate, group.nodes)
      },
      filterByBudget(
        schedule,
        nodes,
        { atMost: atMost ?? countMinority(nodes, by, locate), countPartitions },
        locate,
      ),
    )
  namedNodesByFilter.set(filter, groups)
  return filter
}

/**
 * Counts the nodes in a minority of the nodes or, with `by`, in a minority of the locations, taking
 * the largest ones.
 */
export function countMinority(
  nodes: readonly string[],
  by?: LocationKind,
  locate: Locate = defaultLocation,
): number {
  if (by === undefined) return minority(nodes.length)
  const counts = countBy(nodes, (node) => locate(node)[by])
  const largest = [...counts.values()].sort((a, b) => b - a).slice(0, minority(counts.size))
  return sum(largest)
}

/** Tracks which nodes are down while a schedule is scanned in time order. */
class DownNodeTracker {
  /** When each stopped node recovers, in µs. */
  private readonly stopped = new Map<string, Micros>()
  private readonly paused = new Map<string, Micros>()
  /**
   * Nodes with a disk fault that may stop them, and when it ends. They count as down until a later
   * `restart`.
   */
  private readonly failingDisks = new Map<string, Micros>()
  private linkCuts: { readonly pairs: readonly NodePair[]; readonly until: Micros }[] = []
  private readonly nodes: readonly string[]
  private readonly budget: Budget
  private readonly locate: Locate
  private readonly counted: readonly string[] | undefined

  constructor(
    nodes: readonly string[],
    budget: Budget,
    locate: Locate,
    counted?: readonly string[],
  ) {
    this.counted = counted
    this.nodes = nodes
    this.budget = budget
    this.locate = locate
  }

  /** Applies the fault and returns true, unless it would exceed the budget or have no effect. */
  tryApply(at: Micros, fault: Fault): boolean {
    this.expireBefore(at)
    const until = getEndTime({ at, fault })
    switch (fault.type) {
      case 'crash':
      case 'wipe':
      case 'kill':
      case 'database':
        return this.tryStop(fault.node, until)
      case 'deploy':
        return this.tryStop(fault.node, at + (fault.grace ?? defaultGrace) + (fault.lasts ?? 0))
      case 'upgrade':
        return this.tryStop(fault.node, at + (fault.lasts ?? 0))
      case 'pause':
        return (
          !this.stopped.has(fault.node) &&
          !this.paused.has(fault.node) &&
          this.tryMarkDown(fault.node, this.paused, until)
        )
      case 'disk':
        return (
          (fault.fault !== 'full' && fault.fault !== 'fsync-fails') ||
          this.tryFailDisk(fault.node, until)
        )
      case 'restart': {
        const repaired =
          (this.failingDisks.get(fault.node) ?? at) < at && this.failingDisks.delete(fault.node)
        return this.stopped.delete(fault.node) || repaired
      }
      case 'resume':
        return this.paused.delete(fault.node)
      case 'partition':
        return this.tryCutLinks(listCutPairs(fault.cut, this.nodes), until)
      case 'clog':
        return this.tryCutLinks(
          fault.from.flatMap((from) => fault.to.map((to): NodePair => [from, to])),
          until,
        )
      case 'heal':
        this.linkCuts = []
        return true
      case 'outage':
        return this.tryApplyOutage(at, expandOutage(fault, this.nodes, this.locate))
      case 'disconnect':
      case 'slow':
      case 'degrade':
      case 'delay':
      case 'clockJump':
      case 'clockDrift':
      // A page cache flush or a Node.js runtime quirk takes no node down.
      case 'writeBack':
      case 'runtime':
      // Planned membership changes do not count against the budget.
      case 'add':
      case 'remove':
      // Neither does an attacker's tampering with messages.
      case 'replay':
      case 'alter':
      case 'forge':
      // The time of a call is not known before the run.
      case 'call':
        return true
      default:
        return fault satisfies never
    }
  }

  /**
   * Applies all faults of an outage or none, skipping nodes that are already down. Fails if none
   * has an effect.
   */
  private tryApplyOutage(at: Micros, parts: readonly Fault[]): boolean {
    const { stopped, paused } = this
    const effective = parts.filter(
      (part) =>
        !('node' in part) ||
        !(stopped.has(part.node) || (part.type === 'pause' && paused.has(part.node))),
    )
    return (
      effective.length > 0 && this.applyAtomically(effective, (part) => this.tryApply(at, part))
    )
  }

  /** A disk fault may stop every node on the machine. */
  private tryFailDisk(node: string, until: Micros): boolean {
    const { failingDisks, locate, nodes } = this
    const { machine } = locate(node)
    const colocated = nodes.filter((other) => other !== node && locate(other).machine === machine)
    return this.applyAtomically([node, ...colocated], (candidate) =>
      this.tryMarkDown(candidate, failingDisks, Math.max(until, failingDisks.get(candidate) ?? 0)),
    )
  }

  private applyAtomically<Part>(parts: readonly Part[], apply: (part: Part) => boolean): boolean {
    const saved = [this.stopped, this.paused, this.failingDisks].map(
      (down) => [down, [...down]] as const,
    )
    if (parts.every(apply)) return true
    for (const [recoveryTimes, before] of saved) {
      recoveryTimes.clear()
      for (const [node, until] of before) recoveryTimes.set(node, until)
    }
    return false
  }

  private expireBefore(at: Micros): void {
    for (const recoveryTimes of [this.stopped, this.paused])
      for (const [node, until] of recoveryTimes) if (until < at) recoveryTimes.delete(node)
    this.linkCuts = this.linkCuts.filter(({ until }) => until >= at)
  }

  private tryStop(node: string, until: Micros): boolean {
    if (this.stopped.has(node) || !this.tryMarkDown(node, this.stopped, until)) return false
    this.paused.delete(node)
    return true
  }

  private tryMarkDown(node: string, recoveryTimes: Map<string, Micros>, until: Micros): boolean {
    const before = recoveryTimes.get(node)
    recoveryTimes.set(node, until)
    if (this.isWithinBudget()) return true
    if (before === undefined) recoveryTimes.delete(node)
    else recoveryTimes.set(node, before)
    return false
  }

  private tryCutLinks(pairs: readonly NodePair[], until: Micros): boolean {
    if (!this.budget.countPartitions) return true
    this.linkCuts.push({ pairs, until })
    if (this.isWithinBudget()) return true
    this.linkCuts.pop()
    return false
  }

  private isWithinBudget(): boolean {
    const down = new Set([
      ...this.stopped.keys(),
      ...this.paused.keys(),
      ...this.failingDisks.keys(),
    ])
    const isolatedCount = this.linkCuts.length === 0 ? 0 : this.countWithoutMajority(down)
    const downCount = this.counted?.filter((node) => down.has(node)).length ?? down.size
    return downCount + isolatedCount <= this.budget.atMost
  }

  /** Counts running nodes that lack two-way links to a running majority (including themselves). */
  private countWithoutMajority(down: ReadonlySet<string>): number {
    const cut = new Set(
      this.linkCuts.flatMap(({ pairs }) => pairs.map(([from, to]) => `${from}>${to}`)),
    )
    const members = this.counted ?? this.nodes
    const running = members.filter((node) => !down.has(node))
    const countReachable = (node: string) =>
      running.filter((peer) => !cut.has(`${node}>${peer}`) && !cut.has(`${peer}>${node}`)).length
    return running.filter((node) => countReachable(node) * 2 <= members.length).length
  }
}
