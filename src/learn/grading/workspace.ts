import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { version } from '../../corpus/version.ts'
import { writeWhole } from '../../corpus/whole-file.ts'
import { progressFormat as format, type Progress } from '../../course/progress.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { ExerciseFolder } from './course-folder.ts'

const progressName = 'progress.json'

/** The folder in which somebody learns: a file for each exercise that was begun, and how far it has come. */
export class Workspace {
  readonly path: string
  private progress: Progress

  /** @throws UsageError for progress that can't be read. */
  constructor(path: string) {
    this.path = path
    this.progress = progressIn(path)
  }

  /** The folder that is meant: the one in which the command runs, if it is one. */
  static at(given: string | undefined): Workspace {
    const here = process.cwd()
    return new Workspace(resolve(given ?? (existsSync(join(here, progressName)) ? here : 'lightcone-course')))
  }

  /** Makes the folder what an editor wants, unless it is there. */
  open(): void {
    try {
      mkdirSync(this.path, { recursive: true })
      this.writeNew('package.json', packageJson())
      this.writeNew('tsconfig.json', tsconfig)
      if (!existsSync(join(this.path, progressName))) this.save()
    } catch (error) {
      if (error instanceof UsageError) throw error
      throw new UsageError(
        `Expected to write into ${this.path}, but there it can't: ${(error as Error).message}. Go to a folder of your own, or name one with --folder.`,
      )
    }
  }

  fileOf({ name }: ExerciseFolder): string {
    return join(this.path, `${name}.ts`)
  }

  /** The file of an exercise, as it is called from where the command runs. */
  shownFileOf(exercise: ExerciseFolder): string {
    return relative(process.cwd(), this.fileOf(exercise))
  }

  /** Writes what an exercise begins with, unless its file is there. */
  begin(exercise: ExerciseFolder): void {
    this.writeNew(`${exercise.name}.ts`, exercise.start)
  }

  /** Begins an exercise anew; what was there is kept beside it. Where that is. */
  reset(exercise: ExerciseFolder): string {
    const file = this.fileOf(exercise)
    const kept = file.replace(/\.ts$/, '.before.txt')
    if (existsSync(file)) writeFileSync(kept, readFileSync(file))
    writeFileSync(file, exercise.start)
    return relative(process.cwd(), kept)
  }

  /** `null` while there is no file. */
  answerTo(exercise: ExerciseFolder): string | null {
    try {
      return readFileSync(this.fileOf(exercise), 'utf8')
    } catch {
      return null
    }
  }

  isDone({ name }: ExerciseFolder): boolean {
    return this.progress.done.includes(name)
  }

  hintsOf({ name }: ExerciseFolder): number {
    return this.progress.hints[name] ?? 0
  }

  markDone(exercise: ExerciseFolder): void {
    if (this.isDone(exercise)) return
    this.progress = { ...this.progress, done: [...this.progress.done, exercise.name] }
    this.save()
  }

  takeHint({ name, text }: ExerciseFolder): void {
    const hints = Math.min((this.progress.hints[name] ?? 0) + 1, text.hints.length)
    this.progress = { ...this.progress, hints: { ...this.progress.hints, [name]: hints } }
    this.save()
  }

  private save(): void {
    const text = `${JSON.stringify(this.progress, null, 2)}\n`
    writeWhole(join(this.path, progressName), [Buffer.from(text)], 'your progress')
  }

  private writeNew(name: string, text: string): void {
    const path = join(this.path, name)
    if (existsSync(path)) return
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text, { flag: 'wx' })
  }
}

function progressIn(folder: string): Progress {
  const path = join(folder, progressName)
  if (!existsSync(path)) return { format, done: [], hints: {} }
  let read: Partial<Progress>
  try {
    read = JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    throw new UsageError(
      `Expected ${path} to be the progress of a course, but it can't be read: ${(error as Error).message}. Mend it, or remove it to begin anew; your answers stay.`,
    )
  }
  if (read?.format === format && Array.isArray(read.done))
    return { format, done: read.done, hints: read.hints ?? {} }
  throw new UsageError(
    `Expected ${path} to be of the format '${format}', got '${read?.format}'. A newer lightcone may have written it: npm install lightcone@latest.`,
  )
}

/** So that `npm install` brings an editor the types. */
function packageJson(): string {
  const devDependencies = { lightcone: `^${version}`, typescript: '>=5.8' }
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
