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
  traceProperty,
} from 'lightcone'
import {
  type ChubbyAnswer,
  type ChubbyClient,
  type ChubbyClientOptions,
  chubby,
  chubbyClient,
  type FileRequest,
  type Sequencer,
  type Stat,
} from 'lightcone/chubby'

// A client for the swarm test. In each round it opens a file, takes its lock in either mode, tries
// an old sequencer, updates the file by compare-and-set, releases the lock and closes the file.

interface Options {
  readonly session: ChubbyClientOptions
  readonly lockDelay: Micros
  readonly ephemeral: boolean
}

export interface Candidate {
  rounds: number
  /** The sequencer of the lock that it holds. */
  sequencer: Sequencer | null
  /** The sequencer of an exclusive lock that it has released or lost. */
  stale: Sequencer | null
  /** The master's epoch when the round began; 0 until it is known. */
  epoch: number
  /** After a failover, an ephemeral file may be deleted before the client reopens it (§2.9). */
  mayBeSwept: boolean
  /** The session that it has reported as the holder, and that session's lease. */
  claim: { readonly session: string | null; readonly leaseEnd: Micros } | null
  /** The first response that Chubby must not give. */
  error: string | null
}

/** `holds`: no later generation begins within `duration`, unless `releases` follows. */
type Report =
  | { readonly type: 'acquired' | 'releases'; readonly generation: number }
  | { readonly type: 'holds'; readonly generation: number; readonly duration: Micros }

/** `stale` marks a request that must be refused, and `cache` a read that only fills the cache. */
type Purpose = 'stale' | 'cache' | undefined

type Ctx = Context<never, Options, 'begin' | 'release'>

const path = '/ls/local/primary'
const roundCount = 4
const read = { type: 'getContentsAndStat', path } as const

const session = part('session', chubbyClient, {
  options: ({ session }: Options) => session,
  answered(state: Candidate, answer: ChubbyAnswer, ctx: Ctx, about: Purpose) {
    if (about === 'cache')
      session.ask(state, ctx, { type: 'setSequencer', path, sequencer: state.sequencer! })
    else if (answer.type === 'done') {
      if (about === 'stale') state.error ??= `${answer.request.type} accepts an old sequencer`
      else handleResult(state, answer.request, answer.value, ctx)
    } else if (answer.type === 'refused') {
      const { request, why } = answer
      if (about === 'stale' && why === 'the lock is held no more')
        session.ask(state, ctx, request.type === 'setContents' ? read : { type: 'close', path })
      else if (request.type === 'tryAcquire' && why === 'locked')
        session.ask(state, ctx, { ...request, type: 'acquire' })
      else if (why.includes('of generation') && state.sequencer?.mode === 'shared')
        ctx.after(0, 'release')
      else {
        if (!(/expired|not open/.test(why) || state.mayBeSwept))
          state.error ??= `${request.type} is refused: ${why}`
        endRound(state, ctx)
      }
    }
  },
  changed(state: Candidate, { epoch, session, leaseEnd }: ChubbyClient, ctx: Ctx) {
    state.epoch ||= epoch
    if (ctx.options.ephemeral && epoch !== state.epoch) {
      state.mayBeSwept = true
      withdrawClaim(state, ctx)
    }
    if (state.claim?.session === session && state.claim.leaseEnd < leaseEnd) claimLock(state, ctx)
  },
})

function claimLock(state: Candidate, ctx: Ctx): void {
  const { session: id, leaseEnd } = session.at(state)
  state.claim = { session: id, leaseEnd }
  if (leaseEnd <= ctx.steadyNow) return
  // Allow for the drift of two clocks.
  const duration = Math.floor(0.97 * (leaseEnd - ctx.steadyNow + ctx.options.lockDelay))
  ctx.output({ type: 'holds', generation: state.sequencer!.lockGeneration, duration })
}

function withdrawClaim(state: Candidate, ctx: Ctx): void {
  if (state.claim === null) return
  state.claim = null
  ctx.output({ type: 'releases', generation: state.sequencer!.lockGeneration })
}

