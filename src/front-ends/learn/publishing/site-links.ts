import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { listTargets } from '../chapters/markdown.ts'
import type { SiteLinks } from '../exercises/site-parts.ts'
import { type CourseFolder, listChapters } from '../grading/course-folder.ts'
import { type CourseText, findResources, resolveTarget } from './text-resources.ts'

export function getFiguresChunkName(file: string): string {
  return `figures.${file.replaceAll('/', '.')}`
}

/** Resolves a text's links and images. An image is embedded, and a figure is in a chunk. */
export function createSiteLinks(course: CourseFolder, source: CourseText): SiteLinks {
  const links: SiteLinks = {}
  const pages = [...listChapters(course), ...course.exercises.filter(({ isLab }) => !isLab)]
  for (const target of listTargets(source.text, 'link')) {
    const path = resolveTarget(course, source.file, target).replace(/(?:\/exercise)?\.md$/, '')
    const page = pages.find(({ name }) => posix.normalize(name) === path)
    if (page) links[target] = { type: 'page', name: page.name }
  }
  const { images, figures } = findResources(course, [source])
  for (const { target, file, mediaType } of images) {
    const bytes = readFileSync(join(course.path, file), 'base64')
    links[target] = { type: 'image', url: `data:${mediaType};base64,${bytes}` }
  }
  for (const { target, file, name } of figures)
    links[target] = { type: 'figure', chunk: getFiguresChunkName(file), name }
  return links
}
