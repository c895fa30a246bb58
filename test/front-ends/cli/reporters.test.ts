import { expect, it } from 'vitest'
import { formatAnnotations } from '../../../src/front-ends/cli/reporters/github-actions.ts'
import { formatJunit } from '../../../src/front-ends/cli/reporters/junit.ts'

const result = {
  name: 'a, "b"',
  path: null,
  status: 'failed',
  summary: 'x < y\n100%',
  details: '\x1b[31m✗\x1b[39m ]]> & \0\ud800 😀\n::end',
} as const

it('JUnit escapes markup and replaces characters that XML forbids', () => {
  const xml = formatJunit([result], 0)
  expect(xml).toContain('name="a, &#34;b&#34;"')
  expect(xml).toContain(
    '<failure message="x &#60; y&#10;100%" type="failed">✗ ]]&#62; &#38; \uFFFD\uFFFD 😀\n::end</failure>',
  )
})

it('an annotation is one line, whatever the message contains', () => {
  expect(formatAnnotations([{ ...result, details: '50%\r\n::end' }])).toEqual([
    '::error title=a%2C "b"%3A x < y%0A100%25::50%25%0D%0A::end',
  ])
})