function handleResult(state: Candidate, request: FileRequest, value: unknown, ctx: Ctx): void {
  const { sequencer, stale } = state
  const ask = (next: FileRequest, about?: Purpose) => session.ask(state, ctx, next, about)
  const expect = (isRight: boolean, error: string) => {
    if (!isRight) state.error ??= error
  }
  switch (request.type) {
    case 'open': {
      const type = ctx.random.chance(1, 4) ? 'tryAcquire' : 'acquire'
      const mode = ctx.random.chance(1, 3) ? 'shared' : 'exclusive'
      ask({ type, path, mode, lockDelay: ctx.options.lockDelay })
      break
    }
    case 'acquire':
    case 'tryAcquire':
      state.sequencer = value as Sequencer
      ctx.output({ type: 'acquired', generation: state.sequencer.lockGeneration })
      if (!state.mayBeSwept) claimLock(state, ctx)
      if (stale === null) ask({ type: 'getSequencer', path })
      else if (ctx.random.chance(1, 2)) ask({ type: 'checkSequencer', path, sequencer: stale })
      else ask({ type: 'setContents', path, contents: '', sequencer: stale }, 'stale')
      break
    case 'getSequencer':
      expect((value as Sequencer).lockGeneration === sequencer!.lockGeneration, 'the lock changed')
      ask(read)
      break
    case 'checkSequencer':
      expect(value === false, `the sequencer of generation ${stale!.lockGeneration} is valid again`)
      ask(read)
      break
    case 'getContentsAndStat': {
      const { contents, contentGeneration: ifGeneration } = value as Stat
      expect(contents.length === ifGeneration - 1, `generation ${ifGeneration} is '${contents}'`)
      ask({
        type: 'setContents',
        path,
        contents: `${contents}+`,
        ifGeneration,
        sequencer: sequencer!,
      })
      break
    }
    case 'setContents':
      expect(
        value === request.ifGeneration! + 1,
        `generation ${value} replaces ${request.ifGeneration}`,
      )
      ctx.after([0, ms(300)], 'release')
      break
    case 'release':
      expect(value === true, 'the lock was taken away')
      if (sequencer!.mode === 'shared') ask({ type: 'close', path })
      else ask(read, 'cache')
      break
    case 'setSequencer':
      ask(ctx.random.chance(1, 2) ? read : { type: 'setAcl', path, acl: {} }, 'stale')
      break
    default:
      endRound(state, ctx)
  }
}

function endRound(state: Candidate, ctx: Ctx): void {
  if (state.sequencer?.mode === 'exclusive') state.stale = state.sequencer
  state.sequencer = null
  state.claim = null
  if (++state.rounds < roundCount) ctx.after([0, ms(300)], 'begin')
}

export const candidate = defineNode<Candidate, never, Options, 'begin' | 'release'>('candidate', {
  initial: () => ({
    rounds: 0,
    sequencer: null,
    stale: null,
    epoch: 0,
    mayBeSwept: false,
    claim: null,
    error: null,
  }),
  persistent: ['rounds', 'stale'],
  parts: [session],
  boot: (_state, ctx) => ctx.after([0, ms(300)], 'begin'),
  timeout: {
    begin(state, ctx) {
      state.epoch = session.at(state).epoch
      state.mayBeSwept = false
      session.ask(state, ctx, { type: 'open', path, create: { ephemeral: ctx.options.ephemeral } })
    },
    release(state, ctx) {
      // A lock that was lost with its session keeps its lock-delay.
      if (state.claim?.session === session.at(state).session) withdrawClaim(state, ctx)
      session.ask(state, ctx, { type: 'release', path })
    },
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
  traceProperty<Record<string, { generation: number; until: Micros }>, Report>(
    "a lock is kept for its holder's lease and lock-delay",
    {
      memory: () => ({}),
      onOutput(claims, { value, node, at }) {
        const { generation } = value
        const key = `${node} in generation ${generation}`
        if (value.type === 'holds') claims[key] = { generation, until: at + value.duration }
        if (value.type === 'releases') delete claims[key]
        if (value.type !== 'acquired') return null
        for (const [holder, claim] of Object.entries(claims))
          if (claim.generation < generation && claim.until > at)
            return `${node} gets the lock ${claim.until - at} µs before that of ${holder} is free`
        return true
      },
    },
  ),
  eventually(
    'every candidate finishes',
    candidate,
    each(({ rounds }, { id }) => rounds >= roundCount || `${id} is in round ${rounds}`),
  ),
]

/** Holds only if the candidates' timers fire on time: no pauses, slowdowns or slow disks. */
export const clientLeasesEndFirst = always(
  "a client's lease ends before the master's",
  { replicas: chubby, candidates: candidate },
  ({ replicas, candidates }) => {
    for (const { master } of replicas) {
      if (master === null) continue
      for (const state of candidates) {
        const { status, session: id, epoch } = session.at(state)
        if (status === 'safe' && epoch <= master.epoch && master.sessions[id!] === undefined)
          return `${id} has ended, but its client still relies on it`
      }
    }
    return true
  },
)
