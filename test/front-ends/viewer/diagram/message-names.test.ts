import { expect, test } from 'vitest'
import { formatAllJsonAsMessages } from '../../../../src/failures/explain/timeline/payload-text.ts'
import { extractName } from '../../../../src/front-ends/viewer/diagram/message-names.ts'

test.for([
  ['done', 'done'],
  ['two\nlines', 'two\nlines'],
  ['voteReq {transaction: "t1"}', 'voteReq'],
  ['POST /put {"key":"k1"}', 'POST /put'],
  ['charge(10, "alice")', 'charge()'],
  ['`update accounts set balance = 10 where id = 1`', 'update accounts set balance …'],
  [`'{"entries":[{"f":"put"}],"type":"append"}\\n'`, 'append'],
  [`'{"done":true}\\n'`, '{done: true}'],
  [`'{"term":1,"granted":true,"reason":"none at all"}\\n'`, ''],
])('the arrow of %s is labelled %j', ([text, name]) => {
  expect(extractName(text)).toBe(name)
})

test.for([
  [
    `n1 gets '{"a":"x, y"}\\n' from n2: sends {"b":[1,2]}, stops`,
    'n1 gets {a: "x, y"} from n2: sends {b: [1, 2]}, stops',
  ],
  ['n1 gets {"a":1,…,"z":2}', 'n1 gets {a: 1, …, z: 2}'],
  ['n1 gets vote {term: 1}', 'n1 gets vote {term: 1}'],
])('the JSON in %s is shown like a message', ([text, shown]) => {
  expect(formatAllJsonAsMessages(text)).toBe(shown)
})
