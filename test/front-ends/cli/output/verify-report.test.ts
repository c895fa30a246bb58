import { describe, expect, it } from 'vitest'
import {
  defineNode,
  defineProgram,
  eventually,
  type Scenario,
  scenario,
  seconds,
  type VerifyBounds,
  verify,
} from '../../../../src/engine.ts'
import { formatVerification } from '../../../../src/front-ends/cli/output/verify-report.ts'
import type { ScenarioFile } from '../../../../src/platform/runner/loader/scenario-files.ts'

type Message = { type: 'ask' } | { type: 'answer' }

function report(model: Scenario): string {
  const result = { verification: verify(model), explanation: null, took: 0 }
  return formatVerification({ name: 'model' } as ScenarioFile, model, result).join('\n')
}

/** Counts requests modulo 2, and answers none. */
const silent = defineNode<{ parity: number }, Message>('silent', {
  initial: () => ({ parity: 0 }),
  on: {
    ask(state) {
      state.parity = 1 - state.parity
    },
  },
})
const never = eventually('never', silent, () => false)
const common = { title: 'A model', until: seconds(1) }

it('names the seed only if a node has operations', () => {
  const client = defineNode('client', { initial: () => ({}), operations: () => [1] })
  const [idle, working] = [silent(), client()].map((node) =>
    report(scenario({ ...common, nodes: { node }, verify: {} })),
  )
  expect(idle).not.toContain('operations of seed')
  expect(working).toContain('operations of seed 1')
})

describe('a call without a timeout', () => {
  const caller = defineProgram<object, Message, { to: string }>('caller', {
    initial: () => ({}),
    *loop(_state, ctx) {
      yield* ctx.call(ctx.options.to, { type: 'ask' })
    },
  })
  const echo = defineNode<object, Message>('echo', {
    initial: () => ({}),
    on: { ask: (_state, _message, ctx) => ctx.reply({ type: 'answer' }) },
  })
  const stuck = { s: silent(), c1: caller({ to: 's' }) }
  const traceLine = /^ {2}c1 waits for ever for the reply to 'ask' from s$/m

  it('is named in the trace of a deadlock', () => {
    const bounds: VerifyBounds = { mayEnd: () => false }
    const text = report(scenario({ ...common, nodes: stuck, verify: bounds }))
    expect(text).toContain("violated 'deadlock'")
    expect(text).toMatch(traceLine)
  })

  it('is named in the trace of a cycle, unless the cycle answers it', () => {
    const nodes = { ...stuck, e: echo(), c2: caller({ to: 'e' }) }
    const text = report(scenario({ ...common, nodes, holds: [never], verify: {} }))
    expect(text).toContain('and then for ever')
    expect(text).toMatch(traceLine)
    expect(text).not.toContain('c2 waits')
  })
})
