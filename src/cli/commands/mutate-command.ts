import { commandText } from '../../corpus/command-text.ts'
import { parseStrategy } from '../../explore/search/strategy-names.ts'
import { formatTime, parseTime } from '../../kernel/time.ts'
import type { ScenarioFile } from '../../runner/loader/scenario-files.ts'
import { experimentOf } from '../../runner/mutation/experiment.ts'
import { Campaign } from '../../runner/mutation/mutation-campaign.ts'
import { mutantsOfNodes } from '../../runner/mutation/node-mutants.ts'
import type { Betrayal, Fate } from '../../runner/mutation/trial.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { interruption } from '../interruption.ts'
import { parseJobs } from '../options/jobs.ts'
import { parseSelection, selected } from '../options/mutant-selection.ts'
import { parseSeeds } from '../options/seeds.ts'
import { console } from '../output/console.ts'
import { mutantReport, mutantsAsJson, triedMutants } from '../output/mutation-report.ts'
import { ProgressLine } from '../output/progress-line.ts'

export interface MutateCommandOptions {
  readonly only?: string
  readonly sample?: string
  readonly seeds: string
  readonly strategy: string
  readonly jobs?: string
  readonly json?: true
  readonly stall: string
}

/** `lightcone mutate`: which mistakes in a protocol its scenarios would let pass. */
export async function mutateCommand(
  given: readonly string[],
  options: MutateCommandOptions,
): Promise<ExitCode> {
  const selection = parseSelection(options)
  const seeds = parseSeeds(options.seeds)
  const jobs = parseJobs(options.jobs)
  const stall = parseTime(options.stall) / 1000
  const plays = parseStrategy(options.strategy) === 'adversary' && seeds.first < seeds.last
  const { scenarios, ...planted } = await experimentOf(given)
  const signal = interruption()
  const line = new ProgressLine(process.stderr)
  const campaign = new Campaign(planted, { jobs, seeds, plays, stall, signal })
  try {
    line.show(() => `0/${planted.planting.mutants.length} mutants: first, all runs without any`)
    const outsets = await Promise.all(scenarios.map((_, index) => campaign.outsetOf(index)))
    const originals = outsets.flatMap((outset) => outset.originals)
    const wrong = outsets.flatMap(({ betrayal }) => betrayal ?? [])
    line.clear()
    if (signal.aborted) return exitCodes.interrupted
    for (const betrayal of wrong) console.error(inWords(betrayal, scenarios))
    if (wrong.length > 0) return exitCodes.violated
    const mutants = selected(mutantsOfNodes(planted, originals), planted.planting.mutants, selection)
    const fates = new Map<number, Fate>()
    const begun = Date.now()
    await campaign.fates(mutants, originals, (mutant, fate) => {
      fates.set(mutant, fate)
      line.show(() => progress(fates, mutants.length, Date.now() - begun))
    })
    line.clear()
    const tried = triedMutants(planted.planting.mutants, fates)
    if (options.json)
      for (const told of mutantsAsJson(tried, scenarios)) process.stdout.write(`${JSON.stringify(told)}\n`)
    else console.log(mutantReport(tried).join('\n'))
    if (!signal.aborted) return exitCodes.ok
    console.error(`Stopped: ${fates.size} of ${mutants.length} mutants were tried.`)
    return exitCodes.interrupted
  } finally {
    await campaign.end()
  }
}

/** What a scenario shows that it should not, before anything is changed. */
function inWords({ scenario, type, number, by }: Betrayal, scenarios: readonly ScenarioFile[]): string {
  const { name } = scenarios[scenario]!
  return [
    `${name} fails as it is written, in ${type} ${number} (${by}): mutants would prove nothing. First mend what this shows:`,
    `  ${commandText('run', name)}`,
  ].join('\n')
}

function progress(fates: ReadonlyMap<number, Fate>, mutants: number, took: number): string {
  const noticed = [...fates.values()].filter(({ type }) => type === 'killed').length
  const left = formatTime(Math.round(((mutants - fates.size) * took) / fates.size / 1000) * 1_000_000)
  return `${fates.size}/${mutants} mutants, ${noticed} noticed, ${left} left`
}
