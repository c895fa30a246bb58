import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { RunKind } from '../runs/run-kinds.ts'

/** The runs that violate the same property, or throw the same type of error in the same place. */
export interface DistinctFailure {
  readonly count: number
  /** That of the shortest run. */
  readonly violation: Violation
  /** The shortest few, which shrink best, from the shortest on. */
  readonly runs: readonly Run[]
  /** The kind of run that found it. */
  readonly kind: RunKind
}

const shortestRunsMax = 5

/** Groups the failing runs of a campaign. */
export class DistinctFailures {
  private readonly byIdentity = new Map<string, DistinctFailure>()

  add(run: Run, violation: Violation, kind: RunKind): void {
    const identity = identifyFailure(violation)
    const known = this.byIdentity.get(identity)
    const runs = [...(known?.runs ?? []), run].sort(byLength).slice(0, shortestRunsMax)
    this.byIdentity.set(identity, {
      count: (known?.count ?? 0) + 1,
      violation: runs[0] === run ? violation : known!.violation,
      runs,
      kind,
    })
  }

  /** From the shortest on. */
  list(): DistinctFailure[] {
    return [...this.byIdentity.values()].sort((a, b) => byLength(a.runs[0]!, b.runs[0]!))
  }
}

function byLength(a: Run, b: Run): number {
  return a.events - b.events
}
