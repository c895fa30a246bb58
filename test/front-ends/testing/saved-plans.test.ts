import inspector from 'node:inspector'
import { always, defineNode, lateMessages, ms, scenario, seconds, simulate } from 'lightcone'
import 'lightcone/vitest'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { readHostSettings } from '../../../src/platform/corpus/host.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import { version } from '../../../src/platform/version.ts'
import { messageOf } from './vitest/message-of.ts'

/** The mirror applies a late update over a newer one. */
function createMirror(interval: number) {
  const primary = defineNode('primary', {
    initial: () => ({ version: 0 }),
    boot: (_state, ctx) => ctx.after(interval, 'write'),
    timeout: {
      write(state, ctx) {
        ctx.send('mirror', { type: 'update', version: ++state.version })
        ctx.after(interval, 'write')
      },
    },
  })
  const mirror = defineNode('mirror', {
    initial: () => ({ version: 0, isBehind: false }),
    on: {
      update(state, { version }) {
        state.isBehind = version < state.version
        state.version = version
      },
    },
  })
  return scenario({
    title: 'Mirror',
    nodes: { primary: primary(), mirror: mirror() },
    faults: [lateMessages()],
    until: seconds(2),
    holds: [always('is current', mirror, (all) => all.every(({ isBehind }) => !isBehind))],
    diagnostics: { 'passing-replay': 'error', 'stale-replay': 'error' },
  })
}

const edited = createMirror(ms(160))
const withOneUpdate = createMirror(ms(1_500))

describe('a token in toUphold', { tags: 'slow' }, () => {
  let token: string
  beforeAll(() => {
    token = /lc1_[\w-]+/.exec(messageOf(() => expect(createMirror(ms(100))).toUphold()))![0]
  })

  it('fails after an edit, although its plan passes', () => {
    expect(() => expect(edited).toUphold({ token, budget: 0 })).toThrow('The given token fails')
    expect(() => expect(edited).not.toUphold({ token })).toThrow('[passing-replay:')
  })

  it('is searched near even without its original plan, as in earlier releases', () => {
    const earlier = encodeToken({ ...parseToken(token), shrunkFrom: undefined, host: undefined })
    expect(() => expect(createMirror(ms(110))).toUphold({ token: earlier, budget: 0 })).toThrow(
      'recurs in a run close',
    )
  })

  it('has the same verdict under a debugger', () => {
    inspector.open(0, '127.0.0.1')
    onTestFinished(() => inspector.close())
    expect(() => expect(edited).toUphold({ token, budget: 0 })).toThrow('The given token fails')
  })

  it.each([[{ node: '0.10.0' }, 'Node 0.10.0']])(
    'that is stale names the setting %j before any advice',
    (setting, remedy) => {
      const foreign = encodeToken({
        ...parseToken(token),
        host: { ...readHostSettings(), ...setting },
      })
      expect(() => expect(withOneUpdate).toUphold({ token: foreign })).toThrow(
        new RegExp(`is stale: .*still fail with ${remedy}\\. .*search for the failure again`),
      )
    },
  )

  it.each([
    ['is stale', (token) => expect(withOneUpdate).toUphold({ token })],
    ['does not recur', (token) => expect(edited).not.toUphold({ token })],
  ])('that %s names its release only if that is another one', (outcome, check) => {
    const earlier = encodeToken({ ...parseToken(token), engine: '0.1.0' })
    expect(() => check(earlier)).toThrow(
      new RegExp(`${outcome}.*It was saved by lightcone 0\\.1\\.0 \\(here ${version}\\)`),
    )
    expect(messageOf(() => check(token))).not.toContain('saved by lightcone')
  })
})

it('a run whose seed is the name of a guided run gets a note', () => {
  expect(() => expect(simulate(withOneUpdate, { seed: 'guided run 2' })).toUphold()).toThrow(
    '[stale-replay:guided run 2]',
  )
})
