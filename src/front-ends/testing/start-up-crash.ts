// A service that cannot start fails in every run, and each of them evaluates all its modules. There
// is nothing to shrink or to explain in such a failure, so it is reported from the first run alone.

import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import { describeOrigin } from '../../platform/runner/reports/ending-text.ts'
import type { RunExecutor } from '../../search/campaign/campaign.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { formatTime, seconds } from '../../simulator/kernel/time.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { printDiagnostics } from './report-diagnostics.ts'

const OUTPUT_LINES_MAX = 20

/** A later crash, as of a scheduled job, may depend on the seed. */
const START_UP_TIME_MAX = seconds(10)

/**
 * Returns the error for a recorded run in which a program crashed early, before any fault, and before
 * any data was exchanged except between it and databases. Returns `null` for other runs.
 */
export function reportStartUpCrash(run: Run): Error | null {
  const { trace, violations, plan, hash } = run
  if (!trace || !hasProgramCrashedEarly(trace.scenario, run)) return null
  const { property, node, at, stack = '' } = violations[0]!
  const { nodes } = trace.scenario
  const isOwnTraffic = (id: string | null) => id === node || nodes[id ?? '']?.definition.database
  const output: string[] = []
  const events = [...trace.events]
  const end = events.findIndex(({ kind }) => kind === 'violation')
  for (const event of events.slice(0, end)) {
    if (event.kind === 'fault' || event.kind === 'crash') return null
    if (carriesData(event) && !(isOwnTraffic(event.node) && isOwnTraffic(event.peer))) return null
    if (event.kind === 'note' && event.node === node)
      output.push(escapeForTerminal(`  ${event.detail}`))
  }
  // Reading the message of the violation itself would repeat the run.
  const { message } = events[end]!.detail as { message: string }
  const text = [
    `✗ ${property} is violated: ${escapeForTerminal(message)}`,
    `The program of '${node}' crashed at ${formatTime(at)}, before any request or fault.`,
    ...(output.length > 0
      ? [`Its last output:\n${output.slice(-OUTPUT_LINES_MAX).join('\n')}`]
      : []),
    describeOrigin(plan.seed).text,
  ].join('\n\n')
  const hidden = new CredentialFilter(trace.scenario, run).hideInReport(text)
  const frames = stack.split('\n').filter((line) => line.startsWith('    at '))
  return Object.assign(new Error(hidden), {
    stack: [`Error: ${hidden}`, ...frames].join('\n'),
    seed: plan.seed,
    hash,
  })
}

/** Returns an executor that throws that error for a campaign's first run, which it repeats to record it. */
export function stopAtStartUpCrash(scenario: Scenario): RunExecutor {
  let runCount = 0
  return (options) => {
    const run = simulate(scenario, options)
    if (++runCount > 1 || !hasProgramCrashedEarly(scenario, run)) return run
    if (isExpectedIn(scenario, run.plan, noCrash.name)) return run
    const error = reportStartUpCrash(new Simulation(scenario, { ...options, record: true }).run())
    if (error === null) return run
    printDiagnostics(scenario, run.diagnostics)
    throw error
  }
}

function hasProgramCrashedEarly({ nodes }: Scenario, { violations: [first] }: Run): boolean {
  return (
    first?.property === noCrash.name &&
    first.at <= START_UP_TIME_MAX &&
    'hashProgram' in (nodes[first.node ?? '']?.definition ?? {})
  )
}

/** A refused attempt to connect, as of a test that waits for the service, carries none. */
function carriesData({ kind, detail }: TraceEvent): boolean {
  return kind === 'deliver' && !/^(SYN|RST|disconnected)$/.test((detail as { type: string }).type)
}
