import { createServer } from 'node:net'
import { expect, it } from 'vitest'
import {
  type CodeSource,
  findOperations,
  getConnectionLogs,
  locateRequests,
} from '../../../../src/real-code/shared/describe/connection-log.ts'
import { summarizeTest } from '../../../failures/explain/inline-summary.ts'
import { inlineProgram } from '../../programs/inline-programs.ts'

const createSource = (location: string, link: CodeSource['link'] = 'callback') => ({
  location,
  link,
})

/** Locates two requests that were written together, and whose replies arrived together. */
function locate(writer: CodeSource, settled: string[], isOpenedOnDemand = false) {
  const environment = {}
  getConnectionLogs(environment).set('c', {
    writes: [{ end: 20, at: 0, source: writer }],
    reads: [{ end: 10, at: 1, settled: settled.map((location) => createSource(location)) }],
    isOpenedOnDemand,
    isOpen: () => true,
  })
  return locateRequests(environment, 'c', [
    { offset: 0, replyEnd: 5, isHandshake: false },
    { offset: 10, replyEnd: 10, isHandshake: false },
  ])
}

it('a queued request has the line of the promise that its reply settles, if each settles one', () => {
  expect(locate(createSource(''), ['a:1', 'a:2'])).toEqual(['a:1', 'a:2'])
  expect(locate(createSource(''), ['a:2'])).toEqual([null, null])
  expect(locate(createSource(''), ['a:0', 'a:1', 'a:2'])).toEqual([null, null])
})

it('the line that writes a request itself takes precedence', () => {
  expect(locate(createSource('w:1', 'stack'), ['a:1', 'a:2'])).toEqual(['w:1', 'w:1'])
})

it('the line that connected is only that of the request for which it did so', () => {
  const opener = createSource('open:1', 'connection')
  expect(locate(opener, [])).toEqual([null, null])
  expect(locate(opener, [], true)).toEqual(['open:1', null])
})

it("what a connection's events write belongs to its opener only as the first request", () => {
  const environment = {}
  const opener = { index: 1, isFromConnection: false }
  const sources = [
    { ...opener, isFromConnection: true },
    { index: 2, isFromConnection: false },
  ]
  const writes = [...sources, sources[0]].map((operation, at) => ({ end: at + 1, operation }))
  getConnectionLogs(environment).set('c', { opener, writes })
  const requests = [0, 0, 1, 2].map((offset, at) => ({ offset, isHandshake: at === 0 }))
  expect(findOperations(environment, 'c', requests)).toEqual([1, 1, 2, undefined])
})

it.each([
  `net.connect(80, 'api').write('ping')`,
  `http.get('http://api/ping')`,
  `fetch('http://api/ping')`,
])('%s has its own line, not that of an earlier fsync', { tags: 'slow' }, async (request) => {
  const app = inlineProgram(`const persist = () => fs.fsyncSync(fs.openSync('wal', 'a'))
    setTimeout(() => { persist()
      ${request}
    }, 5)`)
  const summary = await summarizeTest(async (sim) => {
    sim.node('api', () => createServer((socket) => socket.resume()).listen(80))
    sim.node('app', app)
    await sim.sleep(100_000)
    expect.fail()
  })
  expect(summary).toMatch(/app \w+ api: .*ping.*\(main\.js:3\)/)
})
