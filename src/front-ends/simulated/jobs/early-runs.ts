// Executes runs before their turn in the campaign, which may never come. So an early run must leave
// no mark on its test: what it covers and observes is returned as data, and counts only when the
// campaign adopts the run.

import { getRunChecks } from '../../../real-code/inline/checks/run-checks.ts'
import { createRunOptions, type PlannedRun } from '../../../search/runs/run-sequence.ts'
import { DiagnosticSet, emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { captureHandlerRuns, recordHandlerRuns } from '../../../simulator/node/own-handlers.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import {
  type Run,
  rememberScenario,
  type SimulationOptions,
} from '../../../simulator/simulation/simulation.ts'
import type { AssertionCoverage } from '../checks/assertion-coverage.ts'
import type { RunIdentity } from '../checks/determinism-check.ts'
import { observeRun } from '../checks/test-observations.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { discardSoftFailures } from '../vitest/vitest-state.ts'
import type { PassingRun, RunOutcome } from './run-outcome.ts'

type Simulate = (options: SimulationOptions) => Run

export class EarlyRuns {
  private readonly inline: InlineScenario
  private readonly coverage: AssertionCoverage
  private readonly simulate: Simulate

  constructor(inline: InlineScenario, coverage: AssertionCoverage, simulate: Simulate) {
    this.inline = inline
    this.coverage = coverage
    this.simulate = simulate
  }

  execute(planned: PlannedRun): RunOutcome {
    try {
      const [outcome, hasFailed] = discardSoftFailures(() =>
        this.inline.withoutObservation(() => this.capture(planned)),
      )
      // The campaign must execute such a run itself, so that its own test gets the errors.
      return hasFailed ? {} : outcome
    } catch {
      // If this run gets its turn, the campaign executes it and handles any error.
      return {}
    }
  }

  /** Repeats a run that the campaign has already counted. */
  repeat(plan: Plan): RunOutcome {
    const [identity] = discardSoftFailures(() => {
      const run = this.simulate({ plan })
      this.inline.plainFetch?.compare(run, () => this.simulate({ plan }))
      return getIdentity(run)
    })
    return { identity }
  }

  /** Counts an early run, and returns it as the run of the campaign's own, equal plan. */
  adopt({ run, observations, reached, handlers, diagnostics }: PassingRun, plan: Plan): Run {
    this.inline.getObservations().add(observations)
    this.coverage.add(reached)
    recordHandlerRuns(handlers)
    for (const diagnostic of diagnostics) emitDiagnostic(diagnostic)
    // The systematic search recognizes its faults by identity.
    const callFaults = run.callFaults?.map((fault) => {
      const index = run.plan.faults.findIndex((timed) => timed.fault === fault)
      return (plan.faults[index]?.fault ?? fault) as typeof fault
    })
    const adopted = { ...run, plan, ...(callFaults && { callFaults }) }
    return rememberScenario(adopted, selectVariant(this.inline.scenario, plan))
  }

  private capture(planned: PlannedRun): RunOutcome {
    const { inline, coverage } = this
    const isSystematic = typeof planned !== 'string'
    const plan = isSystematic ? planned : planOf(inline.scenario, planned)
    const emitted = new DiagnosticSet()
    const execute = () => {
      const options = isSystematic ? createRunOptions(plan) : { plan }
      const [run, testRun] = inline.captureRun(() => emitted.collect(() => this.simulate(options)))
      // Reading the message of a violation may repeat the run, so it is captured too.
      return { run, testRun, identity: getIdentity(run) }
    }
    const [[{ run, testRun, identity }, reached], handlers] = captureHandlerRuns(() =>
      coverage.capture(execute),
    )
    if (dependsOnMachine(run, plan)) return {}
    if (run.verdict !== 'passed') return { identity }
    const passing = {
      // Nothing reads these parts of a systematic run that passes.
      run: isSystematic ? { ...run, states: {}, history: [] } : run,
      checks: getRunChecks(testRun.state),
      diagnostics: emitted.list(),
      observations: observeRun(testRun),
      reached,
      handlers,
    }
    return { identity, passing }
  }
}

/** A checker may run out of time, and a run that fills the heap is repeated with another plan. */
export function dependsOnMachine(run: Run, plan: Plan): boolean {
  return run.verdict === 'undecided' || run.plan !== plan
}

function getIdentity({ hash, verdict, violations }: Run): RunIdentity {
  return {
    hash,
    verdict,
    violations: violations.map(({ property, message }) => ({ property, message })),
  }
}
