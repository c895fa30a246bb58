import { alwaysStep, at, crash, defineNode, ms, pause } from 'lightcone'
import { type NodeHandle, type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { listWarnings } from '../run-once.ts'

type Handle = NodeHandle<{ term: number }>

it.for<[string, (a: Handle, b: Handle) => unknown]>([
  ['fields', (a, b) => a.value?.term === b.value?.term],
  ['values', (a, b) => a.value === b.value],
])(
  'sim.until warns, after one check, if it compares the %s of crashed nodes',
  async ([, condition]) => {
    const warnings = await listWarnings(async (sim) => {
      const a = sim.node('a', () => ({ term: 1 }))
      const b = sim.node('b', () => ({ term: 2 }))
      await sim.sleep(ms(1))
      await sim.inject(crash('a'))
      await sim.inject(crash('b'))
      let checkCount = 0
      await sim.until(() => {
        checkCount++
        return condition(a, b)
      })
      expect(checkCount).toBe(1)
    })
    expect(warnings).toEqual(['suspicious-code:missing-values'])
  },
)

it('a single replay does not warn of a fault that it did not exercise, unlike a search', async () => {
  const faults = [at(0, pause('a', { lasts: 1 })), at(ms(50), crash('a'))]
  const options = { faults, corpus: false, diagnostics: { 'not-exercised': 'error' } } as const
  const body = (sim: Sim) => sim.node('a', () => {}).run(() => {})
  const plan = { seed: '1', conditions: [], operations: {}, faults: [] }
  await simulated({ ...options, plan }, body)
  await simulated({ ...options, seed: 1 }, body)
  await expect(simulated({ ...options, seeds: 2 }, body)).rejects.toThrow('not exercised')
})

it('a single replay warns of a view that is always undefined', async () => {
  const idle = defineNode('idle', { initial: () => ({ count: 0 }), on: {} })
  const holds = [
    alwaysStep(
      'p',
      idle,
      ({ typo }) => typo,
      () => true,
    ),
  ]
  const options = { holds, diagnostics: { 'not-exercised': 'error' } } as const
  const result = simulated({ ...options, seed: 1, corpus: false }, async (sim) => {
    sim.node('a', idle())
    await sim.sleep(1)
  })
  await expect(result).rejects.toThrow("the view of 'p'")
})
