import {
  always,
  cluster,
  counterModel,
  counterWorkload,
  defineNode,
  defineVariant,
  linearizable,
  logClient,
  type NodeSpec,
  type Property,
  part,
  type Scenario,
  type StateMachine,
  scenario,
  seconds,
  simulate,
  type TransactionalResource,
  traceProperty,
  transactionClient,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'
import { chandyLamport } from 'lightcone/checkpointing'
import { additions, crdtClient, crdtReplica, pnCounter } from 'lightcone/crdts'
import { kafka, kafkaProcessor, kafkaProducer } from 'lightcone/kafka'
import { mapReduceCluster } from 'lightcone/mapreduce'
import { multiPaxos } from 'lightcone/paxos'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'
import { raft } from 'lightcone/raft'
import { type SparkContext, sparkCluster } from 'lightcone/spark'
import { threePhaseCommit } from 'lightcone/three-phase-commit'
import { coordinator, participant } from 'lightcone/two-phase-commit'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'
import { zab } from 'lightcone/zookeeper'
import { describe, expect, it } from 'vitest'
import { annotateRun } from '../../../src/failures/explain/annotator.ts'
import type { Explanation } from '../../../src/failures/explain/explain.ts'
import { explanationText } from '../../../src/failures/explain/explanation-text.ts'
import { splitLocation } from '../../../src/failures/explain/step-locations.ts'
import { createSourceLocator } from '../../../src/platform/runner/loader/function-locations.ts'
import { readSourceLine } from '../../../src/platform/runner/loader/source-locations.ts'
import { explainWithinBudget } from '../../../src/platform/runner/reports/budgeted-explanation.ts'
import { toViewerExplanation } from '../../../src/platform/runner/reports/viewer-explanation.ts'

type Nodes = Record<string, NodeSpec>
type Counter = { sum: number }
type Command = { f: 'add'; value: number } | { f: 'read' }
type Machine = StateMachine<Counter, Command, number>

const servers = ['n1', 'n2', 'n3']
const client = logClient({ servers, workload: counterWorkload({ keys: 1 }), operations: 6 })

const counter: Machine = {
  name: 'counter',
  initial: () => ({ sum: 0 }),
  apply: (state, command) => (state.sum += command.f === 'add' ? command.value : 0),
  read: ({ sum }) => sum,
}

function readCode(source: string): string {
  const { file, line } = splitLocation(source)
  return readSourceLine(file, line)!
}

function explainFailure(nodes: Nodes, holds: Property[] = []): Explanation {
  const world = scenario({ title: 'A bug', nodes, until: seconds(3), holds })
  const { plan, violations } = simulate(world, { seed: 1 })
  return explainWithinBudget(world, plan, violations[0]!.property, {})
}

/** Lists the code at the locations that the printed report gives for a function. */
function listPrintedCode(explanation: Explanation, name: string): string[] {
  const location = new RegExp(`\\b${name},\\s+user-functions\\.test\\.ts:(\\d+)`, 'g')
  const matches = [...explanationText(explanation).matchAll(location)]
  return matches.map(([, line]) => readCode(`${import.meta.filename}:${line}`))
}

/** Lists the names of the functions that the steps of a run call, and checks their lines. */
function listCalledNames(parts: Pick<Scenario, 'nodes'> & { machines?: Scenario['machines'] }) {
  const holds = [traceProperty('never ends', { memory: () => ({}), atEnd: () => false })]
  const world = scenario({ title: 'Calls', until: seconds(4), holds, ...parts })
  const { plan, hash } = simulate(world, { seed: 1 })
  const locator = createSourceLocator()
  try {
    const { run, events } = annotateRun(world, plan, { locateSource: locator.locate })
    expect(run.hash).toBe(hash)
    const functions = events.flatMap((event) => event.functions ?? [])
    for (const { name, source } of functions) expect(readCode(source)).toContain(name)
    return [...new Set(functions.map(({ name }) => name))].sort()
  } finally {
    locator.close()
  }
}

const logs: Record<string, (machine: Machine) => Nodes> = {
  Raft: (machine) => cluster(3, raft({ machine })),
  'Multi-Paxos': (machine) => cluster(3, multiPaxos({ machine })),
  'Viewstamped Replication': (machine) => cluster(3, viewstampedReplication({ machine })),
  Zab: (machine) => cluster(3, zab({ machine })),
  'primary-backup': (machine) => ({
    ...cluster(3, primaryBackup({ master: 'master', machine })),
    master: primaryBackupMaster({ servers }),
  }),
  'chain replication': (machine) => ({
    ...cluster(3, chainServer({ master: 'master', machine })),
    master: chainMaster({ servers }),
  }),
}

describe.each(Object.entries(logs))('a report of %s', { tags: 'slow' }, (_name, createServers) => {
  const explainMachine = (changes: Partial<Machine>, holds: Property[] = []) =>
    explainFailure({ ...createServers({ ...counter, ...changes }), client }, holds)

  it('ends with the apply that breaks an invariant', () => {
    const isPositive = (all: readonly unknown[]) =>
      all.every((state) => Object(state).replica.machine.sum >= 0)
    const explanation = explainMachine({ apply: (state) => (state.sum = -1) }, [
      always('positive', createServers(counter).n1!, isPositive),
    ])
    expect(readCode(explanation.overview.steps.at(-1)!.source!)).toContain('state.sum = -1')
    expect(listPrintedCode(explanation, 'apply').at(-1)).toContain('state.sum = -1')
  })

  it('names an apply that throws', () => {
    const explanation = explainMachine({ apply: (state) => Object(state).missing.sum })
    expect(listPrintedCode(explanation, 'apply')).toEqual([expect.stringContaining('missing')])
  })

  it('names an apply whose wrong state only a later operation shows', () => {
    const apply: Machine['apply'] = (state, command) => counter.apply({ ...state }, command)
    const explanation = explainMachine({ apply }, [linearizable(counterModel())])
    expect(listPrintedCode(explanation, 'apply')[0]).toContain('{ ...state }')
  })

  it('names a read with a wrong result', () => {
    const explanation = explainMachine({ read: () => -1 }, [linearizable(counterModel())])
    expect(listPrintedCode(explanation, 'read')[0]).toContain('() => -1')
  })
})

const stock: TransactionalResource<{ left: number }, number> = {
  initial: () => ({ left: 1 }),
  locks: () => ['stock'],
  canPromise: ({ left }, count) => left >= count,
  read: () => null,
  apply(database, count) {
    database.left -= count
  },
}

const commitProtocols: Record<string, (resource: typeof stock) => Nodes> = {
  'two-phase commit': (resource) => ({ hub: coordinator(), shop: participant({ resource }) }),
  'three-phase commit': (resource) => ({
    hub: threePhaseCommit(),
    shop: threePhaseCommit({ resource }),
  }),
}

describe.each(Object.entries(commitProtocols))('a report of %s', { tags: 'slow' }, (_, create) => {
  const buyer = transactionClient({
    coordinators: ['hub'],
    workload: { name: 'orders', next: () => 2, work: (shop) => ({ shop }), output: () => null },
  })
  const isInStock = always('in stock', create(stock).shop!, (all) =>
    all.every((state) => !(Object(state).database?.left < 0)),
  )
  const explainResource = (changes: Partial<typeof stock>) =>
    explainFailure({ ...create({ ...stock, ...changes }), buyer }, [isInStock])

  it('names each function of the step that votes, and of the one that commits', () => {
    const explanation = explainResource({ canPromise: ({ left }) => left > 0 })
    expect(listPrintedCode(explanation, 'locks')[0]).toContain("['stock']")
    expect(listPrintedCode(explanation, 'canPromise')[0]).toContain('left > 0')
    expect(listPrintedCode(explanation, 'apply')[0]).toContain('apply(database, count)')
  })

  it('names a function that throws after another has returned', () => {
    const explanation = explainResource({ canPromise: (state) => Object(state).missing.left })
    expect(listPrintedCode(explanation, 'canPromise')).toEqual([expect.stringContaining('missing')])
  })

  it("gives the page's source pane every function", () => {
    const explanation = explainResource({ canPromise: () => true })
    const { sources } = toViewerExplanation(explanation, { ...explanation, violations: [] }, [])
    const lines = Object.values(sources).flatMap((excerpt) => Object.values(excerpt))
    expect(lines).toContainEqual(expect.stringContaining('database.left -= count'))
  })
})

class PrivateCounter implements Machine {
  readonly name = 'counter'
  readonly #base = counter
  initial(): Counter {
    return this.#base.initial()
  }
  apply(state: Counter, command: Command): number {
    this.#base.apply(state, command)
    return this.read(state)
  }
  read({ sum }: Counter): number {
    return sum
  }
}

function* program(sc: SparkContext) {
  const numbers = sc.parallelize([1, 2, 3, 4], 2).map((number) => 2 * number)
  const large = numbers.filter((number) => number > 2)
  yield* large.foreach(() => {})
  return yield* large.reduce((a, b) => a + b)
}

function createStore(machine: Machine): NodeSpec {
  const log = part('log', raft, { options: () => ({ machine }) })
  return defineNode('store', {
    initial: () => ({}),
    parts: [log],
    on: {
      register: (state, message, ctx) => log.pass(state, ctx, message),
      command: (state, message, ctx) => log.pass(state, ctx, message),
      query: (state, message, ctx) => log.pass(state, ctx, message),
    },
  })()
}

const suppliers = {
  'a frozen state machine': [
    () => ({ nodes: { ...logs.Raft!(Object.freeze({ ...counter })), client } }),
    ['apply', 'initial', 'read'],
  ],
  'an instance with private fields': [
    () => ({ nodes: { ...logs.Raft!(new PrivateCounter()), client } }),
    ['apply', 'initial', 'read'],
  ],
  'a shipped state machine': [
    () => ({ nodes: { ...cluster(3, raft()), client: logClient({ servers }) } }),
    [],
  ],
  'a nested protocol': [
    () => ({ nodes: { ...cluster(3, createStore(counter)), client } }),
    ['apply', 'initial', 'read'],
  ],
  'a checkpointed process': [
    () => ({
      nodes: cluster(
        2,
        chandyLamport({
          process: {
            name: 'pings',
            initial: () => ({}),
            act: (_state, _chance, { peers, send }) => send(peers[0]!, 'ping'),
            receive() {},
          },
        }),
      ),
    }),
    ['act', 'initial', 'receive'],
  ],
  'a replicated data type': [
    () => {
      const data = () => ({
        ...pnCounter(),
        merge: (own: never, other: never) => pnCounter().merge(own, other),
      })
      const writer = crdtClient({ replica: 'n1', updates: additions, operations: 2 })
      return { nodes: { ...cluster(2, crdtReplica({ data })), writer } }
    },
    ['data', 'merge'],
  ],
  'a MapReduce job': [
    () => {
      const { nodes, machines } = mapReduceCluster({
        files: { '/in/a': ['x', 'y'] },
        jobs: [
          {
            name: 'count',
            input: '/in',
            output: '/out',
            map: (word, { emit }) => emit(String(word), 1),
            reduce: (word, ones, { emit }) => emit(word, ones.length),
          },
        ],
      })
      return { nodes, machines }
    },
    ['map', 'reduce'],
  ],
  'a Spark program': [
    () => {
      const { nodes, machines } = sparkCluster({ applications: [{ name: 'sum', program }] })
      return { nodes, machines }
    },
    ['filter', 'foreach', 'map', 'program', 'reduce'],
  ],
  'a Kafka processor': [
    () => ({
      nodes: {
        ...kafka({ topics: { orders: {}, invoices: {} } }),
        producer: kafkaProducer({ topic: 'orders', records: 2 }),
        processor: kafkaProcessor({
          ...{ from: 'orders', to: 'invoices', group: 'billing', transactionalId: 'billing' },
          transform: (order) => `invoice for ${order}`,
        }),
      },
    }),
    ['transform'],
  ],
} as const

it.for(Object.entries(suppliers))(
  'steps name the functions of %s',
  { tags: 'slow' },
  ([, [createParts, names]]) => {
    expect(listCalledNames(createParts())).toEqual(names)
  },
)

describe('a variant', { tags: 'slow' }, () => {
  const broken: Machine = { ...counter, apply: (state) => Object(state).missing.sum }

  it("keeps its handler's line, before that of the function", () => {
    const variant = defineVariant(raft, {
      on: { appendEntriesResponse: (_state, _message, _ctx, next) => next() },
    })
    const { overview } = explainFailure({ ...cluster(3, variant({ machine: broken })), client })
    const { functions } = overview.steps.findLast((step) => step.functions)!
    expect(functions!.map(({ source }) => readCode(source))).toEqual([
      expect.stringContaining('appendEntriesResponse'),
      expect.stringContaining('missing'),
    ])
  })

  it('that depends on the identity of an option is explained with its own options', () => {
    const variant = defineVariant(raft, {
      on: {
        command(_state, _message, ctx, next) {
          if (ctx.options.machine === broken) next()
        },
      },
    })
    const { overview } = explainFailure({ ...cluster(3, variant({ machine: broken })), client })
    expect(overview.steps.at(-1)!.text).toContain('; throws')
  })
})
