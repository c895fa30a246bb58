import { basename } from 'node:path'
import { type Example, extractExamples } from '../../product/docs/examples.ts'
import { isRecipe, type Page, readManual } from '../../product/docs/pages.ts'
import { ExampleProject } from './example-project.ts'

const pages = readManual().filter(isRecipe)
const getName = ({ path }: Page) => basename(path, '.md')

export const contents = pages.find((page) => getName(page) === 'README')!
export const recipes = pages.filter((page) => page !== contents)
/** test/environments/sqlite runs this one. */
export const sqliteRecipe = recipes.find((page) => getName(page) === 'sqlite')!

const slowNames = [
  'database-failover',
  'distributed-lock',
  'grpc',
  'hash-ring',
  'job-queue',
  'message-broker',
  'packet-loss-and-latency',
  'retries',
]

/** Whether a recipe is left to the long stage of CI. */
export function isSlow(recipe: Page): boolean {
  return slowNames.includes(getName(recipe))
}

/** Returns each recipe as written and after each of its diffs, by the name of a folder. */
export function listExamples(selected: readonly Page[]): Map<string, Example> {
  return new Map(
    selected.flatMap((page) =>
      extractExamples(page, 'independent').map(
        (example, index) =>
          [`${getName(page)}/${index === 0 ? 'as-written' : `diff-${index}`}`, example] as const,
      ),
    ),
  )
}

/** Runs recipes with the configuration that their table of contents gives. */
export function checkRecipes(
  selected: readonly Page[],
  packages: Record<string, string> = {},
): void {
  const project = new ExampleProject(packages)
  project.write('.', extractExamples(contents, 'independent')[0]!.files)
  project.check(listExamples(selected))
}
