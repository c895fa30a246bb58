import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import {
  writeFileAtomically,
  writeFolderAtomically,
} from '../../../platform/corpus/atomic-write.ts'
import { isFolder } from '../../../platform/corpus/project.ts'
import { resolvePackagePath } from '../../../platform/package-paths.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import { type Chapter, type CourseFolder, listChapters } from '../grading/course-folder.ts'
import { type AnswerFiles, type ExerciseFolder, markStarter } from '../grading/exercise-folder.ts'
import type { Grader } from '../grading/grader.ts'
import { hasRegion } from '../grading/regions.ts'
import { bundleFigures, bundleJudgeAs, MINIFY_OPTIONS } from '../grading/sandbox-bundles.ts'
import { findResources, getIntroduction, groupByFile, loadFigure } from './text-resources.ts'

/** Shorter code is a name, rather than a part of the solution. */
const QUOTE_LENGTH_MIN = 20

/** What a copy has only on request: each exercise's last hint, and its discussion. */
export const optionalTexts = ['hints', 'discussions'] as const
export type OptionalText = (typeof optionalTexts)[number]

/**
 * Writes a copy of a course for students: chapters, tasks, hints, starter code and judges, without
 * solutions and sample answers. The copy is also a lightcone package, because the original one
 * contains the solutions of the built-in course. Returns warnings.
 * @param exercises those of the course to copy
 * @throws UsageError if the folder is not empty, or if a judge needs code of a solution.
 */
export async function writeStudentCopy(
  course: CourseFolder,
  exercises: readonly ExerciseFolder[],
  folder: string,
  grader: Grader,
  keep: readonly OptionalText[],
): Promise<string[]> {
  if (existsSync(folder) && !(isFolder(folder) && readdirSync(folder).length === 0))
    throw new UsageError(`Expected --export to name a new or empty folder, got '${folder}'.`)
  // A judge may import the given code from a solution file. It gets the starter code instead.
  const starters = new Map(course.exercises.flatMap(listSolutionFiles))
  // A judge's comments and names may explain what it expects.
  const output = { format: 'es', minify: MINIFY_OPTIONS, comments: false } as const
  const isCopied = ({ name }: ExerciseFolder) => exercises.some((other) => other.name === name)
  const topics = course.topics.filter(
    (topic) =>
      topic.exercises.some(isCopied) ||
      (topic.chapter !== null && course.exercises.every(isCopied)),
  )
  const chapters = listChapters({ ...course, topics })
  const texts = [
    ...chapters.map(({ file, title, text }) => ({ file, text: `# ${title}\n\n${text}\n` })),
    ...exercises.map((exercise) => ({
      file: `${exercise.name}/exercise.md`,
      text: formatExerciseText(exercise, keep),
    })),
  ]
  const { images, figures, warnings } = findResources(course, [getIntroduction(course), ...texts])
  warnings.push(...exercises.flatMap((exercise) => findQuotes(exercise, chapters, keep)))
  for (const [file, names] of groupByFile(figures)) {
    const { code, moduleIds } = await bundleFigures(course.path, file, names, 'es')
    const hasSolution = moduleIds.some((id) => starters.has(id))
    texts.push({ file, text: hasSolution ? await recordFigures(course, file, names) : code })
    if (!hasSolution) warnings.push(...findRetypedSolutions(file, moduleIds, exercises))
  }
  for (const { file, text } of texts) writeFile(folder, file, text)
  for (const { file } of images) writeFile(folder, file, readFileSync(join(course.path, file)))
  for (const exercise of exercises) {
    const { name, isLab, start, judgePath } = exercise
    const write = (path: string, text: string) => writeFile(folder, `${name}/${path}`, text)
    for (const [path, text] of Object.entries(start))
      write(isLab ? `starter/${path}` : 'start.ts', isLab ? text : markStarter(exercise))
    const judge = await bundleJudgeAs(judgePath, output, starters).catch((error) => {
      throw new UsageError(
        `The judge of ${name} cannot be bundled without solutions: ${error.message}`,
      )
    })
    write('judge.ts', judge.code)
    if (judge.moduleIds.some((id) => starters.has(id)))
      await checkCopiedJudge({ ...exercise, judgePath: resolve(folder, name, 'judge.ts') }, grader)
  }
  copyPackage(folder)
  // Written last, so that an incomplete copy is not a course.
  const formatLink = (title: string, target: string) =>
    `[${title.replace(/[[\]]/g, '')}](${target})`
  const sections = topics.flatMap(({ title, chapter, exercises: all }) => [
    `## ${title}`,
    ...(chapter ? [`Chapter: ${formatLink(chapter.title, chapter.file)}`] : []),
    all
      .filter(isCopied)
      .map(({ name, text }) => `- ${formatLink(text.title, name)}`)
      .join('\n'),
  ])
  writeFile(
    folder,
    'course.md',
    `${[`# ${course.title}`, course.about, ...sections].join('\n\n')}\n`,
  )
  return warnings
}

