import { pathToFileURL } from 'node:url'
import { browserModules, resolveLibraryModule } from '../../../platform/package-paths.ts'
import {
  listBuiltInFiles,
  listProjectFiles,
} from '../../../platform/runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import type { PlantedBug } from '../../../protocols/problems/planted-bug.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { loadFoundFiles, loadScenarios } from '../options/scenario-arguments.ts'
import { colorize } from '../output/colors.ts'
import { console, writeJsonLine } from '../output/console.ts'

interface ListCommandOptions {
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
  if (options.bugs) print(await createBugRows(), options)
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
    if (asJson) writeJsonLine(json)
    else console.log(`${name.padEnd(width)}  ${text}`)
}

/** @param from `'lightcone'` for built-in scenarios; appears in the JSON output */
function createScenarioRows(scenarios: readonly LoadedScenario[], from?: 'lightcone'): Row[] {
  return scenarios.map(({ file: { name }, scenario: { title, holds, violates } }) => {
    const names = (properties: typeof holds) => properties.map((property) => property.name)
    const json = { scenario: name, title, holds: names(holds), violates: names(violates), from }
    return { name, text: title, json }
  })
}

/** Lists the planted bugs in the tables, such as `raftBugs`, that the entry points export. */
async function createBugRows(): Promise<Row[]> {
  const bugs = []
  for (const module of Object.values(browserModules).sort()) {
    if (!module.startsWith('entries/')) continue
    const protocol = module.slice('entries/'.length)
    const exported = await import(pathToFileURL(resolveLibraryModule(module)).href)
    const tables = Object.keys(exported).flatMap((key) =>
      key.endsWith('Bugs') ? exported[key] : [],
    )
    const byName: Record<string, PlantedBug> = Object.assign({}, ...tables)
    bugs.push(
      ...Object.entries(byName)
        .map(([name, { id, brokenRule, violates }]) => ({
          protocol,
          name,
          id,
          brokenRule,
          violates,
        }))
        .sort((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true })),
    )
  }
  const width = Math.max(...bugs.map(({ protocol }) => protocol.length))
  return bugs.map((bug) => ({
    name: `${bug.id.padEnd(5)} ${bug.protocol.padEnd(width)}  ${bug.name}`,
    text: `violates ${bug.violates}: ${bug.brokenRule}`,
    json: bug,
  }))
}
