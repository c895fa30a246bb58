import { expect, it } from 'vitest'
import { Traffic } from '../../../../../src/front-ends/simulated/suites/key-value/traffic.ts'

it.each([
  ['its own connection', ['own'], 'own', 'busy'],
  ['the connection of an earlier request', ['own'], 'other', undefined],
  ['the connection of a later request', ['own', 'other'], 'other', undefined],
  ['any connection, if it has used none', [], 'other', undefined],
])('a failed request is quoted with a reply on %s: %j, %s, %s', (_, used, answered, quote) => {
  const traffic = new Traffic()
  const { position } = traffic
  for (const connection of used)
    traffic.add('test', 'n1', { type: 'DATA', bytes: 'put' }, connection)
  traffic.add('n1', 'test', { type: 'DATA', bytes: 'busy' }, answered)
  expect(traffic.quoteReply('n1', position, true)).toBe(quote)
})
