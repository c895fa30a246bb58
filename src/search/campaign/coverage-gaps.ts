import { groupBy, sumBy } from '../../simulator/data/collections.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type {
  FaultCoverageKind,
  FaultCoveragePoint,
} from '../../simulator/simulation/faults/fault-coverage.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** With fewer opportunities than this, a missed coverage point is probably just bad luck. */
const opportunitiesMin = 100
/** Keeps the report short. */
const warningsMax = 2
const namesMax = 3

/**
 * Returns warnings for fault coverage points that were never hit despite many opportunities, most
 * important first. Applies only to scenarios with fault generators, because explicitly scheduled
 * faults are timed deliberately.
 *
 * A coverage point is a risky situation, such as a crash during a disk write. `danger` is its type,
 * `kind` the node kind and `what` the field or message type. `met` counts hits, and `chances`
 * opportunities.
 */
export function describeCoverageGaps(
  { faults, violates }: Scenario,
  points: readonly FaultCoveragePoint[],
): Diagnostic[] {
  if (violates.length > 0 || !faults.some((source) => 'generate' in source)) return []
  const missed = points
    .filter(({ met, chances }) => met === 0 && chances >= opportunitiesMin)
    .sort(
      (a, b) =>
        priorityOrder.indexOf(a.danger) - priorityOrder.indexOf(b.danger) || b.chances - a.chances,
    )
  const groups = groupBy(missed, ({ danger, kind }) => `${danger}/${kind}`)
  return [...groups.values()].slice(0, warningsMax).map((group) => {
    const { danger, kind, chances } = group[0]!
    const names = group.map(({ what }) => `'${what}'`)
    const message = warningFormatters[danger](
      kind,
      joinPhrases(names.slice(0, namesMax), 'or'),
      chances,
    )
    return { code: 'coverage-gap', subject: `${kind}/${danger}`, message }
  })
}

/** The warning text for each type of coverage point, in order of importance. */
const warningFormatters: Readonly<
  Record<FaultCoverageKind, (kind: string, subject: string, chances: number) => string>
> = {
  'operation after': () => 'no client invoked an operation after the faults had ended',
  'operation struck': (_, __, chances) =>
    `no fault was injected while a client operation was pending (${chances} faults)`,
  'field kept': (kind, subject, chances) =>
    `no ${kind} restarted with data in ${subject} (${chances} restarts), so its persistence was not tested`,
  'write lost': (kind, _, chances) =>
    `no ${kind} crashed while it was writing to its disk (${chances} crashes)`,
  'message behind': (kind, subject, chances) =>
    `no ${kind} crashed just after it had sent ${subject} (${chances} crashes)`,
  'message from before': (kind, _, chances) =>
    `no message in flight to a ${kind} when it crashed arrived after its restart (${chances} restarts)`,
}

const priorityOrder = /* @__PURE__ */ Object.keys(warningFormatters)

/**
 * Sums the counts of each coverage point. The result is sorted by name, so it does not depend on
 * merge order.
 */
export function mergeFaultCoverage(
  lists: readonly (readonly FaultCoveragePoint[])[],
): FaultCoveragePoint[] {
  const groups = groupBy(lists.flat(), ({ danger, kind, what }) => `${danger}/${kind}/${what}`)
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, points]) => ({
      ...points[0]!,
      met: sumBy(points, ({ met }) => met),
      chances: sumBy(points, ({ chances }) => chances),
    }))
}
