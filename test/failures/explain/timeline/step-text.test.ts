import {
  always,
  at,
  crash,
  defineNode,
  defineProgram,
  ms,
  type NodeSpec,
  pause,
  planOf,
  scenario,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { explain } from '../../../../src/failures/explain/explain.ts'
import { createSourceLocator } from '../../../../src/platform/runner/loader/function-locations.ts'
import { parseFrames } from '../../../../src/simulator/kernel/stack-frames.ts'

type Message = { type: 'ping' } | { type: 'pong' }

const alarm = defineNode<{ rang: boolean }, never, object, 'ring'>('alarm', {
  initial: () => ({ rang: false }),
  boot: (_state, ctx) => ctx.after(ms(100), 'ring'),
  timeout: {
    ring(state) {
      state.rang = true
    },
  },
})

/** Returns all steps of the first 100 ms. */
function listSteps(nodes: Record<string, NodeSpec>, more = {}) {
  const holds = [always('quiet', alarm, ([state]) => !state!.rang)]
  const world = scenario({
    title: 'Steps',
    nodes: { ...nodes, alarm: alarm() },
    holds,
    until: ms(200),
    ...more,
  })
  const plan = { ...planOf(world, 1), network: { latency: ms(1), pins: [] } }
  const locator = createSourceLocator()
  const options = { stop: () => true, sourceOf: locator.locate, stopAnalysis: () => true }
  try {
    return explain(world, plan, 'quiet', options).overview.steps
  } finally {
    locator.close()
  }
}

const pinger = defineProgram<object, Message>('pinger', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(10))
    ctx.send('s', { type: 'ping' })
    ctx.send('s', { type: 'pong' })
  },
})

it('a step says that it postpones or cancels a timer, although that never fires', {
  tags: 'slow',
}, () => {
  const server = defineNode<object, Message, object, 'beat' | 'idle'>('server', {
    initial: () => ({}),
    boot(_state, ctx) {
      ctx.after(ms(50), 'beat')
      ctx.after(ms(50), 'idle')
    },
    on: {
      ping: (_state, _message, ctx) => ctx.after(ms(400), 'beat'),
      pong: (_state, _message, ctx) => ctx.cancel('idle'),
    },
    timeout: { beat() {}, idle() {} },
  })
  const texts = listSteps({ s: server(), c: pinger() }).map(({ text }) => text)
  expect(texts).toContainEqual(expect.stringMatching(/ping.*: postpones timer beat to fire in 400/))
  expect(texts).toContainEqual(expect.stringMatching(/pong.*: cancels timer idle$/))
})

it('a periodic timer says that it is set much later than before', { tags: 'slow' }, () => {
  const server = defineNode<object, Message, object, 'beat'>('server', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'beat'),
    timeout: { beat: (_state, ctx) => ctx.after(ms(ctx.now < ms(30) ? 10 : 400), 'beat') },
  })
  expect(listSteps({ s: server() }).map(({ text }) => text)).toContainEqual(
    expect.stringContaining('sets timer beat again, for 400 ms'),
  )
})

it('a send that is lost says so, also if no fault hit it', { tags: 'slow' }, () => {
  const server = defineNode<object, Message>('server', { initial: () => ({}) })
  const steps = listSteps({ s: server(), c: pinger() }, { faults: [at(ms(1), crash('s'))] })
  expect(steps.find(({ node }) => node === 'c')!.text).toContain('ping to s (lost)')
})

describe("a source line is the step's own", () => {
  const here = () => parseFrames(new Error('here').stack)[1]!.line
  const getLines = (steps: ReturnType<typeof listSteps>, id: string) =>
    steps.filter(({ node }) => node === id).map(({ source }) => Number(source?.split(':').at(-1)))

  it('and not that of a wrapper', { tags: 'slow' }, () => {
    type State = { seen: string[] }
    const logged = (handler: (state: State) => unknown) => (state: State) => {
      handler(state)
    }
    const line = here()
    const ping = logged(({ seen }) => seen.push('ping'))
    const pong = logged(({ seen }) => seen.push('pong'))
    const server = defineNode<State, Message>('server', {
      initial: () => ({ seen: [] }),
      on: { ping, pong },
    })
    expect(getLines(listSteps({ s: server(), c: pinger() }), 's')).toEqual([line + 1, line + 2])
  })

  it('and not that of a helper, or of run', { tags: 'slow' }, () => {
    const server = defineNode<object, Message>('server', { initial: () => ({}) })
    let line = 0
    const client = defineProgram<{ round: number }, Message>('client', {
      initial: () => ({ round: 0 }),
      *run(state, ctx) {
        function* pause() {
          yield* ctx.sleep(ms(10))
          state.round++
        }
        function* main() {
          line = here()
          yield* pause()
          yield* pause()
        }
        yield* main()
      },
    })
    expect(getLines(listSteps({ s: server(), c: client() }), 'c')).toEqual([line + 1, line + 2])
  })
})

describe('a crash names the unread messages that it discards', () => {
  const discarded = 'discards the unread ping from pinger and pong from pinger'
  const crashes = [50, 70].map((time) => at(ms(time), crash('s', { lasts: ms(5) })))
  const sleeper = defineProgram<object, Message, { sleep: number }>('sleeper', {
    initial: () => ({}),
    *run(_state, ctx) {
      yield* ctx.sleep(ms(ctx.options.sleep))
      for (;;) yield* ctx.receive()
    },
  })
  const listUnread = (sleep: number, faults = crashes) =>
    listSteps({ s: sleeper({ sleep }), pinger: pinger() }, { faults }).flatMap(
      ({ text }) => /waits unread|discards.*/.exec(text) ?? [],
    )

  it('in a mailbox', { tags: 'slow' }, () => {
    expect(listUnread(90)).toEqual(['waits unread', 'waits unread', discarded])
  })

  it('at a paused node', { tags: 'slow' }, () => {
    expect(listUnread(1, [at(ms(5), pause('s', { lasts: ms(60) })), ...crashes])).toEqual([
      discarded,
    ])
  })

  it('but none that was read', { tags: 'slow' }, () => {
    expect(listUnread(20)).toEqual(['waits unread', 'waits unread'])
    expect(listUnread(1)).toEqual([])
  })
})
