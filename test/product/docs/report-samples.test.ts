// Compares the samples of docs/failures.md and docs/report-notation.md with real reports.

import { describe, expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { expectExcerpt } from './excerpt.ts'
import { extractFiles, extractSessions, readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

const [guide, tutorial, failures, notation] = [
  'guide',
  'tutorial',
  'failures',
  'report-notation',
].map((name) => readManual().find(({ path }) => path === `docs/${name}.md`)!)

const samples = notation.blocks.filter(({ info }) => info === 'text').map(({ text }) => text)
const [lockSteps, lateCall, lostWrite, foldedWrites, propertyRead] = samples

/** A server that does not sync its vote. */
const voter = `import fs from 'node:fs'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
const initial = '{"term":1,"votedFor":null}'
if (!fs.existsSync('state.json')) {
  fs.writeFileSync('state.json', initial, { flush: true })
  fs.fsyncSync(fs.openSync('.', 'r'))
}
let state = JSON.parse(fs.readFileSync('state.json', 'utf8') || initial)
createServer(async (request, response) => {
  const { term, from } = await json(request)
  const granted = term > state.term
  if (granted) {
    state = { term, votedFor: from }
    fs.writeFileSync('state.json', JSON.stringify(state))
  }
  response.setHeader('content-type', 'application/json').end(JSON.stringify({ granted }))
}).listen(80)`

const failingTests = `import { at, crash, ms, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
async function vote(from) {
  const response = await fetch('http://n1/vote', { method: 'POST', body: JSON.stringify({ term: 2, from }) })
  return (await response.json()).granted
}
test('votes once', () =>
  simulated({ faults: [at(ms(100), crash('n1', { lasts: ms(1) }))] }, async (sim) => {
    sim.node('n1', program('./server.mjs'))
    await sim.sleep(ms(20))
    const first = await vote('n2')
    await sim.sleep(seconds(1))
    expect([first, await vote('n3').catch(() => vote('n3'))]).toEqual([true, false])
  }))
class Database {
  rows = new Map([['count', 0]])
  async set(key, value) { this.rows.set(key, value) }
}
test('counts to zero', () =>
  simulated({ seeds: 1 }, async (sim) => {
    const database = new Database()
    const client = sim.fake('db', database)
    for (let count = 1; count <= 60; count++) await client.set('count', count)
    expect(database.rows.get('count')).toBe(0)
  }))`

function createLockProject(): BuiltCommand {
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  command.write('lock.ts', extractFiles(guide).find(({ name }) => name === 'lock.ts')!.text)
  return command
}

it.for(extractSessions(failures))(
  'the guide shows what $args prints',
  { tags: 'slow' },
  async ({ args, shown }) => {
    expectExcerpt((await createLockProject().run(args)).out, shown)
  },
)

describe('the page on notation', () => {
  it('has no sample without a test', () => {
    expect(samples).toHaveLength(5)
  })

  it("quotes the tutorial's report, which has its own test", () => {
    expect(tutorial.blocks.find(({ info }) => info === 'text failure')!.text).toContain(lateCall)
  })

  it('shows the report on the lock server', { tags: 'slow' }, async () => {
    const { out } = await createLockProject().run(['explain', 'lock.ts', '--seed', '1'])
    expectExcerpt(out, lockSteps)
    expectExcerpt(out, propertyRead)
  })

  it('shows the reports on a lost write and on repeated writes', { tags: 'slow' }, () => {
    const files = { 'server.mjs': voter, 'vote.test.mjs': failingTests }
    const [{ assertionResults }] = createVitestProject()(files, '--testTimeout=300000').testResults
    expectExcerpt(assertionResults[0].failureMessages[0], lostWrite)
    expectExcerpt(assertionResults[1].failureMessages[0], foldedWrites)
  })
})
