import { equal } from '../../data/equal.ts'
import type { Explanation } from '../../explore/explain/explain.ts'
import type { ExplainedFailure } from '../../explore/recording/report-origin.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'

/** Selects what the viewer shows of an explanation. `originalPlan` is the plan of the shown run. */
export function toViewerExplanation(
  { plan, script, minimal, necessary, sentences, brief }: Explanation,
  originalPlan: Plan,
): ExplainedFailure {
  return {
    plan: equal(plan, originalPlan) ? null : plan,
    script,
    minimal,
    necessary,
    story: sentences.map(({ event, text }) => ({ entry: event, text })),
    steps: brief.steps.map(({ event, text }) => ({ entry: event, text })),
  }
}
