import { ms } from 'lightcone'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'
import { unwrap } from '../unwrap.ts'

type Read = (key: string) => Promise<unknown>

it.each<[string, (get: Read) => Promise<unknown>, boolean]>([
  ['reads the key', (get) => get('a'), false],
  ['reads the key in its second call', (get) => get('b').then(() => get('a')), false],
  ['reads another key', (get) => get('b'), true],
])(
  'the faster branch of a Promise.all counts: it %s',
  { tags: 'slow' },
  async (_, read, isLostUpdate) => {
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        const rows: Record<string, number> = { a: 100 }
        const db = sim.fake('db', {
          get: async (key: string) => rows[key],
          async set(key: string, value: number) {
            rows[key] = value
          },
        })
        const prices = sim.fake('prices', { get: async () => sim.sleep(ms(30)) })
        sim.node('other', () => sim.sleep(ms(50)).then(() => db.set('a', 110)))
        await db.get('a')
        await sim.sleep(ms(200))
        await Promise.all([read((key) => db.get(key)), prices.get()])
        await db.set('a', 103)
        expect.fail()
      }),
    )
    expect(unwrap(message)).toContain('110 → 103')
    expect(unwrap(message).includes("over other's write")).toBe(isLostUpdate)
  },
)
