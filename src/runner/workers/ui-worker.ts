import { commandText } from '../../corpus/command-text.ts'
import { type Plan, planOf } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario, untouchedScenario } from '../loader/scenario-loader.ts'
import { runPage } from '../reports/run-page.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'

export interface UiTask {
  readonly file: ScenarioFile
  readonly seeds: SeedRange
  /** The seed that is looked at: it stays as long as it fails. */
  readonly shown: number | null
}

export interface UiAnswer {
  readonly html: string
  readonly seed: number
  /** What came of the seeds, in a line. */
  readonly told: string
  /** Whether nothing of the scenario stays in the thread, so that it can run the next version too. */
  readonly isClean: boolean
}

/** How long a failure may be shrunk for a page that somebody waits for, ms of real time. */
const budget = 2_000

/** Runs seeds until one fails, and makes its page. */
export default threadWork(async (task: UiTask & ThreadTask): Promise<UiAnswer> => {
  const { file, seeds, shown, pulse } = task
  const vitals = new Int32Array(pulse)
  const copy = await untouchedScenario(file)
  const scenario = copy ?? (await loadScenario(file))
  const { failing, undecided } = runSeeds(scenario, seeds, shown, vitals)
  const seed = failing?.seed ?? shown ?? seeds.first
  const commands = [commandText('replay', file.name, '--seed', `${seed}`)]
  const { html } = await runPage(
    scenario,
    { file, plan: failing?.plan ?? planOf(scenario, seed), property: null, explanation: null, commands },
    { vitals, budget, isServed: true },
  )
  const count = seeds.last - seeds.first + 1
  const told = failing
    ? `✗ ${failing.property}, with seed ${seed}`
    : undecided.size > 0
      ? `? ${undecided.size} undecided, such as seed ${[...undecided][0]}`
      : count === 1
        ? `✓ seed ${seed} passes`
        : `✓ ${count} seeds pass`
  return { html, seed, told, isClean: copy !== null }
})

interface Failing {
  readonly seed: number
  readonly plan: Plan
  readonly property: string
}

/** Runs the seeds, the shown one first, until one fails. */
function runSeeds(
  scenario: Scenario,
  { first, last }: SeedRange,
  shown: number | null,
  vitals: Int32Array,
): { readonly failing: Failing | null; readonly undecided: ReadonlySet<number> } {
  const undecided = new Set<number>()
  const tried = shown === null ? [] : [shown]
  for (let seed = first; seed <= last; seed++) tried.push(seed)
  for (const seed of tried) {
    const { verdict, violations, plan } = simulate(scenario, { seed, vitals })
    const [violation] = violations
    if (violation !== undefined) return { failing: { seed, plan, property: violation.property }, undecided }
    if (verdict === 'undecided') undecided.add(seed)
  }
  return { failing: null, undecided }
}
