import { describe, expect, it } from 'vitest'
import {
  at,
  crash,
  eventually,
  explain,
  explanationText,
  isolate,
  ms,
  type NodeSpec,
  planOf,
  Simulation,
  scenario,
  seconds,
  simulate,
} from '../../../src/engine.ts'
import { program } from '../../../src/entries/host.ts'
import { formatTcpData } from '../../../src/simulator/trace/packet-text.ts'
import { inlineProgram, writeProject, writeTempFile } from './inline-programs.ts'

/** Runs a scenario with describers, and checks that they leave the run unchanged. */
function describeRun(nodes: Record<string, NodeSpec>, faults = [], seed = 1) {
  const world = scenario({ title: 'Described', nodes, faults, until: seconds(3) })
  const simulation = new Simulation(world, { seed, record: true, deepHash: true })
  const describers = new Map(
    simulation.hosts.map((host) => [host.id, host.spec.definition.createDescriber!(host)]),
  )
  const lines: string[] = []
  let described = 0
  // Boots the nodes.
  simulation.steps(0)
  do
    for (; described < simulation.journal!.length; described++) {
      const event = simulation.journal!.at(described)!
      if (!/^(boot|deliver|timeout|crash)$/.test(event.kind)) continue
      const { text, source, effects, isRoutine } = describers.get(event.node!)!.describe(event)
      if (!isRoutine) lines.push([text ?? event.kind, source ?? [], effects!].flat().join(' | '))
    }
  while (simulation.step())
  const { hash, violations } = simulation.run()
  expect(hash).toBe(simulate(world, { seed, deepHash: true }).hash)
  const pending = [...describers.values()].flatMap((describer) => describer.listPending())
  const notices = [...describers.values()].flatMap((describer) => describer.listNotices())
  return { lines, pending, notices, violations }
}

