import { estimateInWords } from '../../checkers/distribution.ts'
import type { Judgement } from '../../checkers/property.ts'
import { type Batch, verdictOf } from '../../explore/batch.ts'
import { type Overview, overviewOf } from '../../explore/measured.ts'
import { inUnit } from '../../measures/in-unit.ts'
import type { ScenarioOutcome } from '../../runner/campaign/campaign.ts'
import { paint } from './colors.ts'
import { aligned } from './columns.ts'
import { grouped } from './number-format.ts'

/** What was measured in each scenario that measures anything, and what it says of the distributions that are declared. */
export function measureReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file, complete }) => {
    // A property of all seeds says nothing about a run that was stopped.
    const judgements = complete ? verdictOf(scenario, batch).judgements : {}
    const expected = new Set(scenario.violates.map(({ name }) => name))
    const rows = Object.entries(overviews(batch)).map(([name, overview]) => rowOf(name, overview))
    if (rows.length + Object.keys(judgements).length === 0) return []
    return [
      '',
      ...aligned([[file.name, 'mean', 'median', '90 %', '99 %', 'longest', 'values'], ...rows]),
      ...Object.entries(judgements).map(([name, judgement]) => told(name, judgement, expected.has(name))),
    ]
  })
}

/** The distributions of all that was measured, by name. */
export function overviews({ measures }: Batch): Record<string, Overview> {
  return Object.fromEntries(Object.entries(measures).map(([name, tally]) => [name, overviewOf(tally)]))
}

function rowOf(name: string, { unit, count, mean, median, p90, p99, max }: Overview): string[] {
  return [
    `  ${name}`,
    estimateInWords(mean, unit),
    ...[median, p90, p99].map((figure) => inUnit(figure.mean, unit)),
    inUnit(max, unit),
    grouped(count),
  ]
}

/** @param isDeclared whether it is declared not to hold */
function told(name: string, { answer, sentence }: Judgement, isDeclared: boolean): string {
  const isAsDeclared = answer === (isDeclared ? 'violated' : 'holds')
  const mark =
    answer === 'undecided' ? paint('yellow', '?') : isAsDeclared ? paint('green', '✓') : paint('red', '✗')
  return `  ${mark} ${name}${isDeclared && isAsDeclared ? ' does not hold, as declared' : ''}: ${sentence}`
}
