import {
  always,
  type Context,
  cluster,
  crashes,
  defineNode,
  ms,
  part,
  partitions,
  scenario,
  seconds,
  sometimes,
  summed,
} from 'lightcone'
import { type ChubbyAnswer, type ChubbyClient, chubby, chubbyClient } from 'lightcone/chubby'

interface Server {
  isPrimary: boolean
  /** The current Chubby session. A new session must acquire the lock again. */
  session: string | null
}

type Ctx = Context<never>

const cell = ['c1', 'c2', 'c3', 'c4', 'c5']
const path = '/ls/local/primary'

const chubbySession = part('session', chubbyClient, {
  options: () => ({ servers: cell, gracePeriod: seconds(2), retryEvery: ms(100) }),
  answered(state: Server, answer: ChubbyAnswer, ctx: Ctx) {
    if (answer.type !== 'done') return
    if (answer.request.type === 'open') chubbySession.ask(state, ctx, { type: 'acquire', path })
    if (answer.request.type === 'acquire') {
      ctx.note('a server becomes primary')
      state.isPrimary = true
      chubbySession.ask(state, ctx, { type: 'setContents', path, contents: ctx.self })
    }
  },
  changed(state: Server, { status, session }: ChubbyClient, ctx: Ctx) {
    // In jeopardy, another server may hold the lock by now.
    if (status !== 'safe') state.isPrimary = false
    if (session === state.session) return
    state.session = session
    if (session !== null) chubbySession.ask(state, ctx, { type: 'open', path, create: {} })
  },
})

const server = defineNode<Server, never>('server', {
  initial: () => ({ isPrimary: false, session: null }),
  parts: [chubbySession],
})

export default scenario({
  title: 'The lock holder is the primary and advertises its name in the lock file',
  nodes: {
    ...cluster(5, chubby({ lease: ms(800), longLease: ms(800), masterLease: ms(300) }), 'c'),
    ...cluster(3, server()),
  },
  faults: [
    crashes({ every: ms(500), downFor: [ms(100), seconds(2)] }),
    partitions({ every: seconds(1), lastFor: [ms(100), seconds(2)] }),
  ],
  until: seconds(10),
  holds: [
    always(
      'there is one primary at most',
      server,
      summed(
        ({ isPrimary }) => ({ primaries: isPrimary ? 1 : 0 }),
        ({ primaries }) => primaries <= 1 || `there are ${primaries}`,
      ),
    ),
  ],
  reaches: [sometimes('a server becomes primary'), sometimes('a session is in jeopardy')],
})
