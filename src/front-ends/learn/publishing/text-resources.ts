// The images and figures that the Markdown of a course refers to.

import { statSync } from 'node:fs'
import { dirname, extname, isAbsolute, join, relative, resolve } from 'node:path'
import { unescape as decodePath } from 'node:querystring'
import { formatPath } from '../../../platform/corpus/project.ts'
import { ModuleLoader } from '../../../platform/runner/loader/module-loader.ts'
import { appendTo } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean } from '../../../simulator/kernel/nearest.ts'
import { isObject } from '../../../simulator/options/checks.ts'
import type { RecordedFigure } from '../chapters/figure-views.ts'
import { listTargets } from '../chapters/markdown.ts'
import type { PlayableFigure } from '../chapters/playable-figure.ts'
import { type CourseFolder, listChapters } from '../grading/course-folder.ts'
import type { ExerciseFolder } from '../grading/exercise-folder.ts'

/** Markdown, and the path of its file within the course. */
export interface CourseText {
  readonly file: string
  readonly text: string
}

/** `target` is as the Markdown has it, and `file` is a path within the course. */
interface Resource {
  readonly target: string
  readonly file: string
}

/** `name` is that of the export. */
export type FigureResource = Resource & { readonly name: string }

interface Resources {
  readonly images: (Resource & { readonly mediaType: string })[]
  readonly figures: FigureResource[]
  /** One for each image that cannot be included. */
  readonly warnings: string[]
}

const mediaTypes: Readonly<Record<string, string>> = {
  '.avif': 'image/avif',
  '.gif': 'image/gif',
  '.jpeg': 'image/jpeg',
  '.jpg': 'image/jpeg',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.webp': 'image/webp',
}

export function getExerciseText({ name, text }: ExerciseFolder): CourseText {
  const { task, hints, afterwards } = text
  return { file: `${name}/exercise.md`, text: [task, ...hints, afterwards].join('\n\n') }
}

export function getIntroduction({ about }: CourseFolder): CourseText {
  return { file: 'course.md', text: about }
}

export function listTexts(course: CourseFolder): CourseText[] {
  return [
    getIntroduction(course),
    ...listChapters(course),
    ...course.exercises.map(getExerciseText),
  ]
}

/** Returns the path within the course to which a link in `file` leads. */
export function resolveTarget({ path }: CourseFolder, file: string, target: string): string {
  const targetPath = resolve(path, dirname(file), decodePath(target.replace(/[?#].*/, '')))
  return relative(path, targetPath).replaceAll('\\', '/')
}

/** @throws UsageError if the file of a figure is not in the course. */
export function findResources(course: CourseFolder, texts: readonly CourseText[]): Resources {
  const resources: Resources = { images: [], figures: [], warnings: [] }
  for (const source of texts)
    for (const target of listTargets(source.text, 'image')) {
      const file = resolveTarget(course, source.file, target)
      const mediaType = mediaTypes[extname(file).toLowerCase()]
      const isInCourse =
        !(URL.canParse(target) || file.startsWith('../') || isAbsolute(file)) &&
        statSync(join(course.path, file), { throwIfNoEntry: false })?.isFile()
      if (/\.m?[jt]s$/.test(file)) {
        if (!isInCourse)
          throw new UsageError(
            `Expected the figure ${target} in ${source.file} to name a file in the course's folder, but there is none. Its path is relative to the text.`,
          )
        resources.figures.push({ target, file, name: target.split('#')[1] ?? 'default' })
      } else if (isInCourse && mediaType) resources.images.push({ target, file, mediaType })
      else
        resources.warnings.push(
          `${source.file}: the image ${target} is left out. Put it in the course's folder, as one of ${Object.keys(mediaTypes).join(', ')}.`,
        )
    }
  return resources
}

const loader = new ModuleLoader()

/** @throws UsageError if the file cannot be run, or does not export that figure. */
export async function loadFigure(
  course: CourseFolder,
  { file, name }: Omit<FigureResource, 'target'>,
): Promise<PlayableFigure | RecordedFigure> {
  const path = join(course.path, file)
  const exported = await loader.importFile(path).catch((error: Error) => {
    throw new UsageError(`The figures in ${formatPath(path)} cannot be loaded: ${error.message}`)
  })
  const figure: unknown = exported[name]
  if (isFigure(figure)) return figure
  throw new UsageError(
    `Expected ${formatPath(path)} to export a figure() as '${name}', but it does not.${didYouMean(name, Object.keys(exported))}`,
  )
}

function isFigure(value: unknown): value is PlayableFigure | RecordedFigure {
  return isObject(value) && ('playable' in value || 'frames' in value)
}

/** Returns a message for each figure whose run differs from its claims. */
export async function checkFigures(
  course: CourseFolder,
  figures: readonly FigureResource[],
): Promise<string[]> {
  const problems: string[] = []
  for (const resource of figures) {
    const figure = await loadFigure(course, resource)
    const problem = 'frames' in figure ? null : figure.check()
    if (problem !== null) problems.push(`${resource.file}#${resource.name}, ${problem}`)
  }
  return problems
}

export function groupByFile(figures: readonly FigureResource[]): Map<string, string[]> {
  const namesByFile = new Map<string, string[]>()
  for (const { file, name } of figures) appendTo(namesByFile, file, name)
  return namesByFile
}
