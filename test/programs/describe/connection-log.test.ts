import { expect, it } from 'vitest'
import {
  type CodeSource,
  getConnectionLogs,
  locateRequests,
} from '../../../src/programs/describe/connection-log.ts'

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
