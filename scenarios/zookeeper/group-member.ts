import {
  always,
  type Context,
  defineNode,
  each,
  eventuallyAlways,
  type Micros,
  ms,
  part,
  traceProperty,
} from 'lightcone'
import {
  type Stat,
  type ZookeeperAnswer,
  type ZookeeperClient,
  type ZookeeperClientOptions,
  type ZookeeperRequest,
  type Zxid,
  zookeeperClient,
} from 'lightcone/zookeeper'

// A client for the swarm test. It keeps an ephemeral znode and watches those of all members, and
// the root's children. In each round it also changes or deletes that znode, and pipelines a script
// of requests on a new path, whose responses it knows in advance.

export interface Member {
  rounds: number
  /** The first round after the last one whose script was interrupted. */
  intactFrom: number
  /** The last change of each member's znode; `null` if it is missing. */
  view: Record<string, string | null>
  session: string | null
  /** The first response that ZooKeeper must not give. */
  error: string | null
}

type Report =
  | { readonly type: 'sessionLost' }
  | { readonly type: 'syncs'; readonly round: number }
  | { readonly type: 'synced' | 'written'; readonly round: number; readonly zxid: Zxid }

type About =
  | 'refused'
  | 'root'
  | { readonly member: string }
  | { readonly round: number; readonly step: number }
type Ctx = Context<never, ZookeeperClientOptions, 'join' | 'round'>

const roundCount = 5

/** Requests, each with a pattern for its refusal or for its value as JSON. */
function listSteps(path: string): (readonly [ZookeeperRequest, RegExp])[] {
  const child = `${path}/child`
  const create = { type: 'create', path, data: '' } as const
  const check = { type: 'check', path, version: 1 } as const
  const refusals: (readonly [ZookeeperRequest, RegExp])[] = [
    [create, /nodeExists/],
    [{ ...create, path: `${child}/below` }, /noChildrenForEphemerals/],
    [{ type: 'delete', path }, /notEmpty/],
    [{ type: 'delete', path: child, version: 1 }, /badVersion/],
    // The rollback must undo two changes of one znode in the right order.
    [
      {
        type: 'multi',
        operations: [{ type: 'delete', path: child }, { ...create, path: child }, check],
      },
      /badVersion/,
    ],
  ]
  return [
    [{ type: 'sync' }, /null/],
    [{ type: 'multi', operations: [create, { ...create, path: child, ephemeral: true }] }, /child/],
    refusals[Number(path.at(-1)) % refusals.length]!,
    [{ type: 'getChildren', path }, /^\["child"\]$/],
    [{ type: 'delete', path: child }, /null/],
    [{ ...create, path: child, ephemeral: true, sequential: true }, /child0000000001/],
  ]
}

const session = part('session', zookeeperClient, {
  options: (options: ZookeeperClientOptions) => options,
  answered(state: Member, answer: ZookeeperAnswer, ctx: Ctx, about: About) {
    const zxid = answer.type === 'changed' ? null : answer.zxid
    if (zxid !== null && isBefore(session.at(state).lastZxid, zxid))
      state.error ??= `the client would accept a server that is behind ${zxid}`
    if (about === 'refused') {
      if (answer.type === 'done' && answer.value !== null)
        state.error ??= 'a multi was refused with sessionExpired, and has taken effect'
    } else if (about === 'root') {
      if (answer.type !== 'done') watchRoot(state, ctx)
    } else if ('round' in about) checkStep(state, answer, about.round, about.step, ctx)
    else if (answer.type !== 'done' || answer.request.type !== 'exists')
      watch(state, about.member, ctx)
    else {
      state.view[about.member] = (answer.value as Stat | null)?.mzxid.join('.') ?? null
      if (answer.value === null && about.member === ctx.self) ctx.after([0, ms(500)], 'join')
    }
  },
  changed(state: Member, client: ZookeeperClient, ctx: Ctx) {
    if (state.session !== null && client.session === null) ctx.output({ type: 'sessionLost' })
    state.session = client.session
  },
})

