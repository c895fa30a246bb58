import { seconds } from 'lightcone'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

type Wait = (soon: Promise<unknown>, never: Promise<unknown>) => Promise<unknown>

it.each<[string, Wait, boolean]>([
  ['a finished race', (soon, never) => Promise.race([soon, never]), false],
  [
    'a race whose loser is a chain',
    (soon, never) => Promise.race([soon, never.then(String)]),
    false,
  ],
  ['a finished any', (soon, never) => Promise.any([never, soon]), false],
  ['a rejected all', (_, never) => Promise.all([never, Promise.reject()]).catch(String), false],
  ['an open race', (_, never) => Promise.race([never]), true],
  ['an open all', (soon, never) => Promise.all([soon, never]), true],
  ['an awaited loser', (soon, never) => Promise.race([soon, never]).then(() => never), true],
])('a node waits only while its code can resume: %s', async (_, wait, isWaiting) => {
  const { message } = await catchFailure(
    runOnce(async (sim) => {
      sim.node('api', async () => {
        await wait(sim.sleep(10), new Promise(() => {}))
      })
      await sim.sleep(seconds(1))
      expect.fail()
    }),
  )
  expect(message.includes('api waits for')).toBe(isWaiting)
})
