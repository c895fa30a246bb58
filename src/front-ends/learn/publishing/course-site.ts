import { randomUUID } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { runInNewContext } from 'node:vm'
import {
  writeFileAtomically,
  writeFolderAtomically,
} from '../../../platform/corpus/atomic-write.ts'
import { browserModules } from '../../../platform/package-paths.ts'
import { extractLicenceNotices } from '../../../platform/runner/loader/licence-notices.ts'
import {
  findViewerAsset,
  readProtocolViews,
  readViewerAsset,
} from '../../../platform/runner/reports/page-assets.ts'
import { version } from '../../../platform/version.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { escapeMarkup } from '../../../simulator/kernel/markup.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import { listBuiltIns } from '../answers/built-ins.ts'
import {
  getChapterChunkName,
  getExerciseChunkName,
  type SiteChapter,
  type SiteContents,
  type SiteExercise,
  type SiteIdentity,
  type SiteViewer,
} from '../exercises/site-parts.ts'
import { digestStarter, digestText } from '../exercises/text-digest.ts'
import { type CourseFolder, listChapters } from '../grading/course-folder.ts'
import { type ExerciseFolder, markStarter } from '../grading/exercise-folder.ts'
import { EXPLAIN_EVENT_BUDGET } from '../grading/grader.ts'
import { findFirstRegion } from '../grading/regions.ts'
import {
  bundleEngine,
  bundleFigures,
  bundleJudge,
  createTypeScriptScript,
} from '../grading/sandbox-bundles.ts'
import { identifySite } from './site-identity.ts'
import { createSiteLinks, getFiguresChunkName } from './site-links.ts'
import { extractCompletions, loadTypeScriptAssets } from './site-types.ts'
import {
  findResources,
  getExerciseText,
  getIntroduction,
  groupByFile,
  listTexts,
  loadFigure,
} from './text-resources.ts'

/** The folder next to index.html that holds everything the page loads. */
const ASSET_FOLDER = 'lightcone'
const generator = 'lightcone learn --site'

/**
 * Writes a course as a static site that works without a server. Labs are left out, because its
 * editor holds one file.
 * @throws UsageError if the folder is not writable or contains other files.
 */
export async function writeSite(
  course: CourseFolder,
  folderArgument: string,
  onExercise: (written: number) => void,
): Promise<{ readonly hasTypes: boolean; readonly warnings: readonly string[] }> {
  const { figures, warnings } = findResources(course, listTexts(course))
  for (const figure of figures) await loadFigure(course, figure)
  const figureScripts = new Map<string, string>()
  for (const [file, names] of groupByFile(figures))
    figureScripts.set(file, (await bundleFigures(course.path, file, names, 'iife')).code)
  const exercises = new Map<string, SiteExercise>()
  for (const [index, exercise] of course.exercises.entries()) {
    onExercise(index)
    if (!exercise.isLab) exercises.set(exercise.name, await createSiteExercise(course, exercise))
  }
  const folder = resolve(folderArgument)
  try {
    const identity = identifySite(course, join(folder, ASSET_FOLDER, 'contents.js'))
    prepareOutputFolder(folder, folderArgument)
    // Write index.html first: it marks the folder as ours even if the export is interrupted.
    writeFileAtomically(join(folder, 'index.html'), renderIndexHtml(course), 'the site')
    const hasEditor = course.exercises.length > 0
    const types = hasEditor ? loadTypeScriptAssets(process.cwd()) : null
    const hasTypes = types !== null
    const engine = await bundleEngine({ minify: true })
    writeFolderAtomically(join(folder, ASSET_FOLDER), 'the site', (assetFolder) => {
      for (const name of ['page.js', 'page.css'])
        cpSync(findViewerAsset(`classroom/${name}`), join(assetFolder, name))
      // Writes a chunk: a script that passes its value to the page's callback `lightconePart`.
      const writeCode = (name: string, expression: string) =>
        writeFileSync(
          join(assetFolder, `${name}.js`),
          `lightconePart(${JSON.stringify(name)}, ${expression})\n`,
        )
      const write = (name: string, value: unknown) => writeCode(name, JSON.stringify(value))
      for (const [file, script] of figureScripts)
        writeCode(getFiguresChunkName(file), `() => {\n${script}\nreturn figures\n}`)
      for (const chapter of listChapters(course)) {
        const links = createSiteLinks(course, chapter)
        write(getChapterChunkName(chapter.name), { ...chapter, links } satisfies SiteChapter)
      }
      const views = readProtocolViews()
      writeFileSync(join(assetFolder, 'views.js'), views.map(({ script }) => script).join(';\n'))
      write('contents', createContents(course, identity, exercises, hasTypes))
      if (types !== null) {
        write('typescript', types.compiler)
        write('types', types.files)
      } else if (hasEditor) write('names', extractCompletions())
      // The chunk with the trace viewer.
      write('studio', {
        script: readViewerAsset('page.js'),
        style: readViewerAsset('page.css'),
        views,
      } satisfies SiteViewer)
      write('engine', engine)
      if (hasEditor) {
        const builtIns = listBuiltIns(runInNewContext('globalThis'))
        write('compiler', {
          typeScript: createTypeScriptScript(),
          builtIns,
          entryPoints: Object.keys(browserModules),
        })
        for (const name of ['LICENSE.txt', 'ThirdPartyNoticeText.txt'])
          cpSync(findViewerAsset(`typescript/${name}`), join(assetFolder, `compiler-${name}`))
      }
      const page = readFileSync(join(assetFolder, 'page.js'), 'utf8')
      const scripts = [
        page,
        readViewerAsset('page.js'),
        engine,
        types?.compiler ?? '',
        ...figureScripts.values(),
      ]
      writeFileSync(join(assetFolder, 'page-licences.md'), extractLicenceNotices(scripts))
      for (const [name, exercise] of exercises) write(getExerciseChunkName(name), exercise)
    })
    return { hasTypes, warnings }
  } catch (error) {
    if (error instanceof UsageError || !('syscall' in (error as Error))) throw error
    throw new UsageError(
      `Expected --site to name a folder that can be written, got '${folderArgument}': ${(error as Error).message}.`,
    )
  }
}

