import { EventEmitter } from 'node:events'
import { crash, ms, races, seconds, serviceFaults } from 'lightcone'
import { program, signal } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { emptyFolder, writeTempFile } from '../../programs/inline-programs.ts'
import { catchFailure, listWarnings, runOnce } from '../run-once.ts'
import { Cell, runScript } from './scripts.ts'

describe('a fake as a module', () => {
  test.for([
    ['main.mjs', "import { put } from 'db'; put(1)"],
    ['main.mjs', "import db from 'db'; db.put(1)"],
    ['main.mjs', "import * as db from 'db'; db.put(1)"],
    ['main.mjs', "(await import('db')).put(1)"],
    ['main.ts', "import { put, Row } from 'db'; put(1 as Row)"],
    ['main.cjs', "const { put } = require('db'); put(1)"],
    ['main.cjs', "({ ...require('db') }).put(1)"],
    ['main.cjs', "const db = require('db'); (db.__esModule ? db.default : db).put(1)"],
    ['main.cjs', "require('node:child_process').put(1)"],
    ['main.cjs', "require('function')(1)"],
    ['main.cjs', "new (require('class'))().put(1)"],
    ['main.mjs', "import Client from 'with-default'; new Client().put(1)"],
  ] as const)('%s: %s', ([name, code]) => {
    const file = writeTempFile(code, name)
    return runOnce(async (sim) => {
      const cell = new Cell()
      class Client {
        put = async (row: unknown) => cell.put(row)
      }
      const db = sim.fake('db', Object.assign(cell, { parts: { default: Client } }))
      const modules = {
        db,
        child_process: db,
        function: db.put,
        class: db.parts.default,
        'with-default': db.parts,
      }
      sim.node('api', program(file, { modules }))
      expect(await sim.until(() => cell.row)).toBe(1)
    })
  })

  test('an object that is not a client is refused', async () => {
    const file = writeTempFile('')
    const define = () => program(file, { modules: { db: new Cell() } })
    expect(define).toThrow('a path or the result of sim.fake')
    await expect(runOnce(define)).rejects.toThrow('a path or the result of sim.fake')
  })
})

test('builders, cursors and promises in fields can be awaited', async () => {
  const createFake = () => ({
    ready: new Promise((resolve) => setTimeout(resolve, 50, 'ready')),
    // biome-ignore lint/suspicious/noThenProperty: it is a query builder
    from: (table: string) => ({ then: (resolve: (rows: string) => void) => resolve(table) }),
    async *scan() {
      yield* [1, 2]
    },
  })
  const code = `see(await db.ready, await db.from('a'), db.scan().next() instanceof Promise)
    for await (const row of db.scan()) see(row)`
  expect(await runScript(createFake, code)).toEqual(['ready', 'a', true, 1, 2])
})

test("a fake does not see the program's patches of built-in objects", async () => {
  const code = "Array.prototype.patched = true; see(db.check(() => 'patched' in []), [].patched)"
  const createFake = () => ({ check: (inProgram: () => boolean) => [inProgram(), 'patched' in []] })
  expect(await runScript(createFake, code)).toEqual([[true, false], true])
})

test.for(['async () => { await sleep(1); return read() }', '() => sleep(1).then(read)', 'read'])(
  'the callback %s runs in its async context',
  async (callback) => {
    const code = `import { AsyncLocalStorage } from 'node:async_hooks'
      const storage = new AsyncLocalStorage(), read = () => storage.getStore(), work = ${callback}
      for (const id of [1, 2]) await storage.run(id, async () => { await db.compute(work); see(await db.get()) })`
    expect(await runScript(() => new Cell(), code)).toEqual([1, 2])
  },
)

class Server extends EventEmitter {
  readonly log: string[] = []
  onmessage?: (value: unknown) => void
  async publish(value: unknown) {
    this.emit('message', value)
    this.onmessage?.(value)
  }
  async wait() {
    await new Promise((resolve) => setTimeout(resolve, 2_000))
  }
  async transaction(work: () => Promise<void>) {
    await work().catch(() => this.log.push('rollback'))
  }
  async connect() {
    return {
      release: () => this.log.push('release'),
      [Symbol.dispose]: () => this.log.push('dispose'),
    }
  }
}

