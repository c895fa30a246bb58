import { ms } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { unwrap } from '../../../failures/explain/unwrap.ts'
import { catchFailure, runOnce } from '../run-once.ts'

class Key {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  toJSON(): string {
    return this.#text
  }
}

class ApiKey extends Key {}

async function reportCalls(create: (text: string) => unknown): Promise<string> {
  const { message } = await catchFailure(
    runOnce(async (sim) => {
      const db = sim.fake('db', {
        send: async (_: unknown) => create('reply'),
        table: (_: unknown) => ({ count: async () => 0 }),
      })
      await db.send(create('first'))
      await db.table(create('second')).count()
      expect.fail()
    }),
  )
  return unwrap(message)
}

it.each<[string, (text: string) => unknown]>([
  ['an object with private fields', (text) => new Key(text)],
  ['a symbol', Symbol],
  ['a query string', (text) => new URLSearchParams({ text })],
])('a call of a fake shows the contents of %s', { tags: 'slow' }, async (_, create) => {
  expect(await reportCalls(create)).toMatch(/send\(.*first.* → .*reply.*\n.*table\(.*second/)
})

it('a class that is named like a credential keeps its contents hidden', async () => {
  const report = await reportCalls((text) => new ApiKey(`made-up-${text}`))
  expect(report).not.toContain('made-up')
  expect(new Set(report.match(/<secret \w+>/g)).size).toBe(3)
})

it('a state shows the change of a value that has no fields', { tags: 'slow' }, async () => {
  const create = (text: string) => ({
    url: new URL(`http://${text}`),
    pattern: new RegExp(text),
    error: new Error(text),
    role: Symbol(text),
  })
  const { message } = await catchFailure(
    runOnce(async (sim) => {
      await sim
        .node('app', () => create('old'))
        .run((state) => {
          Object.assign(state, create('new'))
        })
      expect.fail()
    }),
  )
  expect(unwrap(message).match(/old\S* → [^,]*new/g)).toHaveLength(4)
})

const start = Temporal.Instant.from('2030-05-06T07:08:09Z')

describe('a report prints a Temporal value', { tags: 'slow' }, () => {
  it('in the state of a node, and in the problem of an invariant', async () => {
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        const node = sim.node('a', () => {
          const lease = { until: start }
          setTimeout(() => (lease.until = start.add({ hours: 1 })), 5)
          return lease
        })
        sim.always(() => (node.value?.until.equals(start) === false ? [node.value] : true))
        await sim.sleep(ms(20))
      }),
    )
    expect(message).toContain('problem { until: Instant("2030-05-06T08:08:09Z") }')
    expect(message).toContain('until: "2030-05-06T07:08:09Z" → "2030-05-06T08:08:09Z"')
  })
})
