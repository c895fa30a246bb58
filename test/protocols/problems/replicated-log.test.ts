import { describe, expect, it } from 'vitest'
import {
  applyOnce,
  casRegisterModel,
  casWorkload,
  chaos,
  checkListAppend,
  cluster,
  counterModel,
  counterStore,
  counterWorkload,
  defineNode,
  everyOperationReturns,
  keyValueModel,
  keyValueStore,
  keyValueWorkload,
  type LoggedCommand,
  type LogRequest,
  type LogResponse,
  linearizable,
  listAppendStore,
  listAppendWorkload,
  lockTable,
  lockWorkload,
  logClient,
  ms,
  multiPaxos,
  mutexModel,
  type NodeSpec,
  newReplica,
  type Property,
  percent,
  queueModel,
  queueStore,
  queueWorkload,
  type Replica,
  raft,
  registerStore,
  type StateMachine,
  scenario,
  seconds,
  setModel,
  setStore,
  setWorkload,
  simulate,
  stateMachineSafety,
  uniform,
  verify,
  type Workload,
} from '../../../src/lightcone.ts'
import { cases } from '../../cases.ts'

interface SoloLog {
  log: LoggedCommand[]
  replica: Replica
}

/** A user-defined replicated log: a single server that persists each entry before responding. */
const solo = defineNode<SoloLog, LogRequest | LogResponse, { machine: StateMachine }>('solo', {
  initial: ({ machine }) => ({ log: [], replica: newReplica(machine) }),
  persistent: ['log'],
  boot(state, ctx) {
    for (const [index, entry] of state.log.entries())
      applyOnce(state.replica, ctx.options.machine, index + 1, entry)
  },
  on: {
    register: (state, message, ctx) => serve(state, message, ctx),
    command: (state, message, ctx) => serve(state, message, ctx),
    query(state, { command }, ctx) {
      const output = ctx.options.machine.read(state.replica.machine, command)
      ctx.reply({ type: 'result', output })
    },
  },
})

function serve(
  state: SoloLog,
  entry: LoggedCommand,
  ctx: { options: { machine: StateMachine }; reply(message: LogResponse): void },
): void {
  state.log.push(entry)
  ctx.reply(applyOnce(state.replica, ctx.options.machine, state.log.length, entry))
}

/** Every replicated log protocol, with the number of servers to test it with. */
const protocols: Readonly<
  Record<string, [servers: number, make: (machine: StateMachine) => NodeSpec]>
> = {
  raft: [3, (machine) => raft({ machine })],
  multiPaxos: [3, (machine) => multiPaxos({ machine })],
  "a user's own": [1, (machine) => solo({ machine })],
}

const types: readonly (readonly [StateMachine, Workload, Property])[] = [
  [keyValueStore, keyValueWorkload({ skew: 1 }), linearizable(keyValueModel())],
  [registerStore, casWorkload(), linearizable(casRegisterModel())],
  [counterStore, counterWorkload(), linearizable(counterModel())],
  [queueStore, queueWorkload(), linearizable(queueModel())],
  [lockTable, lockWorkload(), linearizable(mutexModel())],
  [setStore, setWorkload(), linearizable(setModel())],
]

function createScenario(
  protocol: string,
  machine: StateMachine,
  workload: Workload,
  holds: readonly Property[],
) {
  const [count, make] = protocols[protocol]!
  const servers = Array.from({ length: count }, (_, index) => `n${index + 1}`)
  return scenario({
    title: `${workload.name} over ${protocol}`,
    nodes: {
      ...cluster(count, make(machine)),
      ...cluster(3, logClient({ servers, workload, operations: 12, thinkTime: [0, ms(100)] }), 'c'),
    },
    network: { latency: uniform(ms(1), ms(10)), loss: percent(2), duplication: percent(2) },
    faults: [chaos()],
    healAt: seconds(6),
    until: seconds(20),
    holds: [...holds, everyOperationReturns()],
  })
}

describe.each(Object.keys(protocols))('the replicated log of %s', (protocol) => {
  it.each(
    types.map(
      ([machine, workload, property]) => [workload.name, machine, workload, property] as const,
    ),
  )('serves the workload %s linearizably under chaos', (_name, machine, workload, property) => {
    const subject = createScenario(protocol, machine, workload, [property])
    for (let seed = 1; seed <= cases(15); seed++) {
      const { verdict, violations } = simulate(subject, { seed })
      expect([verdict, ...violations]).toEqual(['passed'])
    }
  })

  it('serves transactions strictly serializably', () => {
    const subject = createScenario(protocol, listAppendStore, listAppendWorkload(), [])
    for (let seed = 1; seed <= cases(15); seed++) {
      const { history } = simulate(subject, { seed })
      expect(history.length).toBeGreaterThan(30)
      expect(checkListAppend(history, { level: 'strict-serializable' }).verdict).toBe('valid')
    }
  })
})

describe('state machine safety', () => {
  type Server = { applied: ({ value: number } | undefined)[] }
  type Edit = (applied: Server['applied']) => unknown

  /** Two servers have applied 20 entries, and make one edit per step. */
  function createScenario(edits: Edit[]) {
    const server = defineNode<Server & { step: number }, never, object, 'edit'>('server', {
      initial: () => ({ applied: Array.from({ length: 20 }, (_, value) => ({ value })), step: 0 }),
      boot: (_state, ctx) => ctx.after(1, 'edit'),
      timeout: {
        edit(state, ctx) {
          edits[state.step++]!(state.applied)
          if (state.step < edits.length) ctx.after(1, 'edit')
        },
      },
    })
    const safety = stateMachineSafety(server, {
      lastApplied: ({ applied }) => applied.length,
      entry: ({ applied }, index) => applied[index - 1],
    })
    return scenario({
      title: 'Servers edit what they have applied',
      nodes: cluster(2, server()),
      until: 10,
      holds: [safety],
      verify: {},
    })
  }
  const compact: Edit = (applied) => applied.fill(undefined)

  it.each<[string, ...Edit[]]>([
    ['an old entry that is replaced', (applied) => (applied[0] = { value: -1 })],
    ['a recent entry that is mutated', (applied) => (applied[15]!.value = -1), compact],
    ['a rollback to other entries', (applied) => applied.splice(0, 20, { value: -1 }), compact],
  ])('detects %s', (_name, ...edits) => {
    const edited = createScenario(edits)
    const property = 'state machine safety'
    expect(simulate(edited, { seed: 1 }).violations).toMatchObject([{ property }])
    expect(verify(edited).violations).toMatchObject([{ property, replays: true }])
  })

  it('accepts a rollback that reapplies the same entries, and a snapshot', () => {
    const edited = createScenario([
      (applied) => applied.splice(5),
      (applied) => applied.push({ value: 5 }),
      compact,
    ])
    expect(simulate(edited, { seed: 1 }).violations).toEqual([])
    expect(verify(edited).violations).toEqual([])
  })
})
