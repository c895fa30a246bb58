import { captureOutput, type PrintedCall } from '../../../failures/explain/output/capture.ts'
import { quote } from '../../../failures/explain/output/printed-lines.ts'
import { addOrigin } from '../../../failures/explain/output/step-output.ts'
import { describeCause } from '../../../failures/explain/states-read.ts'
import { formatScript } from '../../../failures/plans/script.ts'
import { adaptFailure } from '../../../failures/replay/adapt-failure.ts'
import { type Breakpoint, runTo } from '../../../failures/replay/breakpoint.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import {
  classifyReplay,
  extendFailure,
  type PlannedRun,
  restrictToFailure,
  restrictToPlanned,
} from '../../../failures/replay/replay.ts'
import { appendTo } from '../../../simulator/data/collections.ts'
import { serialize } from '../../../simulator/data/serialize.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { runSimulation, Simulation } from '../../../simulator/simulation/simulation.ts'
import { formatTranscript } from '../../../simulator/trace/transcript.ts'
import { requireKnownRegion } from '../../corpus/region/region.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { runForDebugger } from '../debugger/muting.ts'
import { type ExportTarget, writeExport } from '../reports/export-file.ts'
import { type RunSummary, toRunSummary } from '../threads/run-summary.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

/** Names a run of a scenario. */
export interface RunReference extends ScenarioTask {
  readonly seed: string | null
  /** A saved failure to run instead of a seed. */
  readonly failure: FailureRecord | null
  /** A plan to run instead of a seed, such as one that a guided search or the viewer has made. */
  readonly planned?: PlannedRun | undefined
}

export interface ReplayTask extends RunReference {
  /** Stop at this point and report the node states. */
  readonly until?: Breakpoint | null
  readonly exportTo?: ExportTarget | null
  /** Whether to post the transcript, the text listing of the run's events, to the parent thread. */
  readonly transcript?: boolean
}

/** The result of a replay, apart from its transcript. */
export interface ReplayResult extends RunSummary {
  /** The saved failure, as it is adapted to the scenario. */
  readonly failure: FailureRecord | null
  /** How the run differs from the saved one, if that can be determined. */
  readonly drift: string | null
  /** The run's faults and operations, one per line. */
  readonly script: readonly string[]
  /** For each violation, its message or the states that it read. Empty without a transcript. */
  readonly causes: readonly string[]
  /** Number of planned faults that were scheduled before the run ended. */
  readonly dueFaults: number
  /** Node states at `until`. */
  readonly nodes: readonly NodeSnapshot[] | null
  /** Number of events in the transcript. */
  readonly lines: number
  readonly exportedAs: ExportTarget['format'] | null
}

export interface NodeSnapshot {
  readonly id: string
  readonly up: boolean
  /** The result of `serialize`. */
  readonly state: string
}

/** A part of the transcript, or lines that a node has just printed, in case the run never ends. */
export type ReplayMessage = string | { readonly printed: readonly string[] }

const LINES_PER_MESSAGE = 1_000

/** Runs a seed or saved failure and posts its transcript in batches of lines. */
async function replayRun(scenario: Scenario, task: ReplayTask & ThreadTask): Promise<ReplayResult> {
  const { seed, planned, until = null, exportTo = null, vitals, port } = task
  const adapted = task.failure && adaptFailure(scenario, task.failure)
  const failure = adapted && extendFailure(scenario, adapted)
  const checkedScenario = failure
    ? restrictToFailure(scenario, failure)
    : restrictToPlanned(scenario, planned)
  const plan = failure?.plan ?? planned?.plan ?? planOf(scenario, seed!)
  const options = { plan, record: true }
  runForDebugger(checkedScenario, plan)
  const printed = new Map<number, string[]>()
  const print = ({ step, lines }: PrintedCall) => {
    for (const line of lines) appendTo(printed, step?.index ?? -1, quote(line))
    port.postMessage({
      printed: commandFilter.hide(addOrigin(lines, step)),
    } satisfies ReplayMessage)
  }
  const { run, nodes } = captureOutput(print, () => {
    if (until === null) return { run: runSimulation(checkedScenario, options), nodes: null }
    const simulation = new Simulation(checkedScenario, options)
    runTo(simulation, until)
    // Serializing drops a state's functions, which cannot be posted to another thread.
    const nodes = simulation.hosts.map(({ id, up, state }) => ({
      id,
      up,
      state: serialize(state ?? null),
    }))
    return { run: simulation.finish(), nodes }
  })
  const { violations, endedAt } = run
  if (run.verdict === 'passed') requireKnownRegion()
  if (task.transcript || violations.length > 0) commandFilter.learnFromRun(scenario, run)
  if (task.transcript) {
    const post = (batch: string[]) => port.postMessage(commandFilter.hide(batch.join('\n')))
    let lines: string[] = []
    for (const line of formatTranscript(run.trace!.events, printed)) {
      if (lines.push(line) < LINES_PER_MESSAGE) continue
      post(lines)
      lines = []
    }
    if (lines.length > 0) post(lines)
  }
  // Advance the event counter, so that the watchdog does not take a long export for a hang.
  const exportedAs = exportTo && writeExport(run, exportTo, () => vitals[0]!++)
  const drift = failure ? classifyReplay(failure, run, until !== null).drift : null
  return {
    ...toRunSummary(run),
    failure: adapted,
    nodes,
    drift: drift?.sentence ?? null,
    causes: task.transcript
      ? violations.map((violation) => describeCause(scenario, plan, violation))
      : [],
    script: formatScript(scenario, plan),
    dueFaults: plan.faults.filter(({ at }) => at <= endedAt).length,
    lines: run.trace!.events.length,
    exportedAs,
  }
}

export default defineScenarioWorker(replayRun)
