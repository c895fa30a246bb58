import { expect, test } from 'vitest'
import {
  type Measure,
  MessageBuffer,
  measureBy,
} from '../../../src/real-code/databases/message-buffer.ts'
import { frame } from '../../../src/real-code/databases/postgres/messages.ts'
import { createMeasure, encodeCommand } from '../../../src/real-code/databases/redis/resp.ts'
import { measureMessage } from '../../../src/simulator/trace/wire/postgres.ts'

const large = 'x'.repeat(20_000)

test.each<[string, Measure, string[]]>([
  ['PostgreSQL', measureBy(measureMessage), [frame('Q', large), frame('S'), frame('D', large)]],
  [
    'Redis',
    createMeasure(),
    [
      encodeCommand(['set', 'k', large]),
      encodeCommand(Array(2_000).fill('word')),
      '*2\r\n*0\r\n%1\r\n+a\r\n_\r\n',
      `+${large}\r\n`,
      'PING\r\n',
    ],
  ],
])('the messages of %s are whole, and measured a fixed number of times', (_, measure, messages) => {
  const input = messages.join('')
  for (const size of [1, 7, 1_000]) {
    let measured = 0
    const buffer = new MessageBuffer((bytes) => {
      measured += bytes.length
      return measure(bytes)
    })
    const taken: string[] = []
    for (let start = 0; start < input.length; start += size) {
      buffer.append(input.slice(start, start + size))
      for (let message = buffer.take(); message !== ''; message = buffer.take()) taken.push(message)
    }
    expect([taken, buffer.isEmpty]).toEqual([messages, true])
    expect(measured).toBeLessThan(3 * input.length)
  }
})
