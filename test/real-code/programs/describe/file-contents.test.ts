import { expect, test } from 'vitest'
import {
  formatContents,
  formatDifference,
} from '../../../../src/real-code/programs/describe/file-contents.ts'

test.for([
  ['{\n  "log": []\n}', '{\n  "log": [7],\n  "vote": "n1"\n}', 'log + 7, vote = "n1"'],
  ['["milk"]', '["milk","eggs"]', '+ "eggs"'],
  ['{"a":1,"b":2}', '{"b":2,"a":1}', 'the same values'],
  [
    '{"a":[],"b":1}',
    '{"a":[1,2,3,4,5,6],"b":2}',
    'a + 1, a + 2, … 2 more changes, a + 5, a + 6, b: 1 → 2',
  ],
  ['[9007199254740992]', '[9007199254740993]', "'[9007199254740992]' → '[9007199254740993]'"],
  ['[1]\n[2]\n[3]\n', '[3]\n', '- [1], [2] at byte 0'],
  ['[1]\n[2]\n[3]\n', '[1]\n[4]\n', '[2], [3] → [4] at byte 4'],
  ['[1]\n', '[1]\n[2]\n[3', "+ [2], '[3'"],
  ['[1]\n', '', '[1] → empty'],
  ['term=1\nvote=a\n', 'term=1\nvote=b\n', "'vote=a\\n' → 'vote=b\\n' at byte 7"],
  ['\0\0\x01\0', '\0\0\x02\0', "'\\x01' → '\\x02' at byte 2"],
])('the change from %j to %j is printed as %s', ([before, after, text]) => {
  expect(formatDifference(before, after, 0)).toBe(text)
})

test('a change in the middle of a long value does not look like none', () => {
  const [before, after] = ['1', '2'].map(
    (middle) => `${'a '.repeat(200)}${middle}${' b'.repeat(200)}`,
  )
  expect(formatDifference(before, after, 0)).toMatch(/changed from byte 400$/)
  expect(formatDifference(`["${before}"]`, `["${after}"]`, 0)).toMatch(/"1" → "2"/)
})

test.for([
  '{"db":{"password":"hunter2"}}',
  '[1]\n{"apiKey":"hunter2"}\n',
  '{"options":{"token": "my hunter2',
  'A=1\nDB_PASSWORD=hunter2\n',
  'url: redis://app:hunter2@cache',
  'login: password=hunter2',
  '\0\x16{"password":"hunter2"}',
])('the credential in %j is hidden', (contents) => {
  const changed = contents.replace('hunter2', 'hunter3')
  for (const text of [formatContents(contents), formatDifference(contents, changed, 0)]) {
    expect(text).toContain('<secret ')
    expect(text).not.toContain('hunter')
  }
})

test('a long list keeps the key of a tuple, and the first records of a batch', () => {
  const createTuple = (key: string) => ['put', key, 'v'.repeat(200), { term: 1 }]
  expect(formatContents(JSON.stringify(createTuple('k7')))).toMatch(/^\["put", "k7", "v+…v+", \{/)
  const batch = formatContents(JSON.stringify(['k1', 'k2', 'k3'].map(createTuple)))
  expect(batch.match(/k\d/g)).toEqual(['k1', 'k2', 'k3'])
})
