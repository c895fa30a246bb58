import { lookup } from 'node:dns/promises'
import { ms, races, scenario, seconds, serviceFaults, simulate } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { emptyFolder, inlineProgram } from '../../programs/inline-programs.ts'
import { asBody, asProgram, type Body, options } from '../../programs/loop/process-bodies.ts'

/** Fails unless the code calls `done` in time. */
const withDeadline = (code: string, limitMs = 40) => `
  const deadline = setTimeout(() => { throw new Error('too late') }, ${limitMs})
  const done = () => clearTimeout(deadline);
  ${code}`

const lookUp = `require('dns').lookup('localhost', done)`
const request = `const server = http.createServer((_, response) => response.end())
  server.listen(0, () => http.get({ port: server.address().port, path: '/orders/17', agent: false },
    (response) => done(response.resume())))`

async function listCalls(body: Body): Promise<string[]> {
  const { callCoverage } = await simulated(options, body)
  return callCoverage!.calls.map((call) => call.replace(/^\w+: /, '')).sort()
}

describe.each([
  ['a program', asProgram],
  ["a test's body", asBody],
])('races() in %s', (_, create) => {
  it.each([
    ['dns.lookup', lookUp],
    ['crypto.pbkdf2', `require('crypto').pbkdf2('a', 'b', 1, 8, 'sha256', done)`],
    ['crypto.randomBytes', `require('crypto').randomBytes(8, done)`],
    ['crypto.subtle.digest', `crypto.subtle.digest('SHA-256', Buffer.from('x')).then(done)`],
    ['zlib', `require('zlib').gzip('x', done)`],
    ['zlib', `require('zlib').createGzip().on('end', done).resume().end('x')`],
    ['loopback GET /orders/*', request],
  ])('delays %s, within its bound (%#)', { tags: 'slow' }, async (name, code) => {
    const body = create(withDeadline(code))
    await expect(simulated(options, body)).rejects.toThrow(`hold \`${name}`)
    await simulated({ ...options, faults: [races({ lastFor: [ms(1), ms(35)] })] }, body)
  })

  it('names loopback traffic without ports or ids', async () => {
    const names = ['GET /orders/*', 'accept', 'close', 'connect', 'end', 'reply to GET /orders/*']
    expect(await listCalls(create(withDeadline(request, 800)))).toEqual(
      names.map((name) => `loopback ${name}`),
    )
  })

  it('keeps the order of bytes, and of the connections to a port', { tags: 'slow' }, async () => {
    const code = `let count = 0
      const server = net.createServer((socket) => {
        let text = ''
        const expected = count++ + 'ab'
        socket.on('data', (data) => (text += data))
        socket.on('end', () => require('assert').equal(text, expected))
      }).listen(0, () => ['0', '1'].forEach((id) => {
        const socket = net.connect(server.address().port, '127.0.0.1', () => {
          socket.write(id + 'a')
          setTimeout(() => socket.end('b'), 5)
        })
      }))`
    expect(await listCalls(create(code))).toContain('loopback data')
  })

  it('runs all due timers before an immediate', async () => {
    const body = create(withDeadline('setTimeout(() => setImmediate(done), 50)', 52))
    await expect(simulated(options, body)).rejects.toThrow(/wakes \d ms late for a timer of 50 ms/)
  })

  it('fires even the first timer early', async () => {
    const code = `const start = Date.now()
      setTimeout(() => require('assert').ok(Date.now() - start >= 50), 50)`
    await expect(simulated(options, create(code))).rejects.toThrow('up to 1 ms early')
  })
})

