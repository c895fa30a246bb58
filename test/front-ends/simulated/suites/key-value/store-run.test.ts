import { readdirSync, renameSync } from 'node:fs'
import http2 from 'node:http2'
import { connect } from 'node:net'
import { basename, dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findCurrentNode } from '../../../../../src/real-code/inline/node/incarnation.ts'
import { getOrCreate } from '../../../../../src/simulator/data/collections.ts'
import { unwrap } from '../../../../failures/explain/unwrap.ts'
import { catchFailure } from '../../../../real-code/inline/run-once.ts'
import { emptyFolder, inlineProgram } from '../../../../real-code/programs/inline-programs.ts'
import { check, createQuorumStore, createSingleCopyStore, fail, only } from './stores.ts'

const serveCopy = `const values = {}
  const serve = (path) => {
    const [, key, value] = path.trim().split('/')
    if (value) values[key] = value
    return JSON.stringify(values[key] ?? null)
  }
  http.createServer(({ url }, response) => response.end(serve(url))).listen(80)
  net.createServer((socket) => socket.on('data', (path) => socket.end(serve(String(path))))).listen(81)`

const clients = {
  fetch: async (host, ...path) => (await fetch(`http://${host}/${path.join('/')}`)).json(),
  'a plain socket': (host, ...path) =>
    new Promise((resolve, reject) => {
      let text = ''
      const socket = connect(81, host, () => socket.write(`/${path.join('/')}\n`))
      socket.on('data', (data) => (text += data)).on('error', reject)
      socket.on('end', () => resolve(JSON.parse(text)))
    }),
}

/** Returns the numbered rows of a report, without their numbers and times. */
function listRows({ message }: Error): string[] {
  return [...unwrap(message).matchAll(/^[ !] +\d+\. +[\d.]+ m?s {2}(.*)/gm)].map(([, row]) => row!)
}

const forgetful = createQuorumStore({ isDurable: false })
const restarts = { ...only('restarts'), tolerates: { powerLoss: false } }
const bookkeeping = /invokes|next step|its operation|notes "|test continues(?!: takes)/

