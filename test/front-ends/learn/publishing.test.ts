import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { beforeEach, describe, expect, it } from 'vitest'
import { progressFormat } from '../../../src/front-ends/learn/exercises/progress.ts'
import { BuiltCommand } from '../cli/built-command.ts'
import { illustratedFiles } from './publishing/illustrated-course.ts'

describe('a course with a chapter', { tags: 'slow' }, () => {
  let command: BuiltCommand
  beforeEach(() => {
    command = new BuiltCommand()
    for (const [path, text] of Object.entries(illustratedFiles))
      command.write(`course/${path}`, text)
    return () => command.remove()
  }, 600_000)
  const learn = (...args) => command.run(['learn', '--course', 'course', ...args])
  const read = (path) => command.read(path).toString()
  const exists = (path) => existsSync(join(command.folder, path))

  it('prints the chapter with a link to its figures, and keeps the progress', async () => {
    const progress = JSON.stringify({ format: progressFormat, done: ['small/count'], hints: {} })
    command.write('lightcone-course/progress.json', progress)
    const { out } = await learn('small/chapter')
    expect(out).toContain('[Figure: Live.]')
    expect(existsSync(fileURLToPath(/file:\S+#small\/chapter/.exec(out)[0]))).toBe(true)
    expect(read('lightcone-course/progress.json')).toBe(progress)
  })

  it('is copied without the code of a solution or the images of omitted hints', async () => {
    await learn('--export', 'copy')
    expect(read('copy/small/figures.ts')).toContain('tally')
    expect(read('copy/small/solved.ts')).toContain('Bob counts.')
    expect(read('copy/small/solved.ts')).not.toContain('unused')
    expect(read('copy/small/count/exercise.md')).not.toMatch(/Hint|secret/)
    expect(['a sketch.svg', 'count/hint.svg'].map((file) => exists(`copy/small/${file}`))).toEqual([
      true,
      false,
    ])
  })

  it('is copied with hints and discussions on request, unless they quote the solution', async () => {
    const { out } = await learn('--export', 'copy', '--keep', 'hints,discussions')
    expect(read('copy/small/count/exercise.md')).toMatch(/The last hint.*The secret/s)
    expect(read('copy/small/count/exercise.md')).not.toContain('unused')
    expect(out).toContain('hints that quote its solution')
    expect(exists('copy/small/count/hint.svg')).toBe(true)
  })

  it('fails the check for a false claim, and warns of an image outside the course', async () => {
    command.write(
      'course/small/figures.ts',
      read('course/small/figures.ts').replace('=== 1', '> 1'),
    )
    command.write('course/small/chapter.md', '![](figures.ts#ping)\n\n![](../../other.svg)')
    command.write('other.svg', '')
    const { code, out } = await learn('small/chapter', '--check')
    expect([code, out]).toEqual([1, expect.stringMatching(/ping, step 2.*other.svg is left out/s)])
  })

  it('writes no site if a figure is misspelt', async () => {
    command.write('course/small/chapter.md', '![](figures.ts#pin)')
    const { code, err } = await learn('--site', 'site')
    expect([code, err, exists('site')]).toEqual([64, expect.stringContaining("'ping'"), false])
  })
})
