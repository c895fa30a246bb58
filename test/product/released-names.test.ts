import { cpSync, readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'

// 0.10.0 wrote these files for scenarios that used names which have since been removed.
const folder = 'test/released/059eb116a/former-names'

describe('stored files of scenarios that had to replace a name', { tags: 'slow' }, () => {
  let command: BuiltCommand
  const resume = (name: string) =>
    command.run(`verify --resume ${name}.checkpoint --states 400 --jobs 1 --json`.split(' '))
  const converted = readFileSync(`${folder}/names.ts.txt`, 'utf8')
    .replaceAll('alike', 'allEqual')
    .replaceAll('administrator', 'storeAdministrator')

  beforeAll(() => {
    command = new BuiltCommand()
    cpSync(folder, command.folder, { recursive: true })
  })

  afterAll(() => command.remove())

  test('saved failures are reproduced', async () => {
    const { out } = await command.run(['corpus', 'list', '--json'])
    expect(out.match(/(?<="outcome":")\w+/g)).toEqual(Array(4).fill('reproduced'))
  })

  test.for([
    ['chubby', 401, 643],
    ['redlock', 532, 868],
    ['zookeeper', 403, 937],
  ] as const)('a checkpoint of %s resumes', async ([name, states, generated]) => {
    const { out, err } = await resume(name)
    expect(err).not.toContain('Expected')
    expect(JSON.parse(out)).toMatchObject({ states, generated })
  })

  test('a checkpoint resumes after exports were replaced', async () => {
    command.write('names.ts', converted)
    const { out, err } = await resume('names')
    expect(err).not.toContain('Expected')
    expect(JSON.parse(out)).toMatchObject({ verdict: 'verified', states: 100 })
  })

  test('a checkpoint is refused if anything else has changed too', async () => {
    command.write('names.ts', converted.replace('< 9', '< 8'))
    const { code, err } = await resume('names')
    expect([code, err]).toEqual([64, expect.stringContaining('its digest was')])
  })

  test('a campaign log is read whatever strategy it names', async () => {
    const read = async (strategy: string) => {
      const text = readFileSync('test/released/5c2a81a/ledger.jsonl', 'utf8')
      command.write('ledger.jsonl', text.replaceAll('"adversary"', `"${strategy}"`))
      return (await command.run(['ledger', '--json', '--since', '876000h'])).out
    }
    const expected = await read('adversary')
    expect(expected).toContain('mutual exclusion')
    expect(await read('swarm')).toBe(expected.replaceAll('"adversary"', '"swarm"'))
  })
})