function watch(state: Member, member: string, ctx: Ctx): void {
  session.ask(state, ctx, { type: 'exists', path: `/${member}`, watch: true }, { member })
}

/** `notificationBeforeChange` checks this watch. The root's children change, but not its data. */
function watchRoot(state: Member, ctx: Ctx): void {
  session.ask(state, ctx, { type: 'getChildren', path: '/', watch: true }, 'root')
}

function checkStep(state: Member, answer: ZookeeperAnswer, round: number, step: number, ctx: Ctx) {
  if (answer.type === 'changed') return
  const result = answer.type === 'done' ? JSON.stringify(answer.value) : answer.why
  if (result === 'sessionExpired' && step === 1)
    for (const request of [{ type: 'sync' }, { type: 'exists', path: `/${ctx.self}-${round}` }])
      session.ask(state, ctx, request, 'refused')
  if (round < state.intactFrom) return
  if (result === 'connectionLoss' || result === 'sessionExpired') {
    state.intactFrom = round + 1
    return
  }
  const { type } = answer.request
  if (!listSteps(`/${ctx.self}-${round}`)[step]![1].test(result))
    state.error ??= `step ${step} (${type}) of round ${round} gives ${result}`
  ctx.output({ type: type === 'sync' ? 'synced' : 'written', round, zxid: answer.zxid })
}

export const member = defineNode<Member, never, ZookeeperClientOptions, 'join' | 'round'>(
  'member',
  {
    initial: () => ({ rounds: 0, intactFrom: 0, view: {}, session: null, error: null }),
    persistent: ['rounds'],
    parts: [session],
    boot(state, ctx) {
      for (const id of [ctx.self, ...ctx.peers]) watch(state, id, ctx)
      watchRoot(state, ctx)
      if (state.rounds < roundCount) ctx.after([0, ms(1_200)], 'round')
    },
    timeout: {
      join(state, ctx) {
        const request = { type: 'create', path: `/${ctx.self}`, data: '', ephemeral: true }
        session.ask(state, ctx, request, { member: ctx.self })
      },
      round(state, ctx) {
        const round = ++state.rounds
        ctx.output({ type: 'syncs', round })
        for (const [step, [request]] of listSteps(`/${ctx.self}-${round}`).entries())
          session.ask(state, ctx, request, { round, step })
        const type = ctx.random.chance(1, 2) ? 'delete' : 'setData'
        session.ask(state, ctx, { type, path: `/${ctx.self}`, data: '' }, { member: ctx.self })
        if (round < roundCount) ctx.after([0, ms(1_200)], 'round')
      },
    },
    steady: ['join', 'round'],
  },
)

const isBefore = (a: Zxid, b: Zxid) => a[0] < b[0] || (a[0] === b[0] && a[1] < b[1])

/** `stableAt` is the time in µs by which the ensemble has recovered from its faults. */
export const listMemberProperties = (stableAt: Micros) => [
  always(
    'members get the expected responses',
    member,
    each(({ error }, { id }) => error === null || `${id}: ${error}`),
  ),
  traceProperty<{ latest: Zxid; required: Record<string, Zxid> }, Report>(
    'sync catches up with every earlier response',
    {
      memory: () => ({ latest: [0, 0], required: {} }),
      onOutput(memory, { value, node }) {
        if (value.type === 'sessionLost') return null
        const key = `${node} in round ${value.round}`
        if (value.type === 'syncs') memory.required[key] = memory.latest
        else if (isBefore(memory.latest, value.zxid)) memory.latest = value.zxid
        if (value.type !== 'synced') return null
        return !isBefore(value.zxid, memory.required[key]!) || `${key} is behind after its sync`
      },
    },
  ),
  traceProperty('a healthy ensemble keeps its sessions', {
    memory: () => ({}),
    onOutput: (_memory, { value, node, at }) =>
      value.type !== 'sessionLost' || at < stableAt || `${node} loses its session`,
  }),
  eventuallyAlways('every member sees every other', member, (members, nodes) =>
    nodes.every(({ id, state }) =>
      members.every(({ view }) => typeof view[id] === 'string' && view[id] === state.view[id]),
    ),
  ),
]
