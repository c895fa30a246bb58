import { readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { decodeLink } from '../../../src/failures/recording/playground-link.ts'
import { base64url } from '../../../src/failures/replay/base64url.ts'
import { parseFailure } from '../../../src/failures/replay/failure-record.ts'
import { parseToken } from '../../../src/platform/corpus/token.ts'
import {
  HistoryReader,
  readHistory,
} from '../../../src/simulator/checkers/formats/history-reader.ts'
import { checkStoredDepth, inputLimits } from '../../../src/simulator/data/input-limits.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { hashText } from '../../../src/simulator/kernel/text-hash.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

const nest = (depth: number) => '['.repeat(depth) + ']'.repeat(depth)
const tooDeep = 'at most 10,000 levels deep'

const saved = readFileSync('test/released/corpus/lock/mutual-exclusion-395e1056.json', 'utf8')
const withField = (json: string) => saved.replace('{', `{"extra": ${json},`)

function createToken(json: string): string {
  const body = Buffer.from(json).toString('base64url')
  const digits = [0, 6, 12, 18, 24, 30].map((shift) => base64url[(hashText(body) >>> shift) & 63])
  return `lc1_${body}${digits.join('')}`
}

it('the manual states the limits', () => {
  const manual = readFileSync('docs/limits.md', 'utf8')
  const { historyDepth, historyValueLength, storedDepth, textBytes } = inputLimits
  expect(manual).toContain(`| History | ${historyValueLength / 1e6} million characters`)
  expect(manual).toContain(`2^53 | ${historyDepth} |`)
  expect(manual).toContain(
    `| ${textBytes / 2 ** 20} MiB | ${storedDepth.toLocaleString('en-US')} |`,
  )
})

it('only open brackets outside strings count as nesting', () => {
  const brackets = '['.repeat(20_000)
  for (const json of [nest(10_000), `[${'[],'.repeat(20_000)}1]`, JSON.stringify([`"${brackets}`])])
    expect(() => checkStoredDepth(json, 'it')).not.toThrow()
  expect(() => checkStoredDepth(`["\\\\",${nest(10_000)}]`, 'it')).toThrow(tooDeep)
})

it.each([
  ['a saved failure', () => parseFailure(withField(nest(20_000)), 'it')],
  ['a token', () => parseToken(createToken(nest(20_000)))],
  ['a link', () => decodeLink(encodeURIComponent(nest(20_000)))],
])('%s that is nested too deeply is refused', (_, read) => {
  expect(read).toThrow(tooDeep)
})

it.each([
  ['a deep field of the wrong type', () => parseFailure(`{"format": ${nest(9_999)}}`, 'it')],
  ['a token without JSON', () => parseToken(createToken('[1'))],
  ['a token without a list', () => parseToken(createToken('1'))],
])('%s is a usage error', (_, read) => {
  expect(read).toThrow(UsageError)
})

describe('a history', { tags: 'slow' }, () => {
  it.each([
    ['{"value": "', 'x', 'the JSON object that begins here'],
    ['{:value "', 'x ', 'the string that begins here'],
    ['{:value ', 'x', 'a text without any space'],
    ['0 :invoke :write ', 'x', 'the line'],
    ['', ' ', 'the blank start of the text'],
  ])('that goes on for ever after `%s` is refused', (start, filler, subject) => {
    const reader = new HistoryReader()
    const chunk = filler.repeat(65_536)
    reader.push(start)
    expect(() => {
      for (let count = 0; count < 1_000; count++) reader.push(chunk)
    }).toThrow(`expected ${subject} to end within 50,000,000 characters`)
  })

  it('with maps as the keys of maps is refused before their escapes fill the memory', () => {
    const key = `${'{'.repeat(40)}"a"${' 1}'.repeat(40)}`
    expect(() => readHistory(`{:value ${key}}`)).toThrow('each key of the map')
  })
})

describe('with a heap of 100 MB', { tags: 'slow' }, () => {
  let command: BuiltCommand
  const run = (...args: string[]) =>
    command.runInNewProcess(args, { env: { NODE_OPTIONS: '--max-old-space-size=100' } })

  async function expectRefusal(args: string[], message: string): Promise<void> {
    const { code, err } = await run(...args)
    expect(err).toContain(message)
    expect(code).toBe(64)
  }

  function writeHistory(file: string, operations: [f: string, input: unknown, output: unknown][]) {
    const events = operations.flatMap(([f, input, output]) => [
      { process: 0, type: 'invoke', f, value: input, time: 1_700_000_000_000_000 },
      { process: 0, type: 'ok', f, value: output, time: 1_700_000_000_000_000 },
    ])
    command.write(file, events.map((event) => JSON.stringify(event)).join('\n'))
  }

  beforeAll(() => {
    command = new BuiltCommand()
    command.write('lock.ts', readFileSync('test/released/lock.ts', 'utf8'))
  })

  afterAll(() => command.remove())

  it.each(['replay', 'merge'])('%s refuses a file of 600 MB', async (name) => {
    command.write('large.json', '{"format":"')
    truncateSync(join(command.folder, 'large.json'), 600e6)
    await expectRefusal([name, 'large.json'], 'smaller than 512 MiB')
  })

  it.each([
    ['replay', 20_000, tooDeep],
    ['merge', 20_000, tooDeep],
    ['replay', 9_000, 'nested less deeply'],
  ])('%s refuses %i levels', async (name, depth, message) => {
    command.write('deep.json', withField(nest(depth)).replaceAll('\n', ''))
    await expectRefusal([name, 'deep.json', ...(name === 'replay' ? ['lock.ts'] : [])], message)
  })

  it('replay opens the 3,000 levels that 0.10.0 opens', async () => {
    command.write('deep.json', withField(nest(3_000)))
    expect((await run('replay', 'deep.json', 'lock.ts')).code).toBe(1)
  })

  it('check-history says how to give a history more memory', async () => {
    const value = Array(100_000).fill([])
    writeHistory('large.json', Array(40).fill(['write', value, value]))
    const args = ['check-history', 'large.json', '--model', 'register']
    await expectRefusal(args, 'NODE_OPTIONS=--max-old-space-size=1024')
  })

  it('check-history refuses an offset for its size', async () => {
    const send = (value: string) => `:f :send :value [[:send "k" ${value}]]`
    const [input, output] = [send('1'), send('[1700000000000000001 1]')]
    command.write('log.edn', `{:process 0 :type :invoke ${input}}{:process 0 :type :ok ${output}}`)
    const args = ['check-history', 'log.edn', '--model', 'kafka']
    await expectRefusal(args, 'below 2^53, got 1700000000000000001')
  })

  const long = (middle: string) => `${'x '.repeat(500_000)}${middle}${'y'.repeat(1e6)}`
  const [written, read] = [long('a'), long('b')]

  it.each<[string, Parameters<typeof writeHistory>[1]]>([
    [
      'register',
      [
        ['write', written, written],
        ['read', null, read],
      ],
    ],
    [
      'set-full',
      [
        ['add', 1, 1],
        ['read', null, [1, read]],
      ],
    ],
  ])('the verdict of %s shortens long values', async (model, operations) => {
    writeHistory('long.json', operations)
    const options = ['--model', model, '--initial', 'nil']
    const { code, out } = await run('check-history', 'long.json', ...options)
    expect(out).toMatch(/x …?.*<[\d,]+ characters, checksum \w+>…y+/)
    expect([code, out.length < 5_000]).toEqual([1, true])
  })
})