/** Returns a module that exports recordings of the figures, instead of their code. */
async function recordFigures(
  course: CourseFolder,
  file: string,
  names: readonly string[],
): Promise<string> {
  const lines: string[] = []
  for (const name of new Set(names)) {
    const figure = await loadFigure(course, { file, name })
    const recording = JSON.stringify('frames' in figure ? figure : figure.record())
    lines.push(`export ${name === 'default' ? name : `const ${name} =`} ${recording}\n`)
  }
  return lines.join('')
}

/**
 * Removes the solutions of earlier exercises from each starter code. A region that has the name of
 * one that students write earlier in the topic becomes theirs to fill in again.
 */
export function removeEarlierSolutions(exercises: readonly ExerciseFolder[]): ExerciseFolder[] {
  return exercises.map((exercise, index) => {
    const { topic, markedSolution, text } = exercise
    if (markedSolution === null || text.start === null) return exercise
    const regions = new Map(text.start)
    const sources = new Set<string>()
    for (const earlier of exercises.slice(0, index).filter((other) => other.topic === topic))
      for (const [region, code] of earlier.text.start ?? []) {
        if (regions.has(region) || !hasRegion(markedSolution, region)) continue
        // Imports are given code, which differs between exercises.
        if (code.startsWith('import ')) continue
        regions.set(region, `// TODO: copy your answer to ${earlier.name} here.\n${code}`)
        sources.add(earlier.name)
      }
    if (sources.size === 0) return exercise
    const task = `${text.task}\n\nThis exercise builds on your code from ${[...sources].join(', ')}. First copy it to where the file says TODO, without calls of functions that this file lacks.`
    const changed = { ...exercise, text: { ...text, task, start: regions } }
    return { ...changed, start: { [ENTRY_FILE]: markStarter(changed) } }
  })
}

/** Returns a warning for each exercise whose solution is part of the starter code of another. */
export function findRevealedSolutions(exercises: readonly ExerciseFolder[]): string[] {
  return exercises.flatMap((exercise) => {
    const { name } = exercise
    const others = exercises.filter((other) => containsSolution(other.start, exercise))
    const names = others.map((other) => other.name).join(', ')
    return names === '' ? [] : [`The solution of ${name} is in the starter code of ${names}.`]
  })
}

function findRetypedSolutions(
  file: string,
  moduleIds: readonly string[],
  exercises: readonly ExerciseFolder[],
): string[] {
  const sources = fromKeys(moduleIds.filter(existsSync), (id) => readFileSync(id, 'utf8'))
  return exercises
    .filter((exercise) => containsSolution(sources, exercise))
    .map(
      ({ name }) =>
        `The solution of ${name} is in the code of ${file}. Import it instead, so that the copy gets a recording.`,
    )
}

