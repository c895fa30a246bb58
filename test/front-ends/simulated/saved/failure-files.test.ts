import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ms } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, simulated } from 'lightcone/inline'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { failureFormat } from '../../../../src/failures/replay/failure-record.ts'
import { FailureFiles } from '../../../../src/front-ends/simulated/saved/failure-files.ts'
import { readCorpus, saveFailure } from '../../../../src/platform/corpus/corpus.ts'
import { encodeToken, parseToken } from '../../../../src/platform/corpus/token.ts'
import { inlineFailures } from '../../../failures/explain/stored-failures.ts'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'
import { createCorpus } from '../../testing/temporary-corpus.ts'
import { sendSecrets } from './secret-client.mjs'

const client = program(new URL('secret-client.mjs', import.meta.url), {
  env: { API_KEY: 'marked-variable' },
})

it.each([
  ['async code', (sim: Sim) => sim.node('client', sendSecrets)],
  ['a program', (sim: Sim) => sim.node('client', client)],
])(
  'a saved failure and its token hold no traffic, output or error message of %s',
  { tags: 'slow' },
  async (_, addClient) => {
    const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
    onTestFinished(() => rmSync(corpus, { recursive: true }))
    const body = async (sim: Sim) => {
      let commandCount = 0
      sim.node('api', (node) => {
        node.onMessage(() => 'marked-result')
        http.createServer((_request, response) => response.end('marked-response')).listen(80)
        net
          .createServer((socket) =>
            socket.on('data', () => socket.write(`+marked-reply ${++commandCount}\r\n`)),
          )
          .listen(6379)
      })
      addClient(sim)
      await sim.call('api', { type: 'login', password: 'marked-field' })
      await sim.call('api', 'marked-message')
      await sim.until(() => commandCount === 2)
      throw new Error('All marked requests were sent.')
    }
    const { message } = await catchFailure(runOnce(body, { corpus, budget: ms(1) }))
    const [{ path, failure }] = readCorpus(corpus).saved
    expect(message).toContain('All marked requests were sent.')
    expect(failure.trail.told.join()).toContain('api ← test login')
    expect(readFileSync(path, 'utf8')).not.toContain('marked')
    expect(JSON.stringify(parseToken(encodeToken(failure)))).not.toContain('marked')
  },
)

it('a failure with one fault is reported after a few more runs', { tags: 'slow' }, async () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const { body, faults } = inlineFailures['lost-reply']
  let runCount = 0
  const countRun = (sim: Sim) => {
    runCount++
    return body(sim)
  }
  await catchFailure(runOnce(countRun, { corpus, faults }))
  // Two of them check the files, before and after shrinking, as they are read back.
  // One repeats the discovery of the nodes.
  expect(runCount).toBeLessThanOrEqual(12)
  expect(readCorpus(corpus).saved).toHaveLength(1)
})

describe('tests with equal titles', () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
  afterAll(() => rmSync(corpus, { recursive: true }))

  it.each([1, 2])('keep their failures apart', async (own) => {
    const run = simulated({ corpus, operations: () => [own] }, () => expect.fail())
    await expect(run).rejects.toThrow('Keep:   commit')
    const saved = readCorpus(corpus).saved.map(({ failure }) => failure)
    expect(saved).toContainEqual(
      expect.objectContaining({ sameTitle: { position: own, count: 2 } }),
    )
  })
})

it.each([
  [{ position: 1, count: 2 }, { position: 1, count: 2 }, 1],
  [{ position: 1, count: 2 }, { position: 2, count: 2 }, 0],
  [undefined, { position: 2, count: 2 }, 1],
  [{ position: 2, count: 2 }, undefined, 1],
  [{ position: 2, count: 3 }, { position: 1, count: 2 }, 1],
])('a failure of the test %j is replayed by the test %j %i times', (saver, reader, count) => {
  const { corpus } = createCorpus()
  const [saving, reading] = [saver, reader].map(
    (sameTitle) => new FailureFiles('a.ts', { corpus }, { title: 't', sameTitle }),
  )
  const plan = { seed: '1', faults: [], conditions: [], operations: {} }
  const failure = { format: failureFormat, ...saving.source, property: 'p', hash: '0', plan }
  saveFailure(corpus, failure)
  expect(reading.readSaved()).toHaveLength(count)
})
