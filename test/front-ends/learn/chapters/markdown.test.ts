import { expect, it } from 'vitest'
import { listTargets, parseMarkdown } from '../../../../src/front-ends/learn/chapters/markdown.ts'

const listFormulas = (tokens) =>
  tokens.flatMap((token) =>
    token.type === 'formula' ? token.text : listFormulas(token.tokens ?? []),
  )

it.each([
  ['If $m_1 \\to m_2$, then ($a*b*c$).', ['m_1 \\to m_2', 'a*b*c']],
  ['$$\na\n- b\n$$', ['\na\n- b\n']],
  ['It costs $5 or $6, or $5-$6.', []],
  ['Pay $5 with `$card`, or \\$x$.', []],
])('finds the formulas of %j', (text, formulas) => {
  expect(listFormulas(parseMarkdown(text))).toEqual(formulas)
})

it('keeps the punctuation after a formula with the formula', () => {
  const [{ tokens }] = parseMarkdown('($a$), or $b$ too')
  expect(tokens.map(({ text, punctuation = '' }) => text + punctuation)).toEqual([
    '(',
    'a),',
    ' or ',
    'b',
    ' too',
  ])
})

it('finds images in tables and by reference, but not in code', () => {
  const text = '| a |\n|---|\n| ![](a.png) |\n\n![b][b] `![](c.png)`\n\n[b]: b.png'
  expect(listTargets(text, 'image')).toEqual(['a.png', 'b.png'])
})
