import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

const manual = readFileSync('docs/properties.md', 'utf8')

/** Returns the manual's count of killed mutants for a protocol, from the given column. */
function readKilledCount(protocol: string, column: number): number {
  const row = manual.split('\n').find((line) => line.startsWith(`| ${protocol} |`))
  return Number(row?.split('|')[column]?.replace(',', ''))
}

/** Lists a folder's scenarios without planted bugs that do, or do not, use a Paxos log. */
function listScenarios(folder: string, isLog: boolean): string[] {
  return readdirSync(`scenarios/${folder}`).flatMap((name) => {
    const text = name.endsWith('.ts') ? readFileSync(`scenarios/${folder}/${name}`, 'utf8') : 'bug:'
    const isOther = text.includes('bug:') || text.includes('multiPaxos(') !== isLog
    return isOther ? [] : `${folder}/${name.slice(0, -'.ts'.length)}`
  })
}

const few = ['--seeds', '3', '--strategy', 'random']

it.each([
  {
    protocol: 'Two-phase commit',
    folder: 'two-phase-commit',
    column: 4,
    options: ['--seeds', '15'],
  },
  { protocol: 'Multi-Paxos', folder: 'paxos', column: 3, options: few },
])(
  'the properties of $protocol kill as many mutants as the manual says',
  async ({ protocol, folder, column, options }) => {
    const scenarios = listScenarios(folder, protocol === 'Multi-Paxos')
    const { out } = await command.run(['mutate', ...scenarios, ...options, '--json'])
    const score = JSON.parse(out.trim().split('\n').at(-1)!)
    expect(score).toMatchObject({ type: 'score', killed: expect.any(Number) })
    expect(score.killed).toBeGreaterThanOrEqual(readKilledCount(protocol, column))
  },
  3_600_000,
)

// All mutants of these would take an hour.
it.each([
  {
    protocol: 'Raft',
    scenarios: [
      'raft/everything-at-once',
      'raft/membership-grows-under-chaos',
      'raft/who-has-no-vote-never-stands',
    ],
  },
  {
    protocol: 'the replicated store',
    scenarios: [
      'consistent-hashing/old-messages-come-late',
      'consistent-hashing/a-disk-is-lost-while-nodes-join',
      'consistent-hashing/a-node-joins-by-maglev',
    ],
  },
])(
  'of 60 sampled mutants of $protocol, as many are killed as the manual says',
  async ({ protocol, scenarios }) => {
    const options = ['--seeds', '1', '--strategy', 'random', '--sample', '60', '--json']
    const { out } = await command.run(['mutate', ...scenarios, ...options])
    const score = JSON.parse(out.trim().split('\n').at(-1)!)
    expect(score).toMatchObject({ type: 'score', mutants: 60 })
    expect(score.killed).toBeGreaterThanOrEqual(readKilledCount(`A sample of ${protocol}`, 3))
  },
  3_600_000,
)
