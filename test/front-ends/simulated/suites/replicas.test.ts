import { checkConformance } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'
import { createInlineRaft } from './raft-adapters.mjs'

const once = { corpus: false, seed: 1, servers: [3], swarm: { faults: ['none'], outage: [1] } }

describe('a log whose followers refuse reads', { tags: 'slow' }, () => {
  const refuse = () => Promise.reject(new Error('not the leader'))
  const check = (read, options = {}) =>
    checkConformance('replicated-log', { ...createInlineRaft(), read }, { ...once, ...options })
  const readLeader = (log) => (log.role === 'leader' ? log.read() : refuse())

  it('passes with a note, also if its leader changes', async () => {
    const swarm = { faults: ['partitions', 'minority-down'], outage: [5] }
    const [run] = await check(readLeader, { seed: undefined, seeds: 4, swarm })
    expect(run.diagnostics).toMatchObject([{ code: 'not-explored', subject: 'followers' }])
    expect(run.diagnostics[0].message).toContain('not the leader')
  })

  it('fails if a later leader shows that they stored nothing', () => {
    const { start, submit } = createInlineRaft()
    const startForgetful = (node, context) => {
      const log = start(node, context)
      const append = log.appendEntries.bind(log)
      log.appendEntries = ({ term }) => append({ term, entries: [], commitIndex: 0 })
      return log
    }
    return checkConformance(
      'replicated-log',
      { start: startForgetful, submit, read: readLeader },
      { ...once, swarm: { faults: ['comebacks'] }, fails: /is lost|state machine safety/ },
    )
  })

  it.each([
    ['the leader loses items', /is lost/, (log) => (log.role === 'leader' ? [] : refuse())],
    ['the leader refuses too', /make progress/, refuse],
    ['only one of them does', /n3 answers no/, (log) => (log.id === 'n3' ? refuse() : log.read())],
    [
      'read throws for a while, though followers answer',
      /a gap/,
      (log) => (log.commitIndex === 0 ? Promise.reject(new Error('a gap')) : log.read()),
    ],
    [
      'read throws a RangeError',
      /array length/,
      (log) => (log.role === 'leader' ? log.read() : new Array(-1)),
    ],
    ['read has a typo', /not a function/, (log) => (log.role === 'leader' ? [] : log.typo())],
  ])('fails if %s', (_, fails, read) => check(read, { fails }))

  it.each([
    ['passes if they answer 503', 'response.writeHead(503).end()', undefined],
    [
      'passes if they redirect to localhost',
      "response.writeHead(307, { location: 'http://localhost:3001' + url }).end()",
      undefined,
    ],
    ['fails if they never answer', '{}', /make progress/],
    ['fails if they stop listening', 'server.close(), response.destroy()', /make progress/],
  ])('as programs %s', (_, follow, fails) => {
    const server = inlineProgram(`const items = [], { HOSTNAME } = process.env
      const server = http.createServer(({ url }, response) => {
        if (HOSTNAME !== 'n1') return ${follow}
        if (url !== '/') items.push(url.slice(1))
        response.end(JSON.stringify(items))
      }).listen(3000 + Number(HOSTNAME[1]), 'localhost')`)
    const request = async (host, item = '') => {
      // A request that never ends is no work that the user has dropped.
      if (item === 'item1') await new Promise((resolve) => setTimeout(resolve, 1e9))
      const signal = AbortSignal.timeout(100)
      return (await fetch(`http://${host}:300${host[1]}/${item}`, { signal })).json()
    }
    return checkConformance(
      'replicated-log',
      { program: () => server, submit: request, read: request },
      {
        ...once,
        servers: [2],
        deadline: 1,
        network: { sharedLocalhost: true },
        diagnostics: { 'dropped-work': 'error' },
        fails,
      },
    )
  })
})
