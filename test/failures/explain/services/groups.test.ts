import {
  always,
  at,
  cluster,
  crash,
  defineProgram,
  defineVariant,
  eventually,
  type LogRequest,
  ms,
  type Property,
  traceProperty,
  wipe,
} from 'lightcone'
import { multiPaxos } from 'lightcone/paxos'
import { leaderIsElected, raft, raftStatesAgree } from 'lightcone/raft'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'
import { zab } from 'lightcone/zookeeper'
import { describe, expect, it } from 'vitest'
import {
  createGroups,
  createStore,
  explainSystem,
  findFolded,
  listTexts,
  machine,
  payer,
  servers,
} from './accounts.ts'

const nodes = { ...cluster(3, raft({ machine, members: servers })), payer: payer({ servers }) }
const maps = cluster(3, multiPaxos(), 'm')
const others = ['o1', 'o2', 'o3']

describe('a group keeps its steps, while the others fold,', { tags: 'slow' }, () => {
  const expectKept = (...args: Parameters<typeof explainSystem>) => {
    const explanation = explainSystem(...args)
    expect(listTexts(explanation, /^n\d.* (gets?|timeout) /)).not.toEqual([])
    expect(listTexts(explanation, /applies/)).toEqual([])
    expect(findFolded(explanation) ?? '').not.toContain('n1')
    return explanation
  }

  it('if one member is a variant', () => {
    const variant = defineVariant(raft, {
      on: { preVote: (_state, _message, _ctx, next) => next() },
    })
    const explanation = expectKept({
      ...nodes,
      n2: variant({ machine, members: servers }),
      ...cluster(3, raft({ members: others }), 'o'),
    })
    expect(findFolded(explanation)).toBe('Raft (o1, o2, o3)')
    expect(listTexts(explanation, /95 → 7095/)).not.toEqual([])
  })

  it('if it is a part with a planted bug', () => {
    const groups = ['left', 'middle', 'right']
    const store = createStore(createGroups(groups, { middle: 'forgets-its-vote' }))
    const explanation = explainSystem({ ...cluster(3, store()), payer: payer({ servers, groups }) })
    expect(findFolded(explanation)).toBe('Raft (group left, group right)')
    expect(listTexts(explanation, /appendEntries (left|right)/)).toEqual([])
    expect(listTexts(explanation, /appendEntries middle/)).not.toEqual([])
    for (const change of ['100 → 95', '95 → 7095', '7095 → 7090'])
      expect(listTexts(explanation).join()).toContain(`middle.replica.machine.balance: ${change}`)
  })

  const properties: Record<string, Property> = {
    "one of the protocol's own properties fails": leaderIsElected({ within: ms(20) }),
    'a property of its kind reads an internal field': always('short', raft, (all) =>
      all.every(({ log }) => log.length < 3),
    ),
    'a property objects to an internal message': traceProperty('quiet', {
      memory: () => ({}),
      onSend: (_memory, { message }) => message.type !== 'appendEntriesResponse',
    }),
  }

  it.each(Object.entries(properties))('if %s', (_name, property) => {
    const fields = { holds: [property], healAt: ms(160) }
    expectKept({ ...maps, ...nodes }, fields)
  })

  it.each([[[]], [[raftStatesAgree]]])('if its machine is not deterministic', (holds) => {
    const accounts = servers.map((id, index) => {
      const own: typeof machine = {
        ...machine,
        apply: (account, payment) => machine.apply(account, { ...payment, amount: index }),
      }
      return [id, raft({ machine: own, members: servers })]
    })
    const all = { ...maps, ...nodes, ...Object.fromEntries(accounts) }
    expect(findFolded(expectKept(all, holds.length > 0 ? { holds } : {}))).toMatch(/^Multi-Paxos/)
  })

  const never = [eventually('never', payer, () => false)]

  it.each([
    ['a query', { type: 'query', command: {} }],
    ['a command', { type: 'command', session: '', sequence: 0, command: { amount: 1 } }],
  ] as const)('if %s finds that a wiped disk has lost the state', (_name, request) => {
    const latecomer = defineProgram<object, LogRequest>('latecomer', {
      client: true,
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(ms(1500))
        ctx.send('n1', request)
      },
    })
    const all = { n1: raft({ machine }), payer: payer({ servers: ['n1'] }), late: latecomer() }
    expect(findFolded(explainSystem(all))).toBe('Raft (n1)')
    expectKept(all, { faults: [at(ms(900), wipe('n1', { lasts: ms(10) }))] })
  })

  it('if a goal is missed and it has no leader', () => {
    const faults = ['n2', 'n3'].map((node) => at(ms(1), crash(node)))
    const idle = { ...nodes, payer: payer({ servers, groups: [] }) }
    expect(findFolded(explainSystem(idle, { holds: never }))).toBe('Raft (n1, n2, n3)')
    expectKept(idle, { faults, holds: never })
  })

  it('if a goal is missed and its leader is down', () => {
    const slow = raft({ machine, members: servers, electionTimeout: [ms(5000), ms(6000)] })
    const idle = { ...nodes, n2: slow, n3: slow, payer: payer({ servers, groups: [] }) }
    expect(findFolded(explainSystem(idle, { holds: never }))).toBe('Raft (n1, n2, n3)')
    expectKept(idle, { faults: [at(ms(900), crash('n1'))], holds: never })
  })

  it('if a goal is missed and it leaves its requests unserved', () => {
    const n1 = raft({ machine, members: servers, electionTimeout: [ms(60), ms(70)] })
    expectKept({ ...nodes, n1, payer: payer({ servers: ['n2'] }) })
  })

  it('if a goal is missed and its leader cannot commit a single request', () => {
    const caller = defineProgram<object, LogRequest>('caller', {
      client: true,
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(ms(1000))
        ctx.send('n1', { type: 'register' })
      },
    })
    const all = { ...cluster(3, viewstampedReplication({ machine })), caller: caller() }
    const holds = [eventually('never', caller, () => false)]
    expect(findFolded(explainSystem(all, { holds }))).toContain('n1')
    expectKept(all, { holds, faults: ['n2', 'n3'].map((node) => at(ms(900), crash(node))) })
  })

  it('if it handles a message that its protocol does not declare', () => {
    const sender = defineProgram<object, { type: 'broadcast'; value: number }>('sender', {
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(ms(1500))
        ctx.broadcast({ type: 'broadcast', value: 1 }, servers)
      },
    })
    expectKept({ ...cluster(3, zab({ machine })), payer: payer({ servers }), sender: sender() })
  })
})
