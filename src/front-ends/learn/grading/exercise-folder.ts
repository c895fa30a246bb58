import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { formatPath, isFolder } from '../../../platform/corpus/project.ts'
import { readTextFile } from '../../../platform/corpus/text-file.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import { FILE_BYTES_MAX, OVERSIZED_TEXT } from '../answers/answer-limits.ts'
import type { AnswerRules } from '../exercises/judge.ts'
import {
  type ExerciseText,
  parseExerciseText,
  parseVariants,
  type Regions,
} from './exercise-text.ts'
import { hasRegion, replaceRegions, stripRegionMarkers } from './regions.ts'

/** The source files of an answer, by relative path. An exercise's answer has only the entry. */
export type AnswerFiles = Readonly<Record<string, string>>

/**
 * Reads a source file with Unix line ends. Returns `null` for anything but a regular file: a link
 * in a submission could point to the teacher's solution. A file that is too large has
 * `OVERSIZED_TEXT`.
 * @throws Error if the file is unreadable.
 */
export function readSourceFile(path: string): string | null {
  const stats = lstatSync(path, { throwIfNoEntry: false })
  if (stats?.isFile() !== true) return null
  if (stats.size > FILE_BYTES_MAX) return OVERSIZED_TEXT
  return readTextFile(path).replaceAll('\r\n', '\n')
}

/** Reads the source files in a folder and its subfolders; `null` if it has no entry file. */
export function readSourceFolder(folder: string): AnswerFiles | null {
  if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return null
  const files = Object.fromEntries(listSources(folder, ''))
  return ENTRY_FILE in files ? files : null
}

function listSources(root: string, prefix: string): [path: string, text: string][] {
  return readdirSync(join(root, prefix), { withFileTypes: true }).flatMap((entry) => {
    const path = `${prefix}${entry.name}`
    if (entry.name.startsWith('.') || entry.name === 'node_modules') return []
    if (entry.isDirectory()) return listSources(root, `${path}/`)
    const text = /\.[jt]s$/.test(path) ? readSourceFile(join(root, path)) : null
    return text === null ? [] : [[path, text]]
  })
}

