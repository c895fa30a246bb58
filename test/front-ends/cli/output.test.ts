import { afterAll, beforeAll, expect, it } from 'vitest'
import { BuiltCommand } from './built-command.ts'

const source = String.raw`
import { always, defineNode, ms, scenario } from 'lightcone'
const key = 'k\x1b[8m\x07\x9b\r\nz'
const store = defineNode('store', {
  initial: () => ({ [key]: 0, rows: {}, index: new Map(), last: null }),
  boot: (_state, ctx) => ctx.after([ms(1), ms(9)], 'put', key),
  timeout: { put: (_state, ctx) => ctx.broadcast({ type: 'put', [key]: { [key]: key } }) },
  on: {
    put(state, message, ctx) {
      state.rows[key] = ++state[key]
      state.index.set(key, 1)
      state.last = message
      ctx.output({ type: 'stored', [key]: 1 })
    },
  },
})
export default scenario({
  title: 'Keys',
  nodes: { n1: store(), n2: store() },
  until: ms(50),
  verify: {},
  holds: [always('empty', store, (all) => !all.every((one) => one[key] && one.rows[key] && one.index.get(key)))],
})`

let command: BuiltCommand
beforeAll(() => {
  command = new BuiltCommand()
  command.write('scenarios/keys.ts', source)
  command.write(
    'scenarios/quoted.ts',
    source.replace('get(key))', "$& || 'has ' + key.slice(0, 7)"),
  )
})
afterAll(() => command.remove())

it.each([
  'explain keys --seed 1 --full',
  'replay keys --seed 1',
  'replay keys --seed 1 --until 20ms',
  'diff keys 1 2',
  'verify keys',
  'explain quoted --seed 1',
])('%s escapes the control characters of keys', { tags: 'slow' }, async (line) => {
  const { out, err } = await command.run(line.split(' '))
  expect((out + err).split('\n').filter((text) => /\p{Cc}/u.test(text))).toEqual([])
  expect(out + err).toContain(String.raw`k\u001b[8m\u0007\u009b\r\nz`)
})

it.each(['run quoted --seeds 1', 'replay quoted --seed 1', 'verify quoted'])(
  "%s escapes the control characters of a property's message",
  { tags: 'slow' },
  async (line) => {
    const { out, err } = await command.run(line.split(' '))
    expect((out + err).replaceAll('\n', '')).not.toMatch(/\p{Cc}/u)
    expect(out + err).toContain(String.raw`has k\u001b[8m\u0007\u009b`)
  },
)
