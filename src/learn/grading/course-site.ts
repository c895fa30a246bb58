import { randomUUID } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { version } from '../../corpus/version.ts'
import { partOf, type SiteContents, type SiteExercise, type SiteStudio } from '../../course/site-parts.ts'
import { UsageError } from '../../kernel/errors.ts'
import { escapeMarkup } from '../../kernel/markup.ts'
import { builtPageFile, builtViews } from '../../runner/reports/page-assets.ts'
import type { CourseFolder } from './course-folder.ts'
import { packedEngine, packedJudge } from './sandbox-bundles.ts'
import { effort } from './sandbox-pool.ts'
import { declaredNames, typesFor } from './site-types.ts'

/** Beside the page: all that it loads. */
const partsName = 'lightcone'
const generator = 'lightcone learn --site'

/**
 * Writes a course as a page that needs no server, and its parts. @throws UsageError where it can't, or where something else is
 * already.
 */
export async function writeSite(
  course: CourseFolder,
  given: string,
  onExercise: (written: number) => void,
): Promise<{ readonly hasTypes: boolean }> {
  const folder = resolve(given)
  const parts = join(folder, partsName)
  try {
    makeRoom(folder, given)
    // First of all: by it, a site is known as ours, even one that was never finished.
    writeFileSync(join(folder, 'index.html'), pageOf(course))
    for (const name of ['page.js', 'page.css', 'page-licences.md'])
      cpSync(builtPageFile(`classroom/${name}`), join(parts, name))
    const write = (name: string, value: unknown) =>
      writeFileSync(
        join(parts, `${name}.js`),
        `lightconePart(${JSON.stringify(name)}, ${JSON.stringify(value)})\n`,
      )
    const types = typesFor(process.cwd())
    write('contents', { ...contentsOf(course), hasTypes: types !== null })
    if (types === null) write('names', declaredNames())
    else {
      write('typescript', types.compiler)
      write('types', types.files)
    }
    const studio = (name: string) => readFileSync(builtPageFile(`studio/${name}`), 'utf8')
    write('studio', {
      script: studio('page.js'),
      style: studio('page.css'),
      views: builtViews(),
    } satisfies SiteStudio)
    write('engine', await packedEngine({ isSmall: true }))
    for (const [index, { name, text, start, solution, judge }] of course.exercises.entries()) {
      onExercise(index)
      const { task, hints, afterwards } = text
      const packed = await packedJudge(judge, { salt: null, effort })
      write(partOf(name), { task, hints, afterwards, start, solution, judge: packed } satisfies SiteExercise)
    }
    return { hasTypes: types !== null }
  } catch (error) {
    if (error instanceof UsageError || !('syscall' in (error as Error))) throw error
    throw new UsageError(
      `Expected --site to name a folder that can be written, got '${given}': ${(error as Error).message}.`,
    )
  }
}

/** Removes a site that was written before, and nothing else. */
function makeRoom(folder: string, given: string): void {
  const page = join(folder, 'index.html')
  const isOurs = existsSync(page) && readFileSync(page, 'utf8').includes(`content="${generator}`)
  if (!isOurs && existsSync(folder) && readdirSync(folder).length > 0)
    throw new UsageError(
      `Expected --site to name a new folder, or one with a site that this command wrote, got '${given}', which has other files.`,
    )
  rmSync(join(folder, partsName), { recursive: true, force: true })
  mkdirSync(join(folder, partsName), { recursive: true })
}

function contentsOf({ title, about, topics }: CourseFolder): Omit<SiteContents, 'hasTypes'> {
  return {
    title,
    about,
    topics: topics.map((topic) => ({
      title: topic.title,
      exercises: topic.exercises.map(({ name, text }) => ({ name, title: text.title })),
    })),
    engine: version,
  }
}

function pageOf({ title }: CourseFolder): string {
  // From disk, a page is not of the same origin as its files.
  const own = "'self' file:"
  // For the page of a run, which is made in this one.
  const nonce = randomUUID()
  const policy = `default-src 'none'; script-src ${own} blob: 'nonce-${nonce}'; style-src ${own} 'unsafe-inline'; worker-src blob:; frame-src blob:; img-src data:`
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="generator" content="${generator}, ${version}">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<link rel="stylesheet" href="${partsName}/page.css">
</head>
<body>
<div id="page"><noscript>The exercises of this course run in the browser, and need JavaScript for it.</noscript></div>
<script nonce="${nonce}" src="${partsName}/page.js"></script>
</body>
</html>
`
}
