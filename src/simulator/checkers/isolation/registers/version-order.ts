import { appendTo, mapToIndexes } from '../../../data/collections.ts'
import type { History } from '../../history.ts'
import { describeFinding, formatItem } from '../explanations.ts'
import type { Findings } from '../findings.ts'
import { CycleSearch, type SearchBudget } from '../graph/cycle-search.ts'
import {
  CONTINUATION,
  DependencyGraphBuilder,
  subgraph,
  TargetTree,
  WW,
} from '../graph/dependency-graph.ts'
import {
  findStronglyConnectedComponents,
  listCyclicComponents,
} from '../graph/strongly-connected-components.ts'
import type { Transactions } from '../transaction.ts'
import type { WriteRegistry } from '../write-registry.ts'
import {
  type Assumption,
  inferFromSequentialKeys,
  inferFromWritesFollowReads,
  type KeyAccess,
  orderVersionsByRealTime,
  type RealTimeVersions,
  type VersionStep,
} from './register-versions.ts'

/**
 * The known partial order of the versions of each key. A step is the evidence that one version
 * precedes another: the rule that implies it (`source`) and the transactions involved (`shownBy`).
 */
export class VersionOrder {
  readonly steps: readonly VersionStep[]
  /** By key; `null` unless the key is assumed to be linearizable. */
  readonly realTime: readonly (RealTimeVersions | null)[]
  private readonly stepsByPredecessor = new Map<number, VersionStep[]>()

  constructor(steps: readonly VersionStep[], realTime: readonly (RealTimeVersions | null)[]) {
    this.steps = steps
    this.realTime = realTime
    for (const step of steps) {
      appendTo(this.stepsByPredecessor, step.before, step)
    }
  }

  /** Returns a copy with additional steps. */
  withSteps(steps: readonly VersionStep[]): VersionOrder {
    return new VersionOrder([...this.steps, ...steps], this.realTime)
  }

  /** Returns the direct evidence that `before` precedes `after`, if any. */
  step(key: number, before: number, after: number): VersionStep | undefined {
    const known = this.stepsByPredecessor.get(before)?.find((step) => step.after === after)
    return known ?? this.realTime[key]?.step(before, after)
  }
}

/**
 * Orders the versions of every register by applying one assumption at a time (as in Elle's
 * rw_register). An assumption that makes a key's versions cyclic is reported as `cyclic-versions`
 * and dropped for that key.
 * @param initialVersions the initial version of each register.
 */
export function orderVersions(
  transactions: Transactions,
  registry: WriteRegistry,
  accessesByKey: readonly (readonly KeyAccess[])[],
  initialVersions: readonly number[],
  assumptions: readonly Assumption[],
  budget: SearchBudget,
  findings: Findings,
): VersionOrder {
  const history = transactions.operations
  const initialSteps: VersionStep[] = []
  for (const [version, key] of registry.keys.entries()) {
    const before = initialVersions[key]!
    if (before !== version)
      initialSteps.push({ key, before, after: version, source: 'initial-state', shownBy: [] })
  }
  const noRealTimeOrders: (RealTimeVersions | null)[] = accessesByKey.map(() => null)
  let order = new VersionOrder(initialSteps, noRealTimeOrders)
  for (const assumption of assumptions) {
    const steps =
      assumption === 'writes-follow-reads'
        ? inferFromWritesFollowReads(accessesByKey)
        : assumption === 'sequential-keys'
          ? inferFromSequentialKeys(history, accessesByKey)
          : []
    const realTime =
      assumption === 'linearizable-keys'
        ? accessesByKey.map((accesses, key) => orderVersionsByRealTime(history, key, accesses))
        : noRealTimeOrders
    const proposed = new VersionOrder([...order.steps, ...steps], realTime)
    const cyclicKeys = findCyclicKeys(transactions, registry, proposed, budget, findings)
    order = new VersionOrder(
      proposed.steps.filter(({ key, source }) => source !== assumption || !cyclicKeys.has(key)),
      proposed.realTime.map((versions, key) => (cyclicKeys.has(key) ? null : versions)),
    )
  }
  return order
}

