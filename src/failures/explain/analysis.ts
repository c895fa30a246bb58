import type { Micros } from '../../simulator/kernel/time.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import type { FinalNode } from './causal-trace.ts'
import type { DescribedCall } from './described-calls.ts'
import { type CarriedOperations, findCarriers } from './operation-carriers.ts'
import { addChangedHeaders } from './retry-headers.ts'
import { type Findings, findRequiredSteps, type StepReason } from './timeline/anchors.ts'
import { type Line, listLines } from './timeline/lines.ts'
import type { Step, StepGraph } from './timeline/steps.ts'

/** The failing run without its faults. It has no calls unless it passes. */
export interface Baseline {
  readonly calls: readonly Call[]
  readonly endedAt: Micros
}

/** What a summary needs to know about the groups of shipped protocols in its run. */
export interface ServiceView {
  /** For each command that changes a state machine, the step that first applies it. */
  readonly commands: ReadonlySet<Step>
  /** Names the groups whose internal steps are left out; `null` if there are none. */
  readonly sentence: string | null
}

/** All that the summary and the timeline know about a failing run. */
export interface Analysis extends CarriedOperations {
  readonly graph: StepGraph
  readonly findings: Findings
  readonly nodes: readonly FinalNode[]
  readonly calls: readonly DescribedCall[]
  readonly localCalls: readonly Call[]
  readonly baseline: Baseline
  /** The steps without which a timeline would be incomplete. */
  readonly required: ReadonlyMap<Step, readonly StepReason[]>
  readonly lines: readonly Line[]
  readonly services?: ServiceView
  /** The same run with shipped protocols as services, if it has any. The summary shows this one. */
  readonly userView?: Analysis
}

export function analyze(
  graph: StepGraph,
  findings: Findings,
  { nodes, calls, localCalls }: Pick<Analysis, 'nodes' | 'calls' | 'localCalls'>,
  baseline: Baseline,
): Analysis {
  const required = findRequiredSteps(graph, findings)
  const described = addChangedHeaders(calls, graph)
  return {
    ...findCarriers(graph, described, findings),
    graph,
    findings,
    nodes,
    calls: described,
    localCalls,
    baseline,
    required,
    lines: listLines(graph, required, findings),
  }
}

/** Whether the check of `sim.always` or `sim.until` fails right after a step. */
export function precedesFailedCheck(
  { event }: Step,
  { graph, findings }: Pick<Analysis, 'graph' | 'findings'>,
): boolean {
  return findings.thrownBy !== undefined && graph.steps.at(-1)!.event.cause === event.index
}

/** Whether the internal steps of some group of a shipped protocol are left out. */
export function hasFoldedGroups({ services }: Analysis): boolean {
  return services !== undefined && services.sentence !== null
}

/** Whether some node runs async code, a Node.js program or a database. */
export function hasRealCode({ nodes }: Pick<Analysis, 'nodes'>): boolean {
  return nodes.some(({ pending }) => pending !== null)
}