describe('the rows of a store', { tags: 'slow' }, () => {
  it.each(Object.keys(clients))(
    'with %s, an operation is one row with its own reply',
    async (name) => {
      const server = inlineProgram(serveCopy)
      const adapter = { program: () => server, put: clients[name], get: clients[name] }
      const rows = listRows(await fail(adapter, only('contention')))
      expect(rows.join('\n')).not.toMatch(bookkeeping)
      expect(rows.filter((row) => !/^test: (put|get) /.test(row))).toEqual([])
      for (const row of rows) {
        const [, key, host] = /^test: \w+ (\w+) .*?\{at: "(\w+)"\}/.exec(row)!
        expect(new Set(row.match(/\bn\d\b/g))).toEqual(new Set([host]))
        if (!row.includes('no result'))
          expect(row).toMatch(new RegExp(`answered by ${host}.*/${key}`))
      }
      const values = rows.flatMap((row) => /^test: put .*? = "(\w+)"(.*)/.exec(row)?.[0] ?? [])
      expect(values.length).toBeGreaterThanOrEqual(3)
      for (const row of values) expect(new Set(row.match(/\bv\d+/g)).size).toBe(1)
    },
  )

  it.each([false, true])(
    'on one connection of HTTP/2, an operation has its own call or none (queued: %s)',
    async (isQueued) => {
      const server = inlineProgram(`${serveCopy}
        require('http2').createServer(({ url }, response) => response.end(serve(url))).listen(82)`)
      const sessions = new WeakMap()
      const queues = new WeakMap()
      const send = (host, ...path) =>
        new Promise((resolve, reject) => {
          const open = getOrCreate(sessions, findCurrentNode()!, () => new Map())
          const session = getOrCreate(open, host, () =>
            http2.connect(`http://${host}:82`).on('error', reject),
          )
          const queue = getOrCreate(queues, findCurrentNode()!, () => [])
          const request = async () => {
            const stream = session.request({ ':path': `/${path.join('/')}` })
            resolve(JSON.parse((await stream.toArray()).join('')))
          }
          // A client of gRPC makes all waiting requests from the code of the first.
          if (!isQueued) request()
          else if (queue.push(request) === 1)
            setTimeout(() => queue.splice(0).map((waiting) => waiting()), 1)
        })
      const adapter = {
        program: () => server,
        put: send,
        get: send,
        addServer() {},
        removeServer() {},
      }
      const seed = 'rough run 1 of replace-all'
      const error = await fail(adapter, { seeds: undefined, servers: [1], seed })
      const rows = listRows(error)
      const operations = rows.flatMap((row) => /^test: (?:put|get) (\w+) .*/.exec(row)?.[0] ?? [])
      expect(operations.length, error.message).toBeGreaterThan(3)
      for (const row of operations) expect(new Set(row.match(/\bk\d+/g)).size).toBe(1)
    },
  )

  it("an operation on a class has its result, and its server's first step", async () => {
    const rows = listRows(await fail(forgetful, restarts))
    expect(rows.join('\n')).not.toMatch(bookkeeping)
    expect(rows.join('\n')).not.toContain('handles a')
    expect(rows[0]).toMatch(/^test: put k1 = "v1" \{at: "n1"\} → ok \(300 ms to 3\d\d ms\)/)
  })

  it('a refused operation has its error, and one that changes its server has the change', async () => {
    const start = (node) => ({ name: node.name, values: {} })
    const get = ({ name, values }, key) => {
      if (name !== 'n1') throw new Error('ask n1')
      return values[key]
    }
    const put = (store, key, value) => {
      get(store, key)
      store.values[key] = value
    }
    const text = listRows(await fail({ start, get, put }, restarts)).join('\n')
    expect(text).toContain('{at: "n2"} → fails with "ask n1" (at 300 ms)')
    expect(text).toMatch(/put k1 = "v1" \{at: "n1"\} → ok \(at 300 ms\).*n1: values.k1 = "v1"/)
    expect(text).not.toContain('the task returns')
  })

  it("the full timeline still has the suite's steps", async () => {
    const { message } = await fail(forgetful, { ...restarts, full: true })
    expect(unwrap(message)).toMatch(/next step: end all faults.*invokes \{f: "put"/)
  })
})

describe('the frame of a report', { tags: 'slow' }, () => {
  it('opens with the finding, and repeats only its requests', async () => {
    const { message } = await fail(forgetful, restarts)
    const requests = message.slice(0, message.indexOf('\nThe faults:'))
    expect(requests).toMatch(/^'linearizability' is violated\.\nNo single copy.*finds no value/s)
    expect(message.split('\n\n').at(-2)).toBe(`In short, ${requests}`)
  })

  it('does not save a failure again that has its name of 0.8.0', async () => {
    const options = { ...restarts, title: 'store', corpus: emptyFolder() }
    const listFiles = () =>
      readdirSync(options.corpus, { recursive: true, encoding: 'utf8' }).filter((path) =>
        path.endsWith('.json'),
      )
    await fail(forgetful, options)
    const path = join(options.corpus, listFiles()[0]!)
    expect(basename(path)).toMatch(/^linearizability-\w{8}\.json$/)
    renameSync(path, join(dirname(path), basename(path).replace('linearizability', 'no-crash')))
    expect((await fail(forgetful, options)).message).toMatch(/no-crash-\w+\.json still fails/)
    await fail(forgetful, { ...options, seed: 1 })
    expect(listFiles()).toEqual([expect.stringContaining('no-crash-')])
  })

  it('lists the faults for an uncaught error of a class or a program', async () => {
    const store = createSingleCopyStore()
    const start = (node, cluster) => {
      if (node.load('k1')) throw new Error('cannot recover')
      return store.start(node, cluster)
    }
    const server = inlineProgram(
      `if (fs.existsSync('lock')) throw new Error('cannot recover')
      fs.writeFileSync('lock', '')
      ${serveCopy}`,
    )
    const programs = { program: () => server, put: clients.fetch, get: clients.fetch }
    for (const adapter of [
      { ...store, start },
      { ...programs, consistency: 'eventual' },
    ]) {
      const { message } = await catchFailure(check(adapter, { ...restarts, budget: 0 }))
      expect(message).toMatch(/cannot recover.*The faults:\n +At \d+ ms, n\d is killed/s)
      expect(message).not.toContain('In short')
    }
  })

  it('names a rough run as such', async () => {
    const { message } = await fail(forgetful, {
      seed: 'rough run 1 of overwrites',
      tolerates: { crashes: true },
      full: true,
    })
    expect(message).toContain(' Rough run 1 of overwrites fails.')
  })
})
