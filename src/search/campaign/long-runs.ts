import type { Run } from '../../simulator/simulation/simulation.ts'

/** A campaign does not count a run as passed if it ended before it had done its work. */
export function leaveLateRunUndecided(run: Run): Run {
  return run.isLate && run.verdict === 'passed' ? { ...run, verdict: 'undecided' } : run
}