const createServer = () => new Server()

test.for<[string, (sim: Sim) => unknown]>([
  ['crashes', (sim) => sim.inject(crash('api', { lasts: ms(10) }))],
  ['is killed', (sim) => sim.send('api', signal('SIGKILL'))],
])('when a process %s, its sessions end and none of its code runs again', async ([, end]) => {
  const code = `setInterval(() => {}, 1e6)
    if (db.listenerCount('message') > 0) see('restarted')
    else {
      db.on('message', () => see('listener'))
      db.onmessage = () => see('assigned listener')
      db.wait().finally(() => see('reply'))
      await db.connect()
      await db.transaction(async () => { await sleep(2000); see('transaction') })
    }`
  const act = async (sim: Sim, db: Server, { log }: Server) => {
    await end(sim)
    await sim.sleep(seconds(3))
    await db.publish(1)
    expect(log.toSorted()).toEqual(['dispose', 'release', 'rollback'])
  }
  expect(await runScript(createServer, code, { act, restartAfter: ms(10) })).toEqual(['restarted'])
})

test('listeners keep a process alive until it gets a signal, and can be removed', async () => {
  const code = `const removed = () => see('removed')
    db.on('message', removed).off('message', removed)
    db.on('message', (value) => { setTimeout(see, 1, value) })
    db.onmessage = async (value) => see(await sleep(2, value + 1))
    process.on('SIGTERM', () => {}).on('exit', () => see('exit'))`
  const act = async (sim: Sim, db: Server) => {
    await db.publish(1)
    sim.send('api', signal('SIGTERM'))
  }
  expect(await runScript(createServer, code, { act })).toEqual([1, 2, 'exit'])
})

test.for([
  ['await a.watch().get()', true],
  ['await a.watch().lend(() => {})', false],
  ['await a.watch().lend(() => {}); await a.close()', true],
  ['await a.cell.lend(() => {}); await a.close()', true],
  ['await a.watch().lend(() => {}); await new db.Client().close()', false],
  ['a.onmessage = () => {}', false],
  ['await new db.Client(() => {}).close()', true],
] as const)('after %s, whether the process exits is %s', async ([use, exits]) => {
  class Client {
    readonly cell = new Cell()
    watch = () => new Cell()
    async close() {}
  }
  const code = `process.on('exit', see.bind(null, 'exit')); const a = new db.Client(); ${use}`
  expect(await runScript(() => ({ Client }), code)).toEqual(exits ? ['exit', 0] : [])
})

test('the reply to a commit does not reach the next process', async () => {
  const code = `if (db.row) { see('restarted'); await sleep(1e6) }
    else { db.row = 1; see(await db.compute(async () => { setTimeout(process.exit, 1); return 1 })) }`
  expect(await runScript(() => new Cell(), code, { restartAfter: 1 })).toEqual(['restarted'])
})

test("one program's synchronous call can run the listener of another", () => {
  const listener = writeTempFile(
    "const db = require('db'); db.on('ping', () => db.log.push(process.env.HOSTNAME, require('os').hostname()))",
  )
  const sender = writeTempFile(
    "const db = require('db'); db.emit('ping'); db.publish(require('os').hostname())",
  )
  return runOnce(async (sim) => {
    const server = new Server()
    server.onmessage = (value) => server.log.push(String(value))
    const modules = { db: sim.fake('db', server) }
    sim.node('a', program(listener, { modules }))
    sim.node('b', program(sender, { modules }))
    await sim.sleep(seconds(1))
    expect(server.log).toEqual(['a', 'a', 'b'])
  })
})

test.for(['cell.get = wrapper', "Object.defineProperty(cell, 'get', { value: wrapper })"])(
  '%s stays in its process',
  async (replace) => {
    const code = `const { cell } = db, { get } = cell, wrapper = async () => (await get()) + 1
    ${replace}
    cell.helper ??= () => cell.get()
    await cell.put(1)
    see(await cell.helper())`
    const act = async (sim: Sim, { cell }: { cell: Cell }) => {
      expect(await cell.get()).toBe(1)
      await sim.inject(crash('api', { lasts: ms(1) }))
    }
    expect(await runScript(() => ({ cell: new Cell() }), code, { act })).toEqual([2, 2])
  },
)

