import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import type { SiteContents, SiteIdentity } from '../exercises/site-parts.ts'
import type { CourseFolder } from '../grading/course-folder.ts'

/**
 * Returns the identity of a site that replaces the one whose table of contents is at `contentsPath`,
 * if there is one. A new title gets a new id, because an author may build two courses in one folder
 * and publish them side by side.
 */
export function identifySite(course: CourseFolder, contentsPath: string): SiteIdentity {
  const { title } = course
  const previous = readPrevious(course, contentsPath)
  if (previous === null) return { title, id: randomUUID(), formerTitles: [] }
  // Sites of 0.10.0 and earlier have only a title.
  const { id = randomUUID(), formerTitles = [] } = previous
  return {
    title,
    id: previous.title === title ? id : randomUUID(),
    formerTitles: [...formerTitles, previous.title].filter((former) => former !== title),
  }
}

/** `null` unless the chunk is whole, and lists one of the course's exercises. */
function readPrevious({ exercises }: CourseFolder, path: string): SiteContents | null {
  if (!existsSync(path)) return null
  const chunk = readFileSync(path, 'utf8')
  try {
    const contents: SiteContents = JSON.parse(
      chunk.slice(chunk.indexOf('{'), chunk.lastIndexOf('}') + 1),
    )
    const names = contents.topics.flatMap((topic) => topic.exercises.map(({ name }) => name))
    return exercises.some(({ name }) => names.includes(name)) ? contents : null
  } catch {
    return null
  }
}
