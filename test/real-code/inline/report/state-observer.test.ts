import { ms } from 'lightcone'
import { expect, it } from 'vitest'
import { summarizeTest } from '../../../failures/explain/inline-summary.ts'

class Table {
  #rows = new Map<string, number>()
  async put(key: string) {
    this.putNow(key)
  }
  putNow(key: string) {
    this.#rows.set(key, 1)
  }
}

function createClosure() {
  const rows = new Map<string, number>()
  return {
    async put(key: string) {
      rows.set(key, 1)
    },
  }
}

it.each([
  ['private fields', () => new Table()],
  ['a closure', () => createClosure()],
])("a fake's call shows what it changed in %s", { tags: 'slow' }, async (_, create) => {
  const summary = await summarizeTest(async (sim) => {
    await sim.fake('db', create()).put('a')
    expect.fail()
  })
  expect(summary).toMatch(/test calls db: put\("a"\); db: #?rows\.a = 1 \(/)
})

it('a direct change of a fake or a node is printed once, in the step that makes it', {
  tags: 'slow',
}, async () => {
  const summary = await summarizeTest(async (sim) => {
    const table = new Table()
    const db = sim.fake('db', table)
    const app = sim.node('app', () => ({ isPaused: false }))
    await sim.sleep(ms(5))
    table.putNow('a')
    app.value!.isPaused = true
    await sim.sleep(ms(5))
    await app.run(() => db.putNow('b'))
    await db.put('c')
    expect.fail()
  })
  expect(summary).toMatch(/test continues .*: db\.#rows\.a = 1, app\.isPaused: false → true/)
  expect(summary).toMatch(/app starts a task: db\.#rows\.b = 1/)
  expect(summary.match(/rows\.\w|→ true/g)).toEqual(['rows.a', '→ true', 'rows.b', 'rows.c'])
})

it("a captured object's change is printed after a reply and in a timer, as after a sleep", async () => {
  const summary = await summarizeTest(async (sim) => {
    const editor = { version: 0 }
    const api = sim.fake('api', { async save() {} })
    setTimeout(async () => {
      editor.version++
      await api.save()
      editor.version++
    }, 5)
    await sim.sleep(ms(100))
    editor.version++
    await sim.sleep(ms(1))
    expect.fail()
  })
  expect(summary.match(/(?<=editor\.version: )\d → \d/g)).toEqual(['0 → 1', '1 → 2', '2 → 3'])
})

it('the statements after a sleep are printed, although their effect is not visible', async () => {
  const summary = await summarizeTest(async (sim) => {
    const db = sim.fake('db', new Table())
    const queue = { pause() {}, start() {} }
    await sim.sleep(ms(5))
    // A comment.
    queue.pause()
    await sim.sleep(ms(5))
    queue.start()
    await db.put('a')
    for (const delay of [1, 2]) {
      await sim.sleep(ms(delay))
    }
    expect.fail()
  })
  const [quoted, called] = summary.match(/(?<=put.*:)\d+(?=\))/g)!.map(Number)
  expect(quoted).toBe(called! - 1)
  expect(summary.match(/(?<=continues with `).*(?=`)/g)).toEqual([
    'queue.pause()',
    "queue.start(); await db.put('a')",
  ])
})

it('so are those after a helper that sleeps, and between another wait and a sleep', async () => {
  const sleep = (delay: number) => new Promise((resolve) => setTimeout(resolve, delay))
  const summary = await summarizeTest(async (sim) => {
    const app = sim.node('app', () => {})
    const queue = { pause() {}, clear() {} }
    await sleep(5)
    queue.pause()
    await app.run(() => {})
    queue.clear()
    await sim.sleep(ms(5))
    await app.run(() => 'quoted')
    expect.fail()
  })
  expect(summary).toMatch(/continues with `queue\.pause\(\);.*runs `queue\.clear\(\)`/s)
  expect(summary).not.toContain("'quoted'")
})

it('a direct change is not put down to a call, also in a costly run', {
  tags: 'slow',
}, async () => {
  const summary = await summarizeTest(async (sim) => {
    const rows = Array.from({ length: 1_500 }, () => ({}))
    const table = { rows, isOpen: true, async ping() {} }
    const db = sim.fake('db', table)
    for (let count = 0; count < 70; count++) await sim.sleep(ms(1))
    table.isOpen = false
    await db.ping()
    expect.fail()
  })
  expect(summary).toMatch(/ping\(\) → undefined \(/)
})
