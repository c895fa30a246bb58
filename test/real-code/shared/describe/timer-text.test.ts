import { runInThisContext } from 'node:vm'
import { expect, it } from 'vitest'
import { formatFiredTimer } from '../../../../src/real-code/shared/describe/timer-text.ts'

it.each([
  ['setTimeout', '() => this.flush()', 'flush() after 5 ms'],
  ['setTimeout', 'async () => {\n  await log.sync(1);\n}', 'sync() after 5 ms'],
  ['setInterval', '(function poll() {}).bind(null)', 'poll() every 5 ms'],
  ['setTimeout', '() => { stop(); start() }', 'setTimeout(5 ms) fires'],
  ['setTimeout', '() => isDue && flush()', 'setTimeout(5 ms) fires'],
  ['setTimeout', '() => resolve(1)', 'setTimeout(5 ms) fires'],
  ['setInterval', '() => peers.forEach(replicate)', 'setInterval(5 ms) fires'],
  ['setInterval', '() => this.push()', 'push() every 5 ms'],
])('%s(%j) is printed as %s', (kind, source, text) => {
  expect(formatFiredTimer(kind, '5 ms', runInThisContext(source))).toBe(text)
})
