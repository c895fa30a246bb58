import { equal } from '../../simulator/data/equal.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Decision } from '../problems/atomic-commit.ts'
import type { SiteReport, UndecidedStatus } from './messages.ts'

/** The rules of three-phase commit that planted bugs override. */
export interface ThreePhaseCommitRules {
  /**
   * Whether a coordinator may commit while `missing` sites have not acknowledged the pre-commit.
   */
  readonly mayCommit: (missing: number) => boolean
  /** What a coordinator decides when acknowledgements do not come in time. */
  readonly withoutAcks: () => Decision
  /** Whether a participant may abort by itself when its coordinator is silent. */
  readonly mayAbortAlone: (status: UndecidedStatus) => boolean
  /** The termination rule: the decision when no operational site has decided. */
  readonly terminate: (statuses: readonly UndecidedStatus[]) => Decision
  /**
   * Given the reports of the `recovered` sites and all of a transaction's sites (`processes`),
   * returns those whose reports count after a total failure, or `null` if more must recover first.
   */
  readonly lastToFail: (
    recovered: Readonly<Record<NodeId, SiteReport>>,
    processes: readonly NodeId[],
  ) => readonly NodeId[] | null
}

export const rules: ThreePhaseCommitRules = {
  mayCommit: (missing) => missing === 0,
  // Sites that did not acknowledge have failed, so every operational site is committable.
  withoutAcks: () => 'commit',
  mayAbortAlone: () => false,
  // Termination rules TR3 and TR4 (Bernstein, Hadzilacos & Goodman 1987, §7.5).
  terminate: (statuses) => (statuses.includes('committable') ? 'commit' : 'abort'),
  /**
   * Returns a group of recovered sites whose UP sets (the sites that each believed had not failed)
   * all equal that group: they were the last to fail, and the group is unique. Failing that,
   * returns all sites once all have recovered, since then none has decided. It is unsafe to
   * terminate as soon as the intersection of the known UP sets has recovered: two sites may have
   * heard from different peers and decide differently.
   */
  lastToFail(recovered, processes) {
    // Every UP set lists its sites in the order in which they would coordinate.
    const isLastGroup = (up: readonly NodeId[]) =>
      up.every((id) => recovered[id] !== undefined && equal(recovered[id].up, up))
    for (const id of processes) {
      const up = recovered[id]?.up
      if (up !== undefined && isLastGroup(up)) return up
    }
    return processes.every((id) => recovered[id] !== undefined) ? processes : null
  },
}