/** Lists the values that files import from lightcone by name; `*` stands for a namespace import. */
function listImportedNames(files: AnswerFiles): string[] {
  const pattern = /^(?:import|export) (?!type )(\*[^'"]*|\{[^}]*\}) from ['"]lightcone\b/gm
  return [...Object.values(files).join('\n').matchAll(pattern)].flatMap(([, clause = '']) =>
    clause.startsWith('*')
      ? ['*']
      : [...clause.matchAll(/[{,]\s*(?!type )(\w+)/g)].map(([, name = '']) => name),
  )
}

/** An exercise or a lab, as read from its folder. */
export interface ExerciseFolder extends AnswerRules {
  /** Such as `raft/figure-8`. */
  readonly name: string
  readonly topic: string
  readonly text: ExerciseText
  /** Path of the module that grades answers. */
  readonly judgePath: string
  /** The starter code. */
  readonly start: AnswerFiles
  /** Answers that must pass, the reference solution first. A student's copy has none. */
  readonly solutions: readonly SampleAnswer[]
  /** Answers that must fail. */
  readonly wrong: readonly WrongAnswer[]
  /** The reference solution with its region markers; `null` in a lab. */
  readonly markedSolution: string | null
}

/** An answer with which the author tests an exercise. */
export interface SampleAnswer {
  readonly label: string
  readonly files: AnswerFiles
}

export interface WrongAnswer extends SampleAnswer {
  /** Text that the feedback on this answer must contain. */
  readonly feedback: string
  /** In a lab, the part that must fail. */
  readonly part?: string
}

type Answers = Omit<ExerciseFolder, 'name' | 'topic' | 'text' | 'judgePath'>

/**
 * Reads an exercise. A folder with a `starter` subfolder is a lab.
 * @throws UsageError if a file is missing or malformed.
 */
export function readExercise(course: string, name: string, topic: string): ExerciseFolder {
  const folder = join(course, name)
  const read = (file: string) => {
    try {
      return readTextFile(resolve(folder, file)).replaceAll('\r\n', '\n')
    } catch {
      throw new UsageError(
        `Expected the exercise ${name} to have ${file}, but it can't be read in ${formatPath(folder) || '.'}.`,
      )
    }
  }
  read('judge.ts')
  const markdown = read('exercise.md')
  try {
    const text = parseExerciseText(markdown)
    const answers =
      text.start === null && isFolder(join(folder, 'starter'))
        ? readLabAnswers(folder, read)
        : deriveAnswers(text, read(text.solution))
    return { name, topic, text, judgePath: join(folder, 'judge.ts'), ...answers }
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(`In the exercise ${name}: ${(error as Error).message}.`)
  }
}

/** Returns an exercise's starter code, with the markers of only the regions that students write. */
export function markStarter({ markedSolution, text: { start } }: ExerciseFolder): string {
  const marked = replaceRegions(markedSolution!, start!)
  // In a student's copy, `## Start` is empty and the other markers are gone already.
  return start!.size === 0 ? marked : stripRegionMarkers(marked, [...start!.keys()])
}

/** Builds an exercise's answers by replacing regions of its solution. */
function deriveAnswers({ start, correct, wrong }: ExerciseText, markedSolution: string): Answers {
  if (start === null) throw new Error("exercise.md has no '## Start', which gives the starter code")
  const build = (regions: Regions) => applyRegions({ [ENTRY_FILE]: markedSolution }, regions)
  const reference = { label: 'the solution', files: build(new Map()) }
  const alternatives = correct.map(({ label, regions }) => ({ label, files: build(regions) }))
  return {
    isLab: false,
    imports: [build(start), reference.files].flatMap(listImportedNames),
    start: build(start),
    // In a student's copy, the file holds the starter code and `## Start` replaces nothing.
    solutions: start.size === 0 ? [] : [reference, ...alternatives],
    wrong: wrong.map(({ label, regions }) => ({ label, feedback: label, files: build(regions) })),
    markedSolution,
  }
}

/** Reads `starter`, and each design in `solutions` with the bugs that its `bugs.md` plants. */
function readLabAnswers(folder: string, read: (file: string) => string): Answers {
  const readFiles = (path: string) => {
    const files = readSourceFolder(join(folder, path))
    if (files === null) throw new Error(`${path} has no ${ENTRY_FILE}`)
    if (Object.values(files).includes(OVERSIZED_TEXT))
      throw new Error(`${path} has a file that is larger than 1 MB`)
    return files
  }
  const start = readFiles('starter')
  const solutionsFolder = join(folder, 'solutions')
  const designs = (isFolder(solutionsFolder) ? readdirSync(solutionsFolder).sort() : [])
    .filter((name) => isFolder(join(solutionsFolder, name)))
    .map((name) => {
      // A student's answer has the starter's files next to its own.
      const ownFiles = mapValues(readFiles(`solutions/${name}`), (text) =>
        text.replaceAll('../../starter/', './'),
      )
      const bugsPath = `solutions/${name}/bugs.md`
      const bugs = existsSync(join(folder, bugsPath)) ? parseVariants(read(bugsPath), 'Wrong') : []
      return { name, files: { ...start, ...ownFiles }, bugs }
    })
  return {
    isLab: true,
    imports: listImportedNames(start),
    start,
    solutions: designs.map(({ name, files }) => ({
      label: name,
      files: applyRegions(files, new Map()),
    })),
    wrong: designs.flatMap(({ name, files, bugs }) =>
      bugs.map(({ label, regions }) => ({
        label: `${label} (in ${name})`,
        // The bug must fail a test, rather than fail to compile.
        feedback: "Test '",
        part: label.split(':')[0]!,
        files: applyRegions(files, regions),
      })),
    ),
    markedSolution: null,
  }
}

/** Replaces each region in the files that have it, and removes all markers. */
function applyRegions(files: AnswerFiles, regions: Regions): AnswerFiles {
  for (const name of regions.keys())
    if (!Object.values(files).some((text) => hasRegion(text, name)))
      throw new Error(`the solution has no '// <${name}>'`)
  return mapValues(files, (text) => {
    const ownRegions = new Map([...regions].filter(([name]) => hasRegion(text, name)))
    return stripRegionMarkers(replaceRegions(text, ownRegions))
  })
}
