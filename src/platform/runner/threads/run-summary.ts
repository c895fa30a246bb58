import type { Run } from '../../../simulator/simulation/simulation.ts'

/** The part of a run that a worker sends back for printing. */
export type RunSummary = Pick<
  Run,
  'verdict' | 'violations' | 'events' | 'endedAt' | 'hash' | 'stats' | 'diagnostics'
>

export function toRunSummary({
  verdict,
  violations,
  events,
  endedAt,
  hash,
  stats,
  diagnostics = [],
}: Run): RunSummary {
  return { verdict, violations, events, endedAt, hash, stats, diagnostics }
}