test.for(['ScanCommand', 'QueryCommand'])(
  'a %s has its parameters as they are when it is sent',
  async (name) => {
    class ScanCommand {
      readonly input: object
      constructor(input: object) {
        this.input = input
      }
    }
    class QueryCommand extends ScanCommand {
      serialize = () => {}
    }
    const createFake = () => ({
      ScanCommand,
      QueryCommand,
      send: async ({ input }: ScanCommand) => input,
    })
    const code = `const input = { page: 1 }, command = new db.${name}(input), first = db.send(command)
    input.page++
    command.input.page++
    see(await first, await db.send(command))`
    expect(await runScript(createFake, code)).toEqual([{ page: 1 }, { page: 3 }])
  },
)

test('a method that the fake lacks is named if the program prints its error, or dies of it', async () => {
  const run = (code: string) => {
    const file = writeTempFile(`const { cell } = require('db'); cell.get(); ${code}`)
    return listWarnings((sim) => {
      sim.node('api', program(file, { modules: { db: sim.fake('db', { cell: new Cell() }) } }))
      return sim.sleep(seconds(1))
    })
  }
  const warning = 'not-simulated:the method insert, which a fake lacks'
  expect(await run('try { cell.insert() } catch (error) { console.error(error) }')).toContain(
    warning,
  )
  expect(await run('cell.insert?.()')).not.toContain(warning)
  await expect(run('cell.insert()')).rejects.toThrow('add it to the fake')
})

test("an exit in a listener restarts the process, and does not fail the publisher's call", async () => {
  const code = "see('start'); db.on('message', () => process.exit(1))"
  const seen = await runScript(createServer, code, {
    act: (_, db) => db.publish(1),
    restartAfter: ms(1),
  })
  expect(seen).toEqual(['start', 'start'])
})

describe('two programs that count in one fake', { tags: 'slow' }, () => {
  function count(code: string, options: SimulatedOptions) {
    const file = writeTempFile(
      `import db from 'db'\nconst id = process.env.HOSTNAME\n${code}`,
      'main.mjs',
    )
    return simulated({ seeds: 3, corpus: false, diagnostics: 'off', ...options }, async (sim) => {
      let ids: string[] = []
      const db = sim.fake('db', {
        list: async () => ids,
        async replace(next: string[]) {
          ids = next
        },
        append: async (id: string) => ids.push(id),
        appendOnce: async (id: string) => ids.includes(id) || ids.push(id),
      })
      const worker = program(file, { modules: { db } })
      for (const name of ['a', 'b']) sim.node(name, worker)
      await sim.endFaults()
      expect((await db.list()).sort()).toEqual(['a', 'b'])
    })
  }

  test('a lost update is reported with the lines of its calls', async () => {
    const { message } = await catchFailure(
      count('const ids = await db.list()\nawait db.replace([...ids, id])', { faults: [races()] }),
    )
    expect(message).toMatch(/a calls db: list\(\) → \[\] \(main.mjs:3\)/)
    expect(message).toMatch(/a calls db: replace\(\["a"\]\).* \(main.mjs:4\)/)
    expect(message).toContain('b calls db: replace(["b"]); db: ids[0]: "a" → "b"')
  })

  test('a repeated write fails, is saved, and passes once it is idempotent', async () => {
    const retry = (method: string) =>
      `while (!(await db.${method}(id).catch(() => false))) await new Promise((resolve) => setTimeout(resolve, 500))`
    const options = { faults: [serviceFaults()], corpus: emptyFolder(), title: 'append' }
    const { message } = await catchFailure(count(retry('append'), options))
    expect(message).toMatch(/`append` #1 from [ab] to db/)
    await expect(count(retry('append'), options)).rejects.toThrow(/saved failure/i)
    await count(retry('appendOnce'), options)
  })

  test('a failed call that nothing catches is reported at its line', async () => {
    const { message } = await catchFailure(
      count('await db.appendOnce(id)', { faults: [serviceFaults()] }),
    )
    expect(message).toMatch(/ConnectionError.*main.mjs:3/s)
  })
})
