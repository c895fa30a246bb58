import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Chapter, CourseFolder } from '../../learn/grading/course-folder.ts'
import type { Workspace } from '../../learn/grading/workspace.ts'
import { writeSite } from '../../learn/publishing/course-site.ts'
import { colorize } from '../output/colors.ts'
import { renderMarkdown } from '../output/terminal-markdown.ts'

/** The workspace's folder for the site of the chapters. */
const CHAPTERS_FOLDER = '.chapters'

export function formatChapter({ title, text }: Chapter): string {
  return `${colorize('bold', title)}\n\n${renderMarkdown(text, process.stdout.columns)}`
}

/**
 * Writes a site of all chapters, and returns a message with the link to one. The site has no
 * exercises, because answers in a browser would not reach the workspace.
 */
export async function writeChapterPage(
  course: CourseFolder,
  workspace: Workspace,
  { name }: Chapter,
): Promise<string> {
  const folder = join(workspace.path, CHAPTERS_FOLDER)
  const topics = course.topics.map((topic) => ({ ...topic, exercises: [] }))
  await writeSite({ ...course, topics, exercises: [] }, folder, () => {})
  const page = pathToFileURL(join(folder, 'index.html')).href
  return `This chapter with its figures: ${page}#${encodeURI(name)}`
}