/** Whether the files have most of the lines that an exercise's solution adds to its starter code. */
function containsSolution(
  files: AnswerFiles,
  { start, solutions: [solution] }: ExerciseFolder,
): boolean {
  const [given, code] = [start, files].map((each) => squeeze(Object.values(each).join()))
  const lines = Object.values(solution?.files ?? {})
    .flatMap((text) => text.split('\n').map(squeeze))
    .filter((line) => line.length >= QUOTE_LENGTH_MIN && !/^(?:\/[/*]|\*|import)/.test(line))
    .filter((line) => !given!.includes(line))
  return 2 * lines.filter((line) => code!.includes(line)).length > lines.length
}

function squeeze(code: string): string {
  return code.replace(/[\s;]/g, '')
}

/** Copies the built engine and command, without source maps and the examples. */
function copyPackage(folder: string): void {
  const manifest = JSON.parse(readFileSync(resolvePackagePath('package.json'), 'utf8'))
  for (const key of ['scripts', 'devDependencies', 'files']) delete manifest[key]
  writeFile(folder, 'package.json', `${JSON.stringify({ ...manifest, private: true }, null, 2)}\n`)
  writeFile(folder, 'LICENSE', readFileSync(resolvePackagePath('LICENSE')))
  const filter = (path: string) => !path.endsWith('.map')
  writeFolderAtomically(join(folder, 'dist'), 'the package', (copy) =>
    cpSync(resolvePackagePath('dist'), copy, { recursive: true, filter }),
  )
}

/** Returns the real paths of an exercise's solution files, each with the text to use instead. */
function listSolutionFiles({
  judgePath,
  isLab,
  text,
  start,
  solutions,
}: ExerciseFolder): [string, string][] {
  const folder = dirname(realpathSync(judgePath))
  if (!isLab) return [[resolve(folder, text.solution), start[ENTRY_FILE]!]]
  return solutions.flatMap(({ label: design, files }) =>
    Object.keys(files).map((path): [string, string] => [
      join(folder, 'solutions', design, path),
      '',
    ]),
  )
}

/** @throws UsageError unless the judge still accepts the reference solution. */
async function checkCopiedJudge(exercise: ExerciseFolder, grader: Grader): Promise<void> {
  const [solution] = exercise.solutions
  if (solution === undefined) return
  const { verdict } = await grader.grade(exercise, solution.files, { effort: 0 })
  if (verdict.passed) return
  throw new UsageError(
    `Expected the judge of ${exercise.name} to work without the solution, but it imports code that students write. Use 'import type', or move that code to another file.`,
  )
}

function writeFile(folder: string, path: string, text: string | Uint8Array): void {
  try {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
  } catch (error) {
    throw new UsageError(
      `Expected --export to name a folder that can be written, got '${folder}': ${(error as Error).message}.`,
    )
  }
  writeFileAtomically(join(folder, path), typeof text === 'string' ? text : [text], 'the course')
}

function quotesSolution(markdown: string, { solutions, start }: ExerciseFolder): boolean {
  const given = squeeze(Object.values(start).join())
  const solved = squeeze(solutions.flatMap(({ files }) => Object.values(files)).join())
  return markdown
    .split(/[`\n]/)
    .map(squeeze)
    .some(
      (code) => code.length >= QUOTE_LENGTH_MIN && solved.includes(code) && !given.includes(code),
    )
}

/** Returns a warning for each chapter or requested text that quotes an exercise's solution. */
function findQuotes(
  exercise: ExerciseFolder,
  chapters: readonly Chapter[],
  keep: readonly OptionalText[],
): string[] {
  const { name, text } = exercise
  const optional = { hints: text.hints.join('\n'), discussions: text.afterwards }
  return [
    ...chapters
      .filter((chapter) => quotesSolution(chapter.text, exercise))
      .map(({ file }) => `${file} quotes the solution of ${name}.`),
    ...keep
      .filter((kind) => quotesSolution(optional[kind], exercise))
      .map((kind) => `${name}: ${kind} that quote its solution are left out.`),
  ]
}

function formatExerciseText(exercise: ExerciseFolder, keep: readonly OptionalText[]): string {
  const {
    text: { title, task, hints, afterwards },
    isLab,
  } = exercise
  const formatSection = (heading: string, text: string) =>
    text === '' || quotesSolution(text, exercise) ? [] : [`## ${heading}`, text]
  // An exercise's last hint usually gives the answer.
  const keptHints = isLab || keep.includes('hints') ? hints : hints.slice(0, -1)
  const blocks = [
    `# ${title}`,
    ...(isLab ? [task] : ['Solution: [not included](start.ts)', task, '## Start']),
    ...keptHints.flatMap((hint) => formatSection('Hint', hint)),
    ...(keep.includes('discussions') ? formatSection('Afterwards', afterwards) : []),
  ]
  return `${blocks.join('\n\n')}\n`
}
