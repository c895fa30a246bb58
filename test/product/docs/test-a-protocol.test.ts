import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { type Example, extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

// manual.test.ts runs the examples as they are written.

const page = readManual().find(({ path }) => path === 'docs/test-a-protocol.md')!
const [asWritten, bank, trips] = extractExamples(page, 'independent') as [Example, Example, Example]
const applyLocation = /\(apply,\s+bank\.ts:9\)/

/** The page's bank on both logs, as a table of tests. */
const tableOfLogs = `import { always, chaos, cluster, logClient, scenario, seconds } from 'lightcone'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'
import { raft, raftInvariants } from 'lightcone/raft'
import 'lightcone/vitest'
import { expect, test } from 'vitest'
import { bank, total, workload } from './bank.js'

test.each([
  { log: 'Raft', server: raft, invariants: raftInvariants },
  { log: 'Multi-Paxos', server: multiPaxos, invariants: multiPaxosInvariants(3) },
])('the bank on $log', { timeout: 120_000 }, ({ log, server, invariants }) => {
  const conserved = always('money is conserved', server, (all) => all.every(({ replica }) => total(replica.machine) === 4))
  const onLog = scenario({
    title: \`A bank on \${log}\`,
    nodes: { ...cluster(3, server({ machine: bank })), client: logClient({ servers: ['n1', 'n2', 'n3'], workload }) },
    faults: [chaos()],
    until: seconds(5),
    holds: [...invariants, conserved],
  })
  expect(onLog).toUphold({ seeds: 20 })
})
`

/** The page's bank with the log as a parameter, in three regions. */
const onBothLogs = `import { always, cluster, logClient, ms, scenario, seconds, uniform } from 'lightcone'
import { multiPaxos } from 'lightcone/paxos'
import { raft } from 'lightcone/raft'
import { bank, total, workload } from './bank.js'

const around = (oneWay: number) => uniform(ms(oneWay), ms(oneWay + 1))

export default scenario({ log: 'raft', distance: 10 }, ({ log, distance }) => {
  const server = log === 'raft' ? raft : multiPaxos
  const far = around(distance)
  return {
    title: 'A bank in three regions',
    nodes: { ...cluster(3, server({ machine: bank })), client: logClient({ servers: ['n1', 'n2', 'n3'], workload }) },
    network: {
      topology: {
        regions: ['east', 'west', 'north'],
        placement: { n1: 'east', n2: 'west', n3: 'north', client: 'east' },
        within: around(1),
        between: { 'east~west': far, 'east~north': far, 'west~north': far },
      },
    },
    until: seconds(5),
    holds: [always('money is conserved', server, (all) => all.every(({ replica }) => total(replica.machine) === 4))],
  }
})
`

function createProject({ files }: Pick<Example, 'files'>): BuiltCommand {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  for (const [name, text] of Object.entries(files)) project.write(name, text)
  return project
}

test("explain reports the bank's bug as shown", { tags: 'slow' }, async () => {
  const [, command] = page.text.match(/`npx lightcone (explain .*?)`/)!
  const { out } = await createProject(bank).run(command!.split(' '))
  expectExcerpt(out, bank.failure!)
})

test('the same bug is reported on Multi-Paxos', { tags: 'slow' }, async () => {
  const args = ['explain', 'on-both.ts', '--param', 'log=paxos', '--seed', '1']
  const files = { ...bank.files, 'on-both.ts': onBothLogs }
  const { out } = await createProject({ files }).run(args)
  expect(out).toContain('the internal steps of Multi-Paxos')
  expect(out).toMatch(applyLocation)
})

test('a sweep compares the latency of the bank on both logs', { tags: 'slow' }, async () => {
  const files = { ...asWritten.files, 'on-both.ts': onBothLogs }
  const command = 'sweep on-both.ts --vary distance=10,40 --vary log=raft,paxos --seeds 20'
  const { out } = await createProject({ files }).run(command.split(' '))
  expect(out).toContain(`operation latency
distance    log               mean    median      90 %      99 %
10         raft  34.62 ms ± 4.2 ms  34.54 ms  35.21 ms  35.39 ms
10        paxos  35.51 ms ± 4.1 ms  35.44 ms  36.07 ms  36.29 ms`)
})

test('the table of both logs passes, and names the same line of the bug', { tags: 'slow' }, () => {
  const listResults = ({ files }: Example) =>
    createVitestProject()({ ...files, 'both.test.ts': tableOfLogs }).testResults[0].assertionResults
  expect(listResults(asWritten)).toMatchObject([{ status: 'passed' }, { status: 'passed' }])
  const failed = { failureMessages: [expect.stringMatching(applyLocation)] }
  expect(listResults(bank)).toMatchObject([failed, failed])
})

test('the missing lock is reported as shown', { tags: 'slow' }, async () => {
  const { out } = await createProject(trips).run(['explain', 'trips.ts', '--seed', '8'])
  expectExcerpt(out, trips.failure!)
})

test("verify's counterexample names a resource's function", { tags: 'slow' }, async () => {
  const source = `import { always, scenario, seconds } from 'lightcone'
import { coordinator, participant } from 'lightcone/two-phase-commit'
const resource = { initial: () => ({ left: 0 }), locks: () => [], canPromise: () => true, read: () => null,
  apply: (stock) => void stock.left-- }
export default scenario({
  title: 'One sale',
  nodes: { hub: coordinator({ participants: ['shop'] }), shop: participant({ resource }) },
  until: seconds(1),
  verify: { timeouts: 0 },
  holds: [always('in stock', participant, ([{ database }]) => database.left >= 0)],
})`
  const { out } = await createProject({ files: { 'sale.ts': source } }).run(['verify', 'sale.ts'])
  expect(out).toMatch(/canPromise,\s+sale\.ts:3/)
  expect(out).toMatch(/gets commit .*\(apply,\s+sale\.ts:4/)
})
