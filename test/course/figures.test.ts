import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { listTargets } from '../../src/front-ends/learn/chapters/markdown.ts'
import { shippedCourse } from '../../src/front-ends/learn/grading/bundled-course.ts'
import { listChapters, readCourse } from '../../src/front-ends/learn/grading/course-folder.ts'
import {
  findResources,
  resolveTarget,
} from '../../src/front-ends/learn/publishing/text-resources.ts'

const course = readCourse(shippedCourse)

describe.each(listChapters(course))('$name', (chapter) => {
  const { figures, warnings } = findResources(course, [chapter])

  it('has figures that show what their steps claim', async () => {
    expect(figures).not.toEqual([])
    for (const { file, name } of figures) {
      const exported = await import(join(course.path, file))
      expect.soft(exported[name].check(), name).toBeNull()
    }
  })

  it('has no broken image or link', () => {
    const broken = listTargets(chapter.text, 'link')
      .filter((target) => !URL.canParse(target))
      .filter(
        (target) => !existsSync(join(course.path, resolveTarget(course, chapter.file, target))),
      )
    expect([...warnings, ...broken]).toEqual([])
  })
})
