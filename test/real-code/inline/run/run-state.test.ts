import { at, crash, ms } from 'lightcone'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

const faults = [at(0, crash('server', { lasts: ms(50) }))]

it('shrinking tells the uncaught timeouts of two calls apart', async () => {
  const { stack } = await catchFailure(
    runOnce(
      async (sim) => {
        sim.node('server', (node) => node.onMessage(() => 'ok'))
        const callDuringCrash = () => sim.call('server', 'get', ms(100))
        await callDuringCrash()
        await sim.inject(crash('server'))
        await sim.call('server', 'get', ms(100))
      },
      { plan: { seed: '1', faults, conditions: [], operations: {} }, seed: undefined },
    ),
  )
  expect(stack).toContain('at callDuringCrash')
})

it('the trials of any other failure capture no stack at a call', async () => {
  const hasFrames: boolean[] = []
  await catchFailure(
    runOnce(
      async (sim) => {
        sim.node('server', (node) => node.onMessage(() => 'ok'))
        await sim.call('server', 'get', ms(100)).catch(({ stack }) => {
          hasFrames.push(stack.includes('run-state.test.ts'))
          throw new Error('no reply')
        })
      },
      { faults },
    ),
  )
  expect(hasFrames.slice(hasFrames.indexOf(true))).toContain(false)
  expect(hasFrames.at(-1)).toBe(true)
})
