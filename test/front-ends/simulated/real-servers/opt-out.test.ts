// Each test has processes of its own, since the hermetic mode lasts as long as they do.
// test/environments/installed/test-runners.test.ts covers Jest and mocha.

import { execFile, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'
import { builtPackage } from '../../cli/built-package.ts'

/** Reports usage in batches, as the clients of billing and analytics services do. */
const usage = `
  export const batch = []
  export const send = (path) => fetch(process.env.SERVER_URL + '/' + path).then((it) => it.text(), (it) => { throw it.cause })
  export const flush = () => batch.length > 0 && send(batch[0]).catch((error) => console.error(error.message))
  setInterval(flush, 50).unref()`

const imports = `
  import { batch, flush, send } from './usage.mjs'
  import { allowRealServers, simulated } from 'lightcone/inline'
  import { once } from 'node:events'
  import { setTimeout as sleep } from 'node:timers/promises'
  import { Worker } from 'node:worker_threads'
  const run = () => simulated({ seeds: 2 }, () => {})
  const fillBatch = () => simulated({ seeds: 2 }, () => batch.push('simulated'))`

const vitest = 'node_modules/vitest/vitest.mjs'
const toTest = (body: string, top = '', runner = 'vitest') =>
  `${imports}\nimport { test } from '${runner}'\n${top}\ntest('it', async () => { ${body} })`

const toConfig = (settings: string) => `
  import { warmThreads } from 'lightcone/vitest-pool'
  import { BaseSequencer } from 'vitest/node'
  class sequencer extends BaseSequencer {
    sort = (files) => files.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId))
  }
  const server = { deps: { external: [/lightcone-built/] } }
  export default { test: { server, sequence: { sequencer }, maxWorkers: 1, testTimeout: 0, ${settings} } }`

/** Starts a real server, which records the paths of its requests. */
async function createProject(files: Record<string, string>) {
  const received: string[] = []
  const server = createServer(({ url }, response) => response.end(`${received.push(url!)}`))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const project = new BuiltCommand()
  onTestFinished(() => {
    server.close().closeAllConnections()
    project.remove()
  })
  project.link('node_modules/lightcone', builtPackage())
  project.link('node_modules/vitest', 'node_modules/vitest')
  for (const [path, text] of Object.entries({ 'usage.mjs': usage, ...files }))
    project.write(path, text)
  const env = { PATH: process.env.PATH, SERVER_URL: `http://127.0.0.1:${server.address().port}` }
  const options = { cwd: project.folder, env }
  async function runNode(args: string[], variables = {}) {
    const {
      code = 0,
      stdout,
      stderr,
    } = await promisify(execFile)(process.execPath, args, {
      ...options,
      env: { ...env, ...variables },
    }).catch((error) => error)
    return { code, output: stdout + stderr, received }
  }
  return { project, options, received, runNode }
}

async function runScript(body: string, variables = {}, before = '') {
  const files = { 'before.mjs': before, 'main.mjs': `import './before.mjs'\n${imports}\n${body}` }
  return (await createProject(files)).runNode(['main.mjs'], variables)
}

describe('a script', { tags: 'slow' }, () => {
  it.for([
    ['from a timer', 'await fillBatch(); await sleep(1).then(flush)', []],
    ['at its exit', "process.once('beforeExit', flush); await fillBatch()", []],
    [
      'over an earlier connection',
      "await send('real'); await fillBatch(); await flush()",
      ['/real'],
    ],
    [
      'after a failure',
      "await simulated({ save: false }, () => { batch.push('simulated'); throw new Error() }).catch(flush)",
      [],
    ],
  ] as const)('sends no batch of a run %s, and names the opt-outs', async ([, body, paths]) => {
    const { code, output, received } = await runScript(body)
    expect({ code, received }, output).toEqual({ code: 0, received: paths })
    expect(output).toMatch(
      /refused a real connection.*allowRealServers\(\).*LIGHTCONE_REAL_SERVERS=1/,
    )
  })

  it.for([
    ['without a run', '', {}],
    ['after the call', 'allowRealServers(); await run()', {}],
    ['with the variable', 'await run()', { LIGHTCONE_REAL_SERVERS: '1' }],
  ] as const)('has real servers and threads %s', async ([, start, variables]) => {
    const body = `${start}\nawait send('real'); await once(new Worker('', { eval: true }), 'exit')`
    expect(await runScript(body, variables)).toMatchObject({ code: 0, received: ['/real'] })
  })

  it.for([
    ['a late opt-out', 'await run(); allowRealServers()', {}, 'too late'],
    [
      'an opt-out under the setup file',
      "await import('lightcone/hermetic'); allowRealServers()",
      {},
      'without lightcone/hermetic',
    ],
    ['an invalid variable', 'await run()', { LIGHTCONE_REAL_SERVERS: 'no' }, "1 or 0, got 'no'"],
    [
      'a run beside a thread',
      "new Worker('setInterval(() => {}, 1e3)', { eval: true }).unref(); await run()",
      {},
      'main.mjs has started is still running',
    ],
  ] as const)('is refused %s', async ([, body, variables, message]) => {
    const output = expect.stringContaining(message)
    expect(await runScript(body, variables)).toMatchObject({ code: 1, output })
  })

  it('waits for a thread that is about to end', async () => {
    expect(await runScript("new Worker('', { eval: true }); await run()")).toMatchObject({
      code: 0,
    })
  })

  it.for([
    ['is refused beside', 'idle.mjs', '', 1],
    ['waits for the end of', 'idle.mjs', 'setTimeout(() => worker.terminate(), 100)', 0],
    ["runs beside a tool's as", 'node_modules/esbuild/main.mjs', '', 0],
  ] as const)('%s a thread from before lightcone', async ([, file, ending, code]) => {
    const { runNode } = await createProject({
      [file]: 'setInterval(() => {}, 1e3)',
      'main.mjs': `import { once } from 'node:events'
        import { register } from 'node:module'
        import { Worker } from 'node:worker_threads'
        register('data:text/javascript,')
        const worker = new Worker('./${file}')
        await once(worker, 'online')
        worker.unref()
        const { simulated } = await import('lightcone/inline')
        ${ending}
        await simulated({ seeds: 2 }, () => {})`,
    })
    const output = expect.stringMatching(code === 0 ? '' : /idle.mjs is still running/)
    expect(await runNode(['main.mjs'])).toMatchObject({ code, output })
  })

  it.for([
    ['sends no DNS query', '', ['localhost', '127.0.0.1'], 0],
    ['has DNS after an opt-out', 'allowRealServers()', ['a.test', 'localhost', '127.0.0.1'], 3],
  ] as const)('%s', async ([, start, lookups, queryCount]) => {
    const queries: Buffer[] = []
    const resolver = createSocket('udp4', (query, { port, address }) => {
      queries.push(query)
      // The flags of a response which says that the name does not exist.
      query.writeUInt16BE(0x8183, 2)
      resolver.send(query, port, address)
    })
    onTestFinished(() => resolver.close())
    await once(resolver.bind(0, '127.0.0.1'), 'listening')
    const before = `import dns from 'node:dns'
      dns.setServers(['127.0.0.1:${resolver.address().port}'])
      globalThis.lookups = []
      dns.lookup = (name, done) => done(null, lookups.push(name))`
    const body = `import dns from 'node:dns'
      const { lookup, resolveMx } = dns
      const own = new dns.Resolver()
      own.setServers(dns.getServers())
      ${start}
      await run()
      await new Promise((done) => resolveMx('a.test.', done))
      await new Promise((done) => own.resolveTxt('a.test.', done))
      await dns.promises.resolve4('a.test.').catch(() => {})
      for (const name of ['a.test', 'localhost', '127.0.0.1'])
        await new Promise((done) => lookup(name, done))
      console.log(JSON.stringify(lookups))`
    const { output } = await runScript(body, {}, before)
    expect(output).toContain(JSON.stringify(lookups))
    expect(output.includes('refused a real DNS query')).toBe(queryCount === 0)
    expect(queries).toHaveLength(queryCount)
  })

  it('sends no message to a thread from before lightcone', async () => {
    const before = `import { Worker } from 'node:worker_threads'
      globalThis.worker = new Worker('setInterval(() => {}, 1e3)', { eval: true })
      worker.unref()`
    const body = `await simulated({}, () => worker.postMessage(1)).catch((error) => console.log(error.message))
      worker.postMessage(1)`
    expect((await runScript(body, {}, before)).output).toMatch(
      /sent a message to a thread.*refused a message to a thread/s,
    )
  })
})

describe('test files', { tags: 'slow' }, () => {
  const createFiles = (runner?: string) => ({
    'a.test.mjs': toTest("await run(); await send('a')", 'allowRealServers()', runner),
    'b.test.mjs': toTest('await fillBatch(); await sleep(200)', '', runner),
    'c.test.mjs': toTest("await send('c')", '', runner),
  })

  it.for(['forks', 'threads'])(
    "are independent in vitest's %s, with a common setup file",
    async (pool) => {
      const config = toConfig(`pool: '${pool}', setupFiles: ['lightcone/inline']`)
      const { runNode } = await createProject({ ...createFiles(), 'vitest.config.mjs': config })
      expect(await runNode([vitest, 'run'])).toMatchObject({ code: 0, received: ['/a', '/c'] })
    },
  )

  it('are independent under node:test', async () => {
    const { runNode } = await createProject(createFiles('node:test'))
    const { code, output, received } = await runNode(['--test'])
    expect({ code, received: received.sort() }, output).toEqual({ code: 0, received: ['/a', '/c'] })
  })

  it.for([
    ['has opted out', 'allowRealServers()', { code: 0, received: ['/a'] }],
    ['has not', "import './other.mjs'", { code: 1, received: [] }],
  ] as const)('that simulate through a helper follow a file that %s', async ([, top, result]) => {
    const start = `import { runHelper } from './helper.mjs'\n${top}`
    const { runNode } = await createProject({
      'helper.mjs': `${imports}\nexport const runHelper = run`,
      'other.mjs': `${imports}\nallowRealServers()`,
      'a.test.mjs': toTest("await runHelper(); await send('a')", start, 'node:test'),
    })
    expect(await runNode(['a.test.mjs'])).toMatchObject(result)
  })

  it("that share a process stay hermetic, and one's opt-out does not cover the next", async () => {
    const config = toConfig('isolate: false')
    const { runNode } = await createProject({ ...createFiles(), 'vitest.config.mjs': config })
    expect(await runNode([vitest, 'run'])).toEqual({
      code: 1,
      output: expect.stringMatching(/FAIL.*c\.test.*LIGHTCONE_REAL_SERVERS=1/s),
      received: ['/a'],
    })
  })

  it('start afresh in a warm thread, without the timers of a hermetic file', async () => {
    const report = "console.log('execution ' + (globalThis.count = (globalThis.count ?? 0) + 1))"
    // The thread would be replaced if the timer logged its refused request just after the file.
    const silence = 'console.error = () => {}'
    const { project, options, received } = await createProject({
      'a.test.mjs': toTest(`await fillBatch(); ${report}`, silence),
      'vitest.config.mjs': toConfig('pool: warmThreads'),
    })
    const child = spawn(process.execPath, [vitest, '--watch'], options)
    onTestFinished(() => child.kill())
    let output = ''
    child.stdout.on('data', (text) => (output += text))
    await expect.poll(() => output).toMatch(/execution 1.*Waiting for/s)
    const body = `await run(); await sleep(200); await send('real'); ${report}`
    project.write('a.test.mjs', toTest(body, 'allowRealServers()'))
    await expect.poll(() => output).toMatch(/execution 2.*Waiting for/s)
    expect(received).toEqual(['/real'])
  })
})
