import { existsSync } from 'node:fs'
import { commandText } from '../../corpus/command-text.ts'
import { corpusPath, removeFailure, saveFailure } from '../../corpus/corpus.ts'
import { version } from '../../corpus/version.ts'
import type { Explanation } from '../../explore/explain/explain.ts'
import { explanationText } from '../../explore/explain/explanation-text.ts'
import { explainedFailureOf, failureOf } from '../../explore/replay/failure-of.ts'
import { tokenOf } from '../../explore/replay/token.ts'
import { UsageError } from '../../kernel/errors.ts'
import { parseTime } from '../../kernel/time.ts'
import { inThread } from '../../runner/threads/thread-task.ts'
import type { ExplainNote, ExplainTask } from '../../runner/workers/explain-worker.ts'
import { planOf } from '../../simulation/plan.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { chosenRun } from '../options/run-selection.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { requireReportName, writeReport } from '../pages/html-report.ts'

export interface ExplainCommandOptions {
  readonly seed?: string
  readonly property?: string
  /** Other failing seeds, with commas between them. */
  readonly also?: string
  /** Explain this failure, though that of another seed may take less. */
  readonly alone: boolean
  readonly budget: string
  /** Tell all, however long that gets. */
  readonly full: boolean
  readonly report?: string
  readonly stall: string
  /** The folder of saved failures; false for none. */
  readonly corpus: string | false
}

/** `lightcone explain`: a failing seed or saved failure, shrunk to a script, and told; Ctrl-C ends the shrinking with the best so far. */
export async function explainCommand(
  name: string,
  given: readonly string[],
  options: ExplainCommandOptions,
): Promise<ExitCode> {
  const budget = parseTime(options.budget) / 1000
  if (options.report !== undefined) requireReportName(options.report)
  const { scenario, file, seed, failure } = await chosenRun(name, given, options.seed)
  const interrupt = new AbortController()
  process.once('SIGINT', () => interrupt.abort())
  const line = new ProgressLine(process.stderr)
  const task: ExplainTask = {
    file,
    seed,
    failure,
    property: options.property ?? null,
    also: seedsOf(options.also),
    alone: options.alone,
    budget,
  }
  const explanation = await inThread<ExplainTask, ExplainNote, Explanation | null>('explain-worker', task, {
    stall: parseTime(options.stall) / 1000,
    nodes: Object.keys(scenario.nodes),
    signal: interrupt.signal,
    onNote: ({ size: { faults, operations, nodes, pins }, trials }) =>
      line.show(
        () =>
          `${trials} plans tried: ${faults} faults, ${operations} operations, ${nodes} nodes, ${pins} messages left (Ctrl-C: enough)`,
      ),
  })
  line.clear()
  if (explanation === null) {
    console.log(
      failure
        ? `${failure.property} holds now: the failure of ${file.name} is gone.`
        : `Seed ${seed} of ${file.name} violates nothing.`,
    )
    return exitCodes.ok
  }
  const names = { engine: version, scenario: file.name }
  const record = explainedFailureOf(explanation, names)
  const { plan, property } = record
  const command = commandText('replay', tokenOf(record))
  console.log(
    `${explanationText(explanation, { full: options.full === true })}\n\nTo see it again:\n  ${command}`,
  )
  const isAnother = explanation.instead !== null
  if (isAnother) {
    const asked = seed === null ? [] : ['--seed', seed, '--property', property]
    const again = commandText('explain', name, ...given, ...asked, '--alone')
    console.log(
      `\nTo have ${seed === null ? 'the saved failure' : `seed ${seed}`} itself explained:\n  ${again}`,
    )
  }
  if (options.corpus !== false) {
    const itself = failure ?? failureOf(scenario, planOf(scenario, seed!), property, names)
    const { path, isNew } = saveFailure(options.corpus, record)
    if (isNew) console.log(`\nSaved as ${path}, to be replayed first from now on.`)
    const long = corpusPath(options.corpus, itself)
    if (long !== path && !isAnother && existsSync(long)) {
      removeFailure({ path: long })
      console.log(`Removed ${long}, of which it is the short form.`)
    }
  }
  if (options.report !== undefined) {
    const task = { file, plan, property, explanation, commands: [command] }
    const stall = parseTime(options.stall) / 1000
    console.log(await writeReport(task, options.report, { scenario, stall }))
  }
  return exitCodes.violated
}

/** @throws UsageError when there is none between two commas. */
function seedsOf(also: string | undefined): string[] {
  const seeds = also?.split(',').map((seed) => seed.trim()) ?? []
  if (seeds.includes(''))
    throw new UsageError(`Expected --also with seeds and commas between them, such as 12,40, got '${also}'.`)
  return seeds
}
