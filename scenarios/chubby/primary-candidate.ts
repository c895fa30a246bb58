import {
  always,
  alwaysWithMemory,
  type Context,
  defineNode,
  each,
  eventually,
  type Micros,
  ms,
  part,
} from 'lightcone'
import {
  type ChubbyAnswer,
  type ChubbyClientOptions,
  chubbyClient,
  type FileRequest,
  type Sequencer,
  type Stat,
} from 'lightcone/chubby'

// A client for the swarm test. In each round it opens an ephemeral file, takes its lock in either
// mode, checks sequencers, updates the file by compare-and-set, releases the lock and closes it.

interface Options {
  readonly session: ChubbyClientOptions
  readonly lockDelay: Micros
}

interface Candidate {
  rounds: number
  /** The sequencer of the lock that it holds. */
  sequencer: Sequencer | null
  /** The sequencer of an exclusive lock that it has released or lost. */
  stale: Sequencer | null
  /** After a failover, the file may be deleted before the client has reopened it (§2.9). */
  mayBeSwept: boolean
  /** The first response that Chubby must not give. */
  error: string | null
}

type Ctx = Context<never, Options, 'begin' | 'release'>

const path = '/ls/local/primary'
const roundCount = 4

const session = part('session', chubbyClient, {
  options: ({ session }: Options) => session,
  answered(state: Candidate, answer: ChubbyAnswer, ctx: Ctx) {
    if (answer.type === 'failOver') state.mayBeSwept = true
    if (answer.type === 'done') handleResult(state, answer.request, answer.value, ctx)
    if (answer.type !== 'refused') return
    const isSessionLost = /expired|not open/.test(answer.why)
    const isOvertaken = answer.why.includes('of generation') && state.sequencer?.mode === 'shared'
    if (!(isSessionLost || isOvertaken || state.mayBeSwept))
      state.error ??= `${answer.request.type} is refused: ${answer.why}`
    if (isOvertaken) ctx.after(0, 'release')
    else endRound(state, ctx)
  },
})

function handleResult(state: Candidate, request: FileRequest, value: unknown, ctx: Ctx): void {
  const ask = (next: FileRequest) => session.ask(state, ctx, next)
  const expect = (isRight: boolean, error: string) => {
    if (!isRight) state.error ??= error
  }
  if (request.type === 'open') {
    const mode = ctx.random.chance(1, 3) ? 'shared' : 'exclusive'
    ask({ type: 'acquire', path, mode, lockDelay: ctx.options.lockDelay })
  } else if (request.type === 'acquire') {
    state.sequencer = value as Sequencer
    if (state.stale === null) ask({ type: 'getContentsAndStat', path })
    else ask({ type: 'checkSequencer', path, sequencer: state.stale })
  } else if (request.type === 'checkSequencer') {
    expect(
      value === false,
      `the sequencer of generation ${request.sequencer.lockGeneration} is valid again`,
    )
    ask({ type: 'getContentsAndStat', path })
  } else if (request.type === 'getContentsAndStat') {
    const { contents, contentGeneration: ifGeneration } = value as Stat
    expect(contents.length === ifGeneration - 1, `generation ${ifGeneration} is '${contents}'`)
    ask({
      type: 'setContents',
      path,
      contents: `${contents}+`,
      ifGeneration,
      sequencer: state.sequencer!,
    })
  } else if (request.type === 'setContents') {
    expect(
      value === request.ifGeneration! + 1,
      `generation ${value} replaces ${request.ifGeneration}`,
    )
    ctx.after([0, ms(300)], 'release')
  } else if (request.type === 'release') ask({ type: 'close', path })
  else endRound(state, ctx)
}

function endRound(state: Candidate, ctx: Ctx): void {
  if (state.sequencer?.mode === 'exclusive') state.stale = state.sequencer
  state.sequencer = null
  if (++state.rounds < roundCount) ctx.after([0, ms(300)], 'begin')
}

export const candidate = defineNode<Candidate, never, Options, 'begin' | 'release'>('candidate', {
  initial: () => ({ rounds: 0, sequencer: null, stale: null, mayBeSwept: false, error: null }),
  persistent: ['rounds', 'stale'],
  parts: [session],
  boot: (_state, ctx) => ctx.after([0, ms(300)], 'begin'),
  timeout: {
    begin(state, ctx) {
      state.mayBeSwept = false
      session.ask(state, ctx, { type: 'open', path, create: { ephemeral: true } })
    },
    release: (state, ctx) => session.ask(state, ctx, { type: 'release', path }),
  },
  steady: ['begin', 'release'],
})

export const candidateProperties = [
  always(
    'responses are consistent',
    candidate,
    each(({ error }, { id }) => error === null || `${id}: ${error}`),
  ),
  alwaysWithMemory(
    'only shared locks share a generation',
    candidate,
    () => ({}) as Record<number, { id: string; mode: string }>,
    (holders, { sequencer }, { id }) => {
      if (sequencer === null) return true
      const { lockGeneration, mode } = sequencer
      const first = (holders[lockGeneration] ??= { id, mode })
      return (
        (first.mode === mode && (first.id === id || mode === 'shared')) ||
        `${first.id} (${first.mode}) and ${id} (${mode}) got generation ${lockGeneration}`
      )
    },
  ),
  eventually(
    'every candidate finishes',
    candidate,
    each(({ rounds }, { id }) => rounds >= roundCount || `${id} is in round ${rounds}`),
  ),
]