describe('the file calls of a program', () => {
  const slowRead = withDeadline(`fs.readFile('/tmp/settings.json', done)`)

  it('are shrunk, reported with their paths, saved and replayed', async () => {
    const saving = { title: 'slow read', faults: [races()], corpus: emptyFolder() }
    const body = asProgram(slowRead)
    await expect(simulated(saving, body)).rejects.toThrow(
      /fs.readFile\(\/tmp\/settings.json\) is slow, and takes [345]\d ms longer/,
    )
    await expect(simulated(saving, body)).rejects.toThrow(
      /hold `fs.readFile` #1 on app.*The saved failure/s,
    )
  })

  it('have names without paths', async () => {
    const code = `fs.mkdtemp('/tmp/job', (_, folder) => fs.writeFile(folder + '/a', 'x', () => {}))`
    expect(await listCalls(asProgram(code))).toEqual([
      'fs.mkdtemp',
      'fs.writeFile',
      'fs.writeFile data',
    ])
  })

  it.each([
    [
      'hold `fs.writeFile data`',
      `fs.writeFile('/tmp/a', 'new', () => {})
      setTimeout(() => require('assert').ok(fs.readFileSync('/tmp/a', 'utf8')), 50)`,
    ],
    [
      'is done, but its result arrives',
      `fs.stat('/tmp/a', (error) => error || fs.readFileSync('/tmp/a'))
      setTimeout(() => fs.unlinkSync('/tmp/a'), 50)`,
    ],
  ])('can be slow after their first effect: %s', async (text, code) => {
    const body = asProgram(`fs.writeFileSync('/tmp/a', 'old'); ${code}`)
    await expect(simulated(options, body)).rejects.toThrow(text)
  })

  it('are delayed together by race runs', { tags: 'slow' }, async () => {
    const code = `let count = 0
      fs.stat('/tmp', () => count++)
      fs.readdir('/tmp', () => count++)
      setTimeout(() => require('assert').ok(count > 0), 40)`
    await expect(simulated({ ...options, full: true }, asProgram(code))).rejects.toThrow(
      'A race run with 2 faults',
    )
  })

  it('take few runs for a folder of many files', { tags: 'slow' }, async () => {
    const code = `for (const name of 'abcdefghijklmnopqrstuvwxyz') fs.stat('/etc/' + name, () => {})`
    const { callCoverage } = await simulated(options, asProgram(code))
    expect(callCoverage!.singleFaults).toBeLessThan(26)
  })

  it.each([
    ['serviceFaults()', serviceFaults({ kinds: ['delay'] })],
    ['races() on other nodes', races({ nodes: ['test'] })],
  ])('are not delayed by %s', async (_, source) => {
    await expect(simulated({ ...options, faults: [source] }, asProgram(slowRead))).rejects.toThrow(
      'found no call to fail',
    )
  })

  it('include those of streams', { tags: 'slow' }, async () => {
    const code = `new fs.createWriteStream('/tmp/a').end('x', () => new fs.createReadStream('/tmp/a').resume())`
    expect(await listCalls(asProgram(code))).toEqual([
      'fs.close',
      'fs.open',
      'fs.read',
      'fs.writev',
    ])
  })
})

it('sim.sleep still ends after a timer of the same duration', async () => {
  await simulated({ ...options, diagnostics: { 'not-exercised': 'off' } }, async (sim) => {
    let hasFired = false
    setTimeout(() => (hasFired = true), 10)
    await sim.sleep(ms(10))
    expect(hasFired).toBe(true)
  })
})

it('a pass says so if races() has only moved timers', async () => {
  const strict = { ...options, diagnostics: { 'not-exercised': 'error' } } as const
  await expect(simulated(strict, asBody('setTimeout(() => {}, 5)'))).rejects.toThrow('sim.fake')
})

it('the timers of a fake stay exact', async () => {
  const calls = await listCalls(async (sim) => {
    await sim.fake('store', { get: async () => new Promise((done) => setTimeout(done, 5)) }).get()
  })
  expect(calls).toEqual(['test → store: get'])
})

it('listing local calls does not shift the delays of a seed', () => {
  const nodes = {
    api: inlineProgram(
      "http.createServer((_, reply) => fs.stat('/', () => reply.end())).listen(80)",
    ),
    app: inlineProgram("setInterval(() => fetch('http://api'), 100)"),
  }
  const world = scenario({ title: 'polls', nodes, faults: [races()], until: seconds(2) })
  for (const seed of [1, 2, 3])
    expect(simulate(world, { seed, recordCalls: true }).hash).toBe(simulate(world, { seed }).hash)
})

it.each([
  ['a fake', (sim: Sim) => sim.fake('store', { get: () => 1 }).get()],
  ['two nodes', (sim: Sim) => ['a', 'b'].map((name) => sim.node(name, () => {}))],
])('own work and timers do not excuse %s without calls', async (_, declare) => {
  const body: Body = async (sim) => {
    declare(sim)
    await lookup('localhost')
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  await expect(simulated(options, body)).rejects.toThrow('found no call to fail')
})