describe('the description of a Node.js program', () => {
  it('has one notice for the optional files that packages miss at start-up', () => {
    const root = writeProject({
      'main.js': `const read = require('reader'); read('state.json')
        require('fs').existsSync('/etc/own')`,
      'node_modules/reader/index.js': `const fs = require('fs')
        module.exports = (path) => { try { fs.readFileSync(path) } catch {} }
        for (const name of 'abcde') module.exports('/etc/' + name)
        fs.existsSync('/etc/f')`,
    })
    const { lines, notices } = describeRun({ app: program(`${root}/main.js`) })
    expect(lines.join().match(/'.*?'/g)).toEqual(["'state.json'", "'/etc/own'"])
    expect(notices).toEqual([
      { at: 0, text: expect.stringContaining("'/etc/e', '/etc/f' and 3 other files") },
    ])
  })

  it('has a timer that changes only a variable', () => {
    const { lines } = describeRun({ app: inlineProgram('let n = 1; setTimeout(() => n--, 5)') })
    expect(lines).toContain('app: setTimeout(5 ms) fires | main.js:1')
  })

  it('has the innermost call at which a package is stuck', () => {
    const root = writeProject({
      'main.js': `require('queue').work(); setInterval(() => {}, 500)`,
      'node_modules/queue/index.js': `async function connect() { await null }
        async function takeJob() { await new Promise(() => {}) }
        async function loop() { await connect(); await takeJob() }
        exports.work = () => { loop() }`,
    })
    expect(describeRun({ app: program(`${root}/main.js`) }).pending).toEqual([
      { text: '`takeJob()` at queue/index.js:3', since: 0 },
    ])
  })

  it('has HTTP requests, their responses and the file calls between them', () => {
    const { lines } = describeRun({
      server: inlineProgram(
        `http.createServer(async (request, response) => {
          response.end(await fs.promises.readFile('count'))
        }).listen(80)`,
        { files: { count: '7' } },
      ),
      client: inlineProgram(
        `setTimeout(() => fetch('http://server/next', { method: 'PUT', body: 'x' }), 5)`,
      ),
    })
    expect(lines.slice(2)).toEqual([
      'client: fetch() after 5 ms | main.js:1 | opens connection #1 to server:80 (main.js:1)',
      expect.stringContaining("sends server PUT /next 'x'"),
      "server gets PUT /next 'x' from client",
      "server: readFile('count') → '7' | main.js:2 | sends client 200 OK '7' for PUT /next (main.js:2)",
      expect.stringContaining("client gets 200 OK '7' for PUT /next from server"),
    ])
  })

  it('names the writes that a crash lost, and what is left of the file', () => {
    const n1 = inlineProgram(
      `if (!fs.existsSync('a')) { fs.writeFileSync('a.tmp', 'new')
        fs.renameSync('a.tmp', 'a') }`,
    )
    const crashes = [...Array(24).keys()].flatMap((seed) =>
      describeRun({ n1 }, [at(ms(5), crash('n1'))], seed).lines.filter((line) =>
        /^crash/.test(line),
      ),
    )
    expect(crashes).toContain(
      "crash | lost the unsynced data of writeFileSync('a.tmp', 'new') at 0 µs (main.js:1) | 'a' is now empty",
    )
    expect(crashes.join()).toMatch(/undid renameSync\('a.tmp', 'a'\).*?, as no fsync followed/)
  })

  it('names the connection that broke and the await that never resumed', () => {
    const { lines, pending } = describeRun(
      {
        server: inlineProgram(`net.createServer((s) => s.on('error', () => {})).listen(7)`),
        client: inlineProgram(
          `const socket = net.connect(7, 'server').on('error', () => {})
          async function ask() { socket.write('hi'); await new Promise((done) => socket.once('data', done)); log('done') }
          setTimeout(ask, 100); setInterval(() => {}, 1000)`,
        ),
      },
      [at(ms(90), isolate('server'))],
    )
    expect(lines).toContain(
      'client loses connection #1 to server:7: nothing got through in time (ETIMEDOUT)',
    )
    expect(pending).toEqual([
      {
        text: "`await new Promise((done) => socket.once('data', done))` at main.js:2 in ask",
        since: 100_000,
      },
    ])
  })

  it('tells concurrent calls of one function apart', () => {
    const { lines } = describeRun({
      n1: inlineProgram(
        `async function work(name) { await fs.promises.mkdir('lock').catch(() => {}) } work(); work()`,
      ),
    })
    expect(lines.join('\n')).toMatch(
      /n1 \[work#[12]\]: mkdir\('lock'\) fails with EEXIST \| main.js:1/,
    )
  })

  it('adds the frames of the awaits through which an error passed', () => {
    const file = writeTempFile(
      `async function load(): Promise<void> { await 0; throw new Error('bad') }
      async function add() { await load() }
      await add()
      export {}`,
      'main.mts',
    )
    const { stack } = describeRun({ n1: program(file) }).violations[0]!
    expect(stack).toMatch(
      /main.mts:1:.*\n +at async add .*main.mts:2:30.*\n +at async .*main.mts:3:7/,
    )
  })
})

it.each([
  [
    'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\n[1\r\n1\r\n]\r\n0\r\n\r\n',
    '200 OK [1]',
  ],
  ['\x81\x82\x01\x02\x03\x04ik\x89\x00', "WebSocket message 'hi', ping"],
  ['*2\r\n$3\r\nGET\r\n$1\r\nk\r\n', 'GET k'],
  ['\x81\x05hi\n', "'\\x81\\x05hi\\n'"],
])('TCP data %j is shown as %s', (bytes, text) => {
  expect(formatTcpData(bytes)).toBe(text)
})

describe('explain', () => {
  it('shows the write that a crash lost, and the read that failed after the restart', {
    tags: 'slow',
  }, () => {
    const n1 = inlineProgram(
      `JSON.parse(fs.readFileSync('a', 'utf8')); setTimeout(() => fs.writeFileSync('a', '[1]'), 5)`,
      { files: { a: '[]' } },
    )
    const faults = [at(ms(10), crash('n1', { lasts: ms(1) }))]
    const world = scenario({ title: 'Lost', nodes: { n1 }, faults, until: ms(12) })
    const seed = [...Array(20).keys()].find((seed) => simulate(world, { seed }).violations[0])!
    const { story } = explain(world, planOf(world, seed), 'no-crash').brief
    expect(story.join('\n')).toMatch(
      /lost the unsynced data of writeFileSync\('a', \[1\]\).*\n.*starts again.*readFileSync\('a'\) → ''/,
    )
  })

  it('names the await that a liveness failure waits for', () => {
    const n1 = inlineProgram(
      `setInterval(() => {}, 100); (async () => { await new Promise(() => {}) })()`,
      { state: { done: false } },
    )
    const holds = [eventually('done', n1, ([state]) => state!.done, { within: ms(500) })]
    const world = scenario({ title: 'Stuck', nodes: { n1 }, holds, healAt: 1, until: seconds(1) })
    expect(explain(world, planOf(world, 1), 'done').summary.join()).toContain(
      'n1 still waits for `await new Promise(() => {})` at main.js:1',
    )
  })

  it('prints the source of a row once, and whole labels without colours in the diagram', () => {
    const server = inlineProgram(
      `require('net').createServer((socket) => socket.write('hi')).listen(80)`,
    )
    const client = inlineProgram(
      `require('net').connect(80, 'server').on('data', () => setTimeout(() => { require('fs').writeFileSync('a', ''); setTimeout(fail, 50) }, 5))
      function fail() { console.log('\\x1b[31mred'); throw new Error('failed') }`,
    )
    const world = scenario({ title: 'Labels', nodes: { server, client }, until: seconds(1) })
    const explanation = explain(world, planOf(world, 1), 'no-crash')
    expect(explanationText(explanation)).toMatch(/fires: writeFileSync\([^(]* \(main\.js:1\)$/m)
    const diagram = explanation.diagram.join('\n')
    expect(diagram).toMatch(/ established connection$/m)
    expect(diagram).toMatch(/ 'hi'$/m)
    expect(diagram).toMatch(/ stdout: red$/m)
  })
})