async function createSiteExercise(
  course: CourseFolder,
  exercise: ExerciseFolder,
): Promise<SiteExercise> {
  const { text, start, solutions, judgePath, imports } = exercise
  const judge = {
    code: await bundleJudge(judgePath, { minify: true }),
    rules: { imports, isLab: false },
    // Without a `salt`, seeds are 1, 2, …; `effort` limits the events spent on shrinking a failure.
    grading: { salt: null, effort: EXPLAIN_EVENT_BUDGET },
    start: start[ENTRY_FILE]!,
  }
  const { task, hints, afterwards } = text
  const solution = solutions[0]?.files[ENTRY_FILE] ?? ''
  const taskLine = findFirstRegion(markStarter(exercise))
  const links = createSiteLinks(course, getExerciseText(exercise))
  return { task, hints, afterwards, links, start: judge.start, taskLine, solution, judge }
}

/** @throws UsageError if the folder holds anything but a previous export. */
function prepareOutputFolder(folder: string, folderArgument: string): void {
  const page = join(folder, 'index.html')
  const isOurs = existsSync(page) && readFileSync(page, 'utf8').includes(`content="${generator}`)
  if (!isOurs && existsSync(folder) && readdirSync(folder).length > 0)
    throw new UsageError(
      `Expected --site to name a new folder, or one with a site that this command wrote, got '${folderArgument}', which has other files.`,
    )
  mkdirSync(folder, { recursive: true })
}

function createContents(
  course: CourseFolder,
  identity: SiteIdentity,
  exercises: ReadonlyMap<string, SiteExercise>,
  hasTypes: boolean,
): SiteContents {
  const { about, topics } = course
  return {
    ...identity,
    about,
    links: createSiteLinks(course, getIntroduction(course)),
    topics: topics
      .map((topic) => ({
        title: topic.title,
        chapter: topic.chapter && { name: topic.chapter.name, title: topic.chapter.title },
        exercises: topic.exercises
          .filter(({ isLab }) => !isLab)
          .map(({ name, text }) => ({
            name,
            title: text.title,
            starterDigest: digestStarter(exercises.get(name)!.start),
            graderDigest: digestText(version + JSON.stringify(exercises.get(name)!.judge)),
          })),
      }))
      .filter(({ chapter, exercises }) => chapter !== null || exercises.length > 0),
    engine: version,
    hasTypes,
  }
}

function renderIndexHtml({ title }: CourseFolder): string {
  // A page opened from disk does not share an origin with its files.
  const sameOrigin = "'self' file:"
  // The nonce authorizes the scripts of the trace viewer that this page generates.
  const nonce = randomUUID()
  const policy = `default-src 'none'; script-src ${sameOrigin} blob: 'wasm-unsafe-eval' 'nonce-${nonce}'; style-src ${sameOrigin} 'unsafe-inline'; worker-src blob:; frame-src blob:; img-src data:`
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="generator" content="${generator}, ${version}">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<link rel="stylesheet" href="${ASSET_FOLDER}/page.css">
</head>
<body>
<div id="page"><noscript>The exercises of this course run in the browser, and need JavaScript for it.</noscript></div>
<script src="${ASSET_FOLDER}/views.js"></script>
<script nonce="${nonce}" src="${ASSET_FOLDER}/page.js"></script>
</body>
</html>
`
}
