import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { renderMarkdown } from '../../../../src/front-ends/cli/output/terminal-markdown.ts'

const table = '### Parts\n\n| Part | Subject |\n|---|---|\n| A | `yes \\| no` votes |'
const render = (columns: number) => stripVTControlCharacters(renderMarkdown(table, columns))

it('aligns the columns of a table that fits', () => {
  expect(render(40)).toBe('Parts\n\nPart  Subject\nA     yes | no votes')
})

it('lists the cells of a table that is too wide', () => {
  expect(render(18)).toBe('Parts\n\n- A\n    Subject: yes |\n    no votes')
})

it('marks quotes and figures, and leaves formulas and code as they are', () => {
  const text = '> **Rule.** $a*b*c$\n>\n> 1. `[x](y)`\n\n![A run.](figures.ts#run)'
  expect(stripVTControlCharacters(renderMarkdown(text))).toBe(
    '│ Rule. a*b*c\n│ \n│ 1. [x](y)\n\n[Figure: A run.]',
  )
})
