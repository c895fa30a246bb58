import assert from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { crash, ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { valueKinds } from '../../inline/fakes/value-kinds.ts'
import { Cell, runScript } from '../../inline/programs/scripts.ts'

const createCell = () => new Cell()
const kindsFile = JSON.stringify(
  fileURLToPath(new URL('../../inline/fakes/value-kinds.ts', import.meta.url)),
)

/** Each stores `value`, and passes what the program then has of it to `use`. */
const ways = {
  'an argument': 'await db.put(value); use(value)',
  'a result': 'await db.put(value); use(await db.get())',
  "a callback's argument": `await db.put(value); await assert.rejects(db.lend(async (row) => { use(row); throw new Error('no') }), /^Error: no$/)`,
  "a callback's result": 'await db.compute(async () => value); use(value)',
  'an assigned field':
    'await db.put(value); const holder = {}; await db.populate(holder); use(holder.row)',
}

describe.for(Object.entries(ways))("a program's value as %s", ([, way]) => {
  test.for(valueKinds)(
    'is changed only by a call: $name',
    { tags: 'slow' },
    async ({ name, passing, read }) => {
      const run = (isSaved: boolean) =>
        runScript(
          createCell,
          `import { valueKinds } from ${kindsFile}
        const { create, increment } = valueKinds.find(({ name }) => name === '${name}')
        let value = create()
        const use = (row) => { increment(row); value = row }
        ${way}
        if (${isSaved}) await db.put(value)
        see(value instanceof create().constructor)`,
          {
            act: (_, __, { row }) =>
              expect(read(row as never)).toBe(isSaved || passing === 'shared' ? 1 : 0),
          },
        )
      expect(await run(true)).toEqual([true])
      if (passing === 'shared') await expect(run(false)).rejects.toThrow('no call delivered')
      else expect(await run(false)).toEqual([true])
    },
  )

  test("has the receiver's built-in classes", { tags: 'slow' }, async () => {
    const create = () => [
      new Map([[new Date(1), new Set([Buffer.of(1)])]]),
      { error: new TypeError('a'), at: new Date(2) },
    ]
    const code = `const create = ${create}, value = create()
      const use = (row) => { assert.deepEqual(row, create()); see(row[1].at.constructor === Date) }
      ${way}`
    const seen = await runScript(createCell, code, {
      act: (_, __, { row }) => assert.deepEqual(row, create()),
    })
    expect(seen).toEqual([true])
  })
})

test("a fake's error keeps its class and fields, but has none of the test's frames", async () => {
  class ServerError extends Error {
    code = 11_000
    override stack = 'Error: duplicate\n    at insert (/home/ann/fake.js:1:1)'
  }
  const createFake = () => ({
    ServerError,
    insert: () => Promise.reject(new ServerError('duplicate')),
  })
  const code = `const error = await db.insert().catch((error) => error)
    class Conflict extends db.ServerError {}
    see(error instanceof db.ServerError, error.code, error.stack, new Conflict() instanceof Conflict)`
  expect(await runScript(createFake, code)).toEqual([true, 11_000, 'Error: duplicate', true])
})

test("the methods of a fake's row have the test's globals, and their callbacks the program's", async () => {
  class Row {
    visit(visitor: (year: number) => void) {
      visitor(new Date().getUTCFullYear())
    }
  }
  const code = '(await db.get()).visit((year) => setTimeout(see, 1, year))'
  expect(await runScript(() => ({ get: async () => new Row() }), code)).toEqual([2025])
})

test('readable streams and generators cross in both directions', async () => {
  const createFake = () => ({
    async echo(source: Readable) {
      const body = Readable.from([await text(source)])
      return { body: Object.assign(body, { transformToString: () => text(body) }) }
    },
  })
  const code = `import { Readable } from 'node:stream'
    async function* generate() { yield 'a'; await sleep(5); yield 'b' }
    const { body } = await db.echo(Readable.from(generate()))
    for await (const chunk of body) see(body instanceof Readable, chunk)
    see(await (await db.echo(generate())).body.transformToString())`
  expect(await runScript(createFake, code)).toEqual([true, 'ab', 'ab'])
})

test('signals cross in both directions', async () => {
  const createFake = () => ({
    wait: async (_: object) => new Promise(() => {}),
    lease: async () => ({ signal: AbortSignal.timeout(100) }),
  })
  const code = `await db.wait({ abortSignal: AbortSignal.timeout(50) }).catch(({ name }) => see(name))
    const { signal } = await db.lease()
    signal.addEventListener('abort', () => setTimeout(see, 1, 'expired'))
    await sleep(500)`
  expect(await runScript(createFake, code)).toEqual(['TimeoutError', 'expired'])
})

test("an entity's async method runs in its own process, and is refused after a crash", async () => {
  const code = `class Order { async total() { await sleep(1); return 7 } }
    if (!(await db.get())) await db.put(new Order())
    try { see(await (await db.get()).total()) } catch {}`
  expect(await runScript(createCell, code)).toEqual([7])
  await expect(
    runScript(createCell, code, { act: (sim: Sim) => sim.inject(crash('api', { lasts: ms(1) })) }),
  ).rejects.toThrow("an object from an ended process of 'api'")
})

test.for([
  ['db.use(Promise.resolve())', 'got a promise'],
  ['db.use(new (class { async text() {} })())', "ran a program's code"],
  ['db.use(new (class { text() { return Date.now() } })())', "ran a program's code"],
  ['db.use(new (class { text() { return new Promise(() => {}) } })())', "ran a program's code"],
  ['db.open()', 'got a PassThrough from a fake'],
  ['db.download()', 'got a Blob from a fake'],
  ['new (class extends db.Cell {})()', 'extended a class'],
  ['db.ObjectId', "the export ObjectId, which the fake for 'db' lacks"],
] as const)('%s is refused, even if the program catches the error', async ([use, message]) => {
  const createFake = () => ({
    Cell,
    use: async (value: Blob) => value.text(),
    open: () => new PassThrough(),
    download: async () => new Blob([]),
  })
  await expect(runScript(createFake, `try { await ${use} } catch {}`)).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(message),
  })
})
