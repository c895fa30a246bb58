import { bugZoo } from '../../explore/bug-zoo.ts'
import { listBuiltInFiles, listProjectFiles } from '../../runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../runner/loader/scenario-loader.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { loadFoundFiles, loadScenarios } from '../options/scenario-arguments.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'

export interface ListCommandOptions {
  readonly bugs?: true
  readonly json?: true
}

interface Row {
  readonly name: string
  readonly text: string
  readonly json: unknown
}

/** `lightcone list`: lists the scenarios with their titles, or the planted bugs. */
export async function listCommand(
  args: readonly string[],
  options: ListCommandOptions,
): Promise<ExitCode> {
  if (options.bugs) print(createBugRows(), options)
  else if (args.length > 0) print(createScenarioRows(await loadScenarios(args)), options)
  else {
    const projectRows = createScenarioRows(await loadFoundFiles(listProjectFiles()))
    const builtInRows = createScenarioRows(await loadFoundFiles(listBuiltInFiles()), 'lightcone')
    print(projectRows, options)
    if (builtInRows.length > 0 && !options.json)
      console.log(colorize('bold', `${projectRows.length > 0 ? '\n' : ''}Built-in scenarios:`))
    print(builtInRows, options)
  }
  return exitCodes.ok
}

function print(rows: readonly Row[], { json: asJson }: ListCommandOptions): void {
  const width = Math.max(...rows.map(({ name }) => name.length))
  for (const { name, text, json } of rows)
    console.log(asJson ? JSON.stringify(json) : `${name.padEnd(width)}  ${text}`)
}

/** @param from `'lightcone'` for built-in scenarios; appears in the JSON output */
function createScenarioRows(scenarios: readonly LoadedScenario[], from?: 'lightcone'): Row[] {
  return scenarios.map(({ file: { name }, scenario: { title, holds, violates } }) => {
    // `holds` are the properties that must hold, and `violates` those expected to fail.
    const names = (properties: typeof holds) => properties.map((property) => property.name)
    const json = { scenario: name, title, holds: names(holds), violates: names(violates), from }
    return { name, text: title, json }
  })
}

/** Lists `bugZoo`, the catalogue of bugs that can be switched on in the built-in protocols. */
function createBugRows(): Row[] {
  const width = Math.max(...bugZoo.map(({ protocol }) => protocol.length))
  return bugZoo.map((bug) => ({
    name: `${bug.id.padEnd(5)} ${bug.protocol.padEnd(width)}  ${bug.name}`,
    text: `violates ${bug.violates}: ${bug.brokenRule}`,
    json: bug,
  }))
}
