import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { extractExamples } from '../../product/docs/examples.ts'
import { readManual } from '../../product/docs/pages.ts'
import { ExampleProject } from './example-project.ts'
import { checkRecipes, contents, isSlow, listExamples, recipes, sqliteRecipe } from './recipes.ts'

it('each step of the tutorial gives the result that it shows', () => {
  const tutorial = readManual().find(({ path }) => path === 'docs/tutorial.md')!
  const steps = extractExamples(tutorial, 'cumulative')
  expect(steps.map(({ failure }) => failure !== undefined)).toEqual([false, true, false, true])
  const project = new ExampleProject()
  for (const step of steps) project.check(new Map([['.', step]]))
})

it('the quick recipes pass, and fail as shown after each diff', () => {
  checkRecipes(recipes.filter((recipe) => !isSlow(recipe) && recipe !== sqliteRecipe))
})

it('all recipes compile', () => {
  const project = new ExampleProject()
  for (const [folder, { files }] of listExamples(recipes)) project.write(folder, files)
  const compilerOptions = {
    ...{ strict: true, noUncheckedIndexedAccess: true, noEmit: true, skipLibCheck: true },
    ...{ target: 'es2023', module: 'nodenext', types: ['node'] },
  }
  project.write('.', { 'tsconfig.json': JSON.stringify({ compilerOptions }) })
  expect(project.run('typescript/bin/tsc')).toMatchObject({ status: 0, stdout: '' })
})

it('all recipes are in their table of contents', () => {
  for (const { path } of recipes) expect(contents.text).toContain(`](${basename(path)})`)
})
