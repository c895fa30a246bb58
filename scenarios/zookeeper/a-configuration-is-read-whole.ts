import {
  always,
  type Context,
  cluster,
  defineNode,
  each,
  ms,
  part,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  notificationBeforeChange,
  type ZookeeperAnswer,
  zookeeper,
  zookeeperClient,
} from 'lightcone/zookeeper'

type Ctx = Context<never, Record<never, never>, 'change'>

const options = () => ({ servers: ['n1', 'n2', 'n3'] })
const ready = '/ready'
const settings = ['/host', '/port'] as const

interface Writer {
  version: number
}

const writerSession = part('session', zookeeperClient, {
  options,
  answered(_state: Writer, _answer: ZookeeperAnswer, _ctx: Ctx) {},
})

/** Deletes `ready`, updates the settings one by one, and recreates it. */
const writer = defineNode<Writer, never, Record<never, never>, 'change'>('writer', {
  initial: () => ({ version: 0 }),
  parts: [writerSession],
  boot(state, ctx) {
    for (const path of settings) writerSession.ask(state, ctx, { type: 'create', path, data: '0' })
    ctx.after(ms(100), 'change')
  },
  timeout: {
    change(state, ctx) {
      const data = String(++state.version)
      writerSession.ask(state, ctx, { type: 'delete', path: ready })
      for (const path of settings) writerSession.ask(state, ctx, { type: 'setData', path, data })
      writerSession.ask(state, ctx, { type: 'create', path: ready, data: '' })
      ctx.after([ms(20), ms(100)], 'change')
    },
  },
})

interface Reader {
  /** Counts watch events. Reads from an earlier round are discarded. */
  round: number
  found: string[]
  /** The settings in use, all read while `ready` existed. */
  used: string[]
}

const readerSession = part('session', zookeeperClient, {
  options,
  answered(state: Reader, answer: ZookeeperAnswer, ctx: Ctx, round: number) {
    if (answer.type === 'changed') {
      ctx.note('a change is announced')
      checkReady(state, ctx)
    } else if (round !== state.round || answer.type === 'refused') return
    else if (answer.request.type === 'getData') {
      state.found.push((answer.value as { readonly data: string }).data)
      if (state.found.length < settings.length) return
      ctx.note('a configuration is used')
      state.used = state.found
    } else if (answer.value !== null)
      for (const path of settings) readerSession.ask(state, ctx, { type: 'getData', path }, round)
  },
})

function checkReady(state: Reader, ctx: Ctx): void {
  state.round++
  state.found = []
  readerSession.ask(state, ctx, { type: 'exists', path: ready, watch: true }, state.round)
}

const reader = defineNode<Reader, never, Record<never, never>, 'change'>('reader', {
  initial: () => ({ round: 0, found: [], used: [] }),
  parts: [readerSession],
  boot: checkReady,
})

export default scenario({
  title:
    'A watcher is notified before it can read a change, so it never uses a half-updated configuration',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(200) })),
    writer: writer(),
    ...cluster(2, reader(), 'reader'),
  },
  until: seconds(2),
  holds: [
    always(
      'settings are of one version',
      reader,
      each(({ used }) => new Set(used).size <= 1 || `${used.join(' and ')} are used together`),
    ),
    notificationBeforeChange,
  ],
  reaches: [sometimes('a configuration is used'), sometimes('a change is announced')],
})
