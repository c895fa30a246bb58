import { expect, it } from 'vitest'
import { defineNode, eventually, ms, scenario, seconds, verify } from '../../../../src/engine.ts'

const sleeper = defineNode('sleeper', {
  initial: () => ({ isAwake: false, snores: 0 }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'wake', 'early')
    ctx.after(ms(1), 'snore')
  },
  timeout: {
    wake(state) {
      state.isAwake = true
    },
    snore(state, ctx) {
      state.snores++
      ctx.after(ms(1), 'snore')
    },
  },
})

const verifyWith = (mayFire: readonly string[]) =>
  verify(
    scenario({
      title: 'A node wakes',
      nodes: { n1: sleeper() },
      until: seconds(1),
      holds: [eventually('it is awake', sleeper, ([state]) => state!.isAwake)],
      verify: { mayFire },
    }),
  )

it('only the timers in mayFire fire, regardless of their keys', () => {
  expect(verifyWith(['wake'])).toMatchObject({ verdict: 'verified', states: 2 })
})

it('a goal that needs a timer outside mayFire is undecided', () => {
  expect(verifyWith([])).toMatchObject({ verdict: 'undecided', exhausted: 'timeouts' })
})

it('a timer that no node has is refused', () => {
  expect(() => verifyWith(['waek'])).toThrow("a list of its timers (wake, snore), got 'waek'")
})
