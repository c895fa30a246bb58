import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { formatPath } from '../../../platform/corpus/project.ts'
import { resolvePackagePath } from '../../../platform/package-paths.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import { progressFormat as format, type Progress } from '../exercises/progress.ts'
import {
  type AnswerFiles,
  type ExerciseFolder,
  readSourceFile,
  readSourceFolder,
} from './exercise-folder.ts'

export const WORKSPACE_FOLDER = 'lightcone-course'
const PROGRESS_FILE = 'progress.json'
export const HANDOUT_FILE = 'README.md'

/**
 * A student's folder: one file per started exercise, one folder per lab, and their progress.
 * @param folder By default, the working directory if it is a workspace, and otherwise
 *   ./lightcone-course.
 * @throws UsageError if the progress file is unreadable.
 */
export class Workspace {
  readonly path: string
  private progress: Progress

  constructor(folder: string | undefined) {
    const cwd = process.cwd()
    this.path = resolve(folder ?? (existsSync(join(cwd, PROGRESS_FILE)) ? cwd : WORKSPACE_FOLDER))
    this.progress = readProgress(this.path)
  }

  /** Creates the folder and the project files that editors need, unless they exist. */
  open(): void {
    try {
      mkdirSync(this.path, { recursive: true })
      writeIfMissing(join(this.path, 'package.json'), createPackageJson())
      writeIfMissing(join(this.path, 'tsconfig.json'), tsconfig)
      if (!existsSync(join(this.path, PROGRESS_FILE))) this.save()
    } catch (error) {
      if (error instanceof UsageError) throw error
      throw new UsageError(
        `Expected to write into ${this.path}, but that failed: ${(error as Error).message}. Go to a folder of your own, or name one with --folder.`,
      )
    }
  }

  /** Returns the path of one of an answer's files; by default, of the one with its exports. */
  getFilePath({ name, isLab }: ExerciseFolder, file = ENTRY_FILE): string {
    return isLab ? join(this.path, name, file) : join(this.path, `${name}.ts`)
  }

  /** Returns an exercise's file path relative to the working directory. */
  getDisplayPath(exercise: ExerciseFolder, file = ENTRY_FILE): string {
    return formatPath(this.getFilePath(exercise, file))
  }

  /** Writes the starter code unless the answer exists, and a lab's handout if it is missing. */
  begin(exercise: ExerciseFolder): void {
    if (!existsSync(this.getFilePath(exercise)))
      for (const [file, text] of Object.entries(exercise.start))
        writeIfMissing(this.getFilePath(exercise, file), text)
    const { title, task } = exercise.text
    if (exercise.isLab)
      writeIfMissing(this.getFilePath(exercise, HANDOUT_FILE), `# ${title}\n\n${task}\n`)
  }

  /** Restores the starter code, and returns the paths of backups of the files that it replaced. */
  reset(exercise: ExerciseFolder): string[] {
    return Object.entries(exercise.start).flatMap(([file, text]) => {
      const filePath = this.getFilePath(exercise, file)
      const backupPath = filePath.replace(/\.[jt]s$/, '.before.txt')
      const isChanged = existsSync(filePath) && readFileSync(filePath, 'utf8') !== text
      if (isChanged) renameSync(filePath, backupPath)
      writeIfMissing(filePath, text)
      return isChanged ? [formatPath(backupPath)] : []
    })
  }

  /** Whether the student has changed the main file of the starter code. */
  isEdited(exercise: ExerciseFolder): boolean {
    const text = readSourceFile(this.getFilePath(exercise))
    return text !== null && text !== exercise.start[ENTRY_FILE]
  }

  isDone({ name }: ExerciseFolder): boolean {
    return this.progress.done.includes(name)
  }

  countRevealedHints({ name }: ExerciseFolder): number {
    return this.progress.hints[name] ?? 0
  }

  markDone(exercise: ExerciseFolder): void {
    if (this.isDone(exercise)) return
    this.progress = { ...this.progress, done: [...this.progress.done, exercise.name] }
    this.save()
  }

  revealHint({ name, text }: ExerciseFolder): void {
    const hints = Math.min((this.progress.hints[name] ?? 0) + 1, text.hints.length)
    this.progress = { ...this.progress, hints: { ...this.progress.hints, [name]: hints } }
    this.save()
  }

  private save(): void {
    const text = `${JSON.stringify(this.progress, null, 2)}\n`
    writeFileAtomically(join(this.path, PROGRESS_FILE), text, 'your progress')
  }
}

/**
 * Reads the answer to an exercise from a student's folder; `null` if there is none.
 * @throws Error if a file is unreadable.
 */
export function readAnswer(folder: string, { name, isLab }: ExerciseFolder): AnswerFiles | null {
  if (isLab) return readSourceFolder(join(folder, name))
  const text = readSourceFile(join(folder, `${name}.ts`))
  return text === null ? null : { [ENTRY_FILE]: text }
}

function writeIfMissing(path: string, text: string): void {
  if (existsSync(path)) return
  mkdirSync(dirname(path), { recursive: true })
  writeFileAtomically(path, text, 'the exercise')
}

function readProgress(folder: string): Progress {
  const path = join(folder, PROGRESS_FILE)
  if (!existsSync(path)) return { format, done: [], hints: {} }
  let parsed: Partial<Progress>
  try {
    parsed = JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    throw new UsageError(
      `Expected ${path} to be the progress of a course, but it can't be read: ${(error as Error).message}. Fix it, or remove it to start over; your answers stay.`,
    )
  }
  if (parsed?.format === format && Array.isArray(parsed.done))
    return { format, done: parsed.done, hints: parsed.hints ?? {} }
  throw new UsageError(
    `Expected ${path} to be of the format '${format}', got '${parsed?.format}'. A newer lightcone may have written it; use that version.`,
  )
}

/**
 * Lets `npm install` provide the types for the student's editor. It links to the running copy of
 * lightcone, because a version range would install an unrelated package from the registry.
 */
function createPackageJson(): string {
  const devDependencies = { lightcone: `file:${resolvePackagePath('.')}`, typescript: '>=5.8' }
  return `${JSON.stringify({ private: true, type: 'module', devDependencies }, null, 2)}\n`
}

const tsconfig = `${JSON.stringify(
  {
    compilerOptions: {
      target: 'es2023',
      module: 'nodenext',
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      types: [],
      allowImportingTsExtensions: true,
    },
  },
  null,
  2,
)}\n`
