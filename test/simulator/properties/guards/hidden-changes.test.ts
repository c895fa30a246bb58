import {
  agreement,
  cluster,
  defineNode,
  ms,
  scenario,
  simulate,
  stateMachineSafety,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { sameLogSameState } from '../../../../src/protocols/problems/replicated-log.ts'

class Command {
  #text = 'a'

  get text() {
    return this.#text
  }

  rename(text) {
    this.#text = text
  }
}

const getValue = ({ value }) => value
const lastApplied = ({ value }) => (value === null ? 0 : 1)

/** n1 applies a command, changes it in a later step, and only then passes it to n2. */
function run(createProperty, wrap, change) {
  const node = defineNode('node', {
    initial: () => ({ value: null }),
    boot(state, ctx) {
      if (ctx.self !== 'n1') return
      state.value = wrap(new Command())
      ctx.after(ms(1), 'change')
    },
    timeout: {
      change({ value }, ctx) {
        change(value.command ?? value)
        ctx.send('n2', { type: 'apply', value })
      },
    },
    on: {
      apply(state, { value }) {
        state.value = value
      },
    },
  })
  const holds = [createProperty(node)]
  const subject = scenario({ title: 'Commands', nodes: cluster(2, node()), until: ms(100), holds })
  return simulate(subject, { seed: 1 }).verdict
}

describe.for([
  ['agreement', (node) => agreement(node, getValue)],
  ['stateMachineSafety', (node) => stateMachineSafety(node, { lastApplied, entry: getValue })],
  ['sameLogSameState', (node) => sameLogSameState(node, { lastApplied, applied: getValue })],
])('%s', ([, createProperty]) => {
  describe.for([
    ['an object with private fields', (command) => command],
    ['a record that holds one', (command) => ({ command })],
  ])('given %s', ([, wrap]) => {
    it('refuses it if it changes in place', () => {
      expect(() => run(createProperty, wrap, (command) => command.rename('b'))).toThrow(
        'an instance of Command',
      )
    })

    it('accepts it if it does not', () => {
      expect(run(createProperty, wrap, (command) => command.rename('a'))).toBe('passed')
    })
  })
})
