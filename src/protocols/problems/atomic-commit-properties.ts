import { type Micros, seconds } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'
import type { NodeView, Property } from '../../simulator/properties/property.ts'
import {
  type CommitProcess,
  commitAgreement,
  commitIfAllVotedYes,
  commitOnlyIfAllVotedYes,
  noReversal,
} from './atomic-commit.ts'
import { allDecideAfterRepair, nonBlocking } from './commit-progress.ts'
import { moneyConserved } from './ledger.ts'
import type { Balances } from './machines/bank.ts'

/** How long a process may stay undecided, in µs: `{ within }`, or the bare number. */
type Deadline = Micros | { readonly within?: Micros }

const checkWithin = is.time({ default: seconds(2), min: 0 })
const checkOptions = is.settings({ within: checkWithin })

function parseDeadline(
  deadline: Deadline | undefined,
  property: string,
): { readonly within: Micros } {
  if (typeof deadline !== 'number') return checkOptions(deadline, `${property}()`)
  return {
    within: deadline === Infinity ? deadline : checkWithin(deadline, `${property}(within)`),
  }
}

export interface CommitProperties {
  readonly agreement: Property
  readonly noReversal: Property
  readonly commitOnlyIfAllVotedYes: Property
  /** Only for scenarios without failures. */
  readonly commitIfAllVotedYes: Property
  /**
   * Once the scenario's faults stop, every process decides within the deadline (2 s by default).
   */
  readonly allDecideAfterRepair: (deadline?: Deadline) => Property
  /** Every running process decides within the deadline (2 s by default). */
  readonly nonBlocking: (deadline?: Deadline) => Property
  /** Applies to nodes whose resource is a ledger. */
  readonly moneyConserved: Property
}

/**
 * Creates the atomic commitment properties (Bernstein, Hadzilacos & Goodman 1987, §7.3) for a
 * protocol's processes, which must only append steps, or lose the latest in a crash.
 */
export function atomicCommitProperties(adapters: readonly CommitProcess[]): CommitProperties {
  const processes = adapters.map((process) => ({ ...process, isAppendOnly: true }))
  return {
    agreement: commitAgreement(processes),
    noReversal: noReversal(processes),
    commitOnlyIfAllVotedYes: commitOnlyIfAllVotedYes(processes),
    commitIfAllVotedYes: commitIfAllVotedYes(processes),
    allDecideAfterRepair: (deadline?: Deadline): Property =>
      allDecideAfterRepair(processes, parseDeadline(deadline, 'allDecideAfterRepair')),
    nonBlocking: (deadline?: Deadline): Property =>
      nonBlocking(processes, parseDeadline(deadline, 'nonBlocking')),
    moneyConserved: moneyConserved(processes, getBalances),
  }
}

/** Returns the balances of a node whose resource is a ledger, or `null` if it has no resource. */
function getBalances({ state }: NodeView): Balances | null {
  return (state as { readonly database?: Balances }).database ?? null
}