function findCyclicKeys(
  transactions: Transactions,
  registry: WriteRegistry,
  order: VersionOrder,
  budget: SearchBudget,
  findings: Findings,
): ReadonlySet<number> {
  const graph = new DependencyGraphBuilder(registry.values.length)
  for (const { before, after } of order.steps) graph.add(before, after, WW)
  for (const versions of order.realTime) {
    if (versions === null) continue
    // Link each version to all later ones through a segment tree of helper vertices (waypoints),
    // which takes O(log n) edges per version.
    // A version precedes the first `countAfter(version)` entries of `latestFirst`.
    const targets = new TargetTree(graph, versions.latestFirst)
    const indexByVersion = mapToIndexes(versions.latestFirst)
    for (const [version, ownIndex] of indexByVersion)
      targets.addToPrefix(versions.countAfter(version), version, WW, [ownIndex])
  }
  // `CONTINUATION` edges lead out of those waypoints, so the search for cycles must follow them.
  const builtGraph = graph.build()
  const cyclicKeys = new Set<number>()
  for (const members of listCyclicComponents(
    findStronglyConnectedComponents(builtGraph, WW | CONTINUATION),
  )) {
    const key = registry.keys[members[0]!]!
    if (cyclicKeys.has(key)) continue
    cyclicKeys.add(key)
    // Look for a cycle of write-write edges alone (G0). The graph has no session or real-time
    // edges, so the order to add is 0 (none) and the `precedes` test is always false.
    const search = new CycleSearch(subgraph(builtGraph, members), () => false)
    const walk = search.findSmallest('G0', 0, budget).walk ?? search.findAnyCycle('G0', 0)!
    findings.add('cyclic-versions', () => {
      const steps = walk.map(({ from, to }) => order.step(key, members[from]!, members[to]!)!)
      return describeCyclicVersions(transactions, registry, key, steps)
    })
  }
  return cyclicKeys
}

function describeCyclicVersions(
  transactions: Transactions,
  registry: WriteRegistry,
  key: number,
  steps: readonly VersionStep[],
) {
  const members = [...new Set(steps.flatMap(({ shownBy }) => shownBy))].sort((a, b) => a - b)
  const names = new Map(members.map((member, i) => [member, `T${i + 1}`]))
  const details = steps.map((step, i) => {
    const versions = `${formatItem(registry.values[step.before])} came before ${formatItem(registry.values[step.after])}`
    const formatName = (transaction: number) => names.get(transaction)!
    return `${i === steps.length - 1 ? 'But ' : ''}${versions}, because ${describeEvidence(step, transactions.operations, formatName)}.`
  })
  return describeFinding(
    transactions,
    members,
    `cyclic-versions: the versions of ${formatItem(transactions.keys[key])} are ordered in a cycle.`,
    details.join('\n'),
  )
}

/** Describes why one version precedes another. */
export function describeEvidence(
  { source, shownBy }: VersionStep,
  history: History,
  formatName: (transaction: number) => string,
): string {
  const [first, second] = shownBy
  const verb = source === 'session' || source === 'real-time' ? 'wrote' : 'accessed'
  switch (source) {
    case 'initial-state':
      return 'the earlier one is the initial value'
    case 'writes-follow-reads':
      return `${formatName(first!)} read the former before it wrote the latter`
    case 'sequential-keys':
    case 'session':
      return `process ${history[first!]!.process} ${verb} the former in ${formatName(first!)} before the latter in ${formatName(second!)}`
    case 'linearizable-keys':
    case 'real-time':
      return `${formatName(first!)}, which ${verb} the former, returned before ${formatName(second!)}, which ${verb} the latter, was invoked`
    case 'search':
      return 'the opposite order gives an anomaly at least as severe'
    default:
      return source satisfies never
  }
}
