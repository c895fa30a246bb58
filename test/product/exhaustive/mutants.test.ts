import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

/** The fewest mutants that must be killed. */
const killedMin: Readonly<Record<string, number>> = {
  'Two-phase commit': 135,
  'Multi-Paxos': 105,
  // Any edit redraws the sample. It kills 121 of 300, with a standard deviation of 8.
  'A sample of Raft': 105,
  'A sample of the replicated store': 20,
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
    options: ['--seeds', '15'],
  },
  { protocol: 'Multi-Paxos', folder: 'paxos', options: few },
])(
  'the properties of $protocol kill enough mutants',
  async ({ protocol, folder, options }) => {
    const scenarios = listScenarios(folder, protocol === 'Multi-Paxos')
    const { out } = await command.run(['mutate', ...scenarios, ...options, '--json'])
    const score = JSON.parse(out.trim().split('\n').at(-1)!)
    expect(score).toMatchObject({ type: 'score', killed: expect.any(Number) })
    expect(score.killed).toBeGreaterThanOrEqual(killedMin[protocol]!)
  },
  3_600_000,
)

// All mutants of these would take an hour.
it.each([
  {
    protocol: 'Raft',
    sample: 300,
    scenarios: [
      'raft/everything-at-once',
      'raft/membership-grows-under-chaos',
      'raft/who-has-no-vote-never-stands',
    ],
  },
  {
    protocol: 'the replicated store',
    sample: 60,
    scenarios: [
      'consistent-hashing/old-messages-come-late',
      'consistent-hashing/a-disk-is-lost-while-nodes-join',
      'consistent-hashing/a-node-joins-by-maglev',
    ],
  },
])(
  'of $sample sampled mutants of $protocol, enough are killed',
  async ({ protocol, sample, scenarios }) => {
    const options = ['--seeds', '1', '--strategy', 'random', '--sample', `${sample}`, '--json']
    const { out } = await command.run(['mutate', ...scenarios, ...options])
    const score = JSON.parse(out.trim().split('\n').at(-1)!)
    expect(score).toMatchObject({ type: 'score', mutants: sample })
    expect(score.killed).toBeGreaterThanOrEqual(killedMin[`A sample of ${protocol}`]!)
  },
  3_600_000,
)
