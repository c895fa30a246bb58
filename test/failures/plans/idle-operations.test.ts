import { at, degrade, ms, planOf, shrink, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { createRequests } from '../steps/scenarios.ts'

const shrinkSeed = (world) => shrink(world, planOf(world, 1), 'no error').plan

it('operations that only pass the time give way to a longer pause', () => {
  const world = createRequests({
    on: {
      get(state, _message, ctx) {
        if (ctx.now >= ms(200)) state.error = 'too late'
        ctx.reply({ type: 'value' })
      },
    },
  })
  expect(shrinkSeed(world).operations.c).toHaveLength(1)
})

it('a client does not wait longer if its silence alone violates the property', {
  tags: 'slow',
}, () => {
  const world = createRequests({
    timeout: {
      expire(state) {
        state.error = 'expired'
      },
    },
    on: {
      get(state, _message, ctx) {
        if (ctx.now >= ms(200)) state.error = 'too late'
        if (ctx.now < ms(190)) ctx.after(ms(50), 'expire')
        else ctx.cancel('expire')
        ctx.reply({ type: 'value' })
      },
    },
  })
  const pauses = shrinkSeed(world).operations.c.map(({ after }) => after)
  expect(Math.max(...pauses)).toBe(ms(5))
})

it('a client waits instead of retrying until the server is ready', () => {
  const world = createRequests(
    {
      on: {
        get(state, _message, ctx) {
          if (ctx.now >= ms(200)) state.error = 'ready'
        },
      },
    },
    { count: 1 },
  )
  expect(simulate(world, { plan: shrinkSeed(world), recordSent: true }).sent).toHaveLength(1)
})

it('removing operations does not move a loss out of the fault that prescribed it', () => {
  const world = createRequests(
    {
      on: {
        get(state, _message, ctx) {
          if (ctx.now - (state.lastAt ?? -Infinity) < ms(6)) state.error = 'retried'
          state.lastAt = ctx.now
          ctx.reply({ type: 'value' })
        },
      },
    },
    { faults: [at(ms(30), degrade({ loss: 1_000_000 }, { from: ['s'], lasts: ms(10) }))] },
  )
  const run = simulate(world, { plan: shrinkSeed(world), recordSent: true })
  const lost = run.sent.filter(({ arrivals }) => arrivals.length === 0)
  expect(lost.map((message) => message.at >= ms(30) && message.at < ms(40))).toEqual([true])
})
