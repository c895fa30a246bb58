import type { Call } from '../../simulator/trace/calls/call.ts'
import type { FinalNode } from './causal-trace.ts'
import type { DescribedCall } from './described-calls.ts'
import type { Findings } from './timeline/anchors.ts'
import { type Line, listLines } from './timeline/lines.ts'
import { type Relevance, rankSteps } from './timeline/relevance.ts'
import type { StepGraph } from './timeline/steps.ts'

/** All that the summary and the timeline know about a failing run. */
export interface Analysis {
  readonly graph: StepGraph
  readonly findings: Findings
  readonly nodes: readonly FinalNode[]
  readonly calls: readonly DescribedCall[]
  /** The calls of the same run without its faults; none unless that run passes. */
  readonly baseline: readonly Call[]
  readonly relevance: Relevance
  readonly lines: readonly Line[]
}

export function analyze(
  graph: StepGraph,
  findings: Findings,
  { nodes, calls }: Pick<Analysis, 'nodes' | 'calls'>,
  baseline: readonly Call[],
): Analysis {
  const relevance = rankSteps(graph, findings)
  return {
    graph,
    findings,
    nodes,
    calls,
    baseline,
    relevance,
    lines: listLines(graph, relevance.required, findings),
  }
}

/** Whether some node runs async code, a Node.js program or a database. */
export function hasRealCode({ nodes }: Pick<Analysis, 'nodes'>): boolean {
  return nodes.some(({ pending }) => pending !== null)
}
