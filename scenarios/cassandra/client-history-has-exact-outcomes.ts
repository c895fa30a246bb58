import { at, clockJump, crash, ms, type NodeSpec, scenario, traceProperty } from 'lightcone'
import {
  type CassandraClientOptions,
  type CassandraInput,
  cassandraClient,
  cassandraCluster,
  everyCassandraOperationReturns,
} from 'lightcone/cassandra'
import { delayAt, network, shortTimeouts } from './scripted-client.ts'

const store = cassandraCluster(shortTimeouts)

interface Case {
  /** The think time before each operation. */
  readonly everyMs: number
  readonly options?: Partial<CassandraClientOptions>
  /** Each operation with its output, or with 'failed' or 'indeterminate'. */
  readonly operations: readonly (readonly [input: CassandraInput, expected: unknown])[]
}

const read = (key: string) => ({ f: 'read', key }) as const
const write = (key: string, value: number) => ({ f: 'write', key, value }) as const
const readThenWrite = (key: string): CassandraInput => ({
  f: 'txn',
  value: [
    ['r', key, null],
    ['w', key, 1],
  ],
})
const writeThenRead = (key: string): CassandraInput => ({
  f: 'txn',
  value: [
    ['w', key, 1],
    ['r', key, null],
  ],
})

// n3 is down from the start. Statements at ALL time out at first, and are unavailable after 2 s.
const cases: Record<string, Case> = {
  // Its clock jumps back between the writes.
  skewed: {
    everyMs: 200,
    operations: [
      [write('a', 1), null],
      [write('a', 0), null],
      [read('a'), 0],
    ],
  },
  sequence: {
    everyMs: 100,
    operations: [
      [
        writeThenRead('b'),
        [
          ['w', 'b', 1],
          ['r', 'b', 1],
        ],
      ],
    ],
  },
  conditional: {
    everyMs: 100,
    operations: [
      [{ f: 'cas', key: 'c', value: [null, 1] }, true],
      [{ f: 'cas', key: 'c', value: [null, 2] }, false],
    ],
  },
  timingOut: {
    everyMs: 50,
    options: { consistency: 'ALL' },
    operations: [
      [read('d'), 'failed'],
      [write('d', 1), 'indeterminate'],
    ],
  },
  writeTimesOut: {
    everyMs: 50,
    options: { consistency: 'ALL', reads: 'ONE' },
    operations: [[readThenWrite('e'), 'indeterminate']],
  },
  writeUnavailable: {
    everyMs: 2_000,
    options: { consistency: 'ALL', reads: 'ONE' },
    operations: [
      [readThenWrite('f'), 'failed'],
      [read('f'), null],
    ],
  },
  readUnavailable: {
    everyMs: 2_000,
    options: { reads: 'ALL' },
    operations: [
      [writeThenRead('g'), 'indeterminate'],
      [read('g'), 'failed'],
    ],
  },
  // The first responses to these two are late. Only the plain write may be retried.
  retrying: {
    everyMs: 700,
    options: { attempts: 2, timeout: ms(100) },
    operations: [[write('h', 1), null]],
  },
  serial: {
    everyMs: 700,
    options: { attempts: 2, timeout: ms(100), serial: true },
    operations: [
      [write('i', 1), 'indeterminate'],
      [read('i'), 1],
    ],
  },
  // The response to its write arrives after the timeout, and after the read has been sent.
  oneServer: {
    everyMs: 150,
    options: { servers: ['n1'], timeout: ms(100) },
    operations: [
      [write('j', 1), 'indeterminate'],
      [read('j'), 1],
    ],
  },
  // The first response to each statement is late, and each has two attempts of its own.
  retriesEachStep: {
    everyMs: 150,
    options: { servers: ['n1'], attempts: 2, timeout: ms(100) },
    operations: [
      [
        writeThenRead('k'),
        [
          ['w', 'k', 1],
          ['r', 'k', 1],
        ],
      ],
    ],
  },
  // Lightweight transactions need only a quorum, whatever the level.
  ignoresLevel: {
    everyMs: 100,
    options: { consistency: 'ALL', serial: true },
    operations: [
      [write('l', 1), true],
      [write('l', 2), true],
      [read('l'), 2],
    ],
  },
}

const createClient = ({ everyMs, options, operations }: Case) =>
  cassandraClient({
    servers: ['n1', 'n2'],
    ...options,
    workload: {
      name: 'script',
      next: (_random, _client, number) => operations[number - 1]![0],
      isRead: ({ f }) => f === 'read',
    },
    operations: operations.length,
    thinkTime: [ms(everyMs), ms(everyMs)],
  })

const outcomesMatch = traceProperty('outcomes match the script', {
  memory: () => null,
  atEnd(_memory, { history }) {
    for (const [client, { operations }] of Object.entries(cases)) {
      const got = JSON.stringify(
        history
          .filter(({ process }) => process.startsWith(client))
          .map(({ outcome, output }) => (outcome === 'ok' ? output : outcome)),
      )
      const wanted = JSON.stringify(operations.map(([, expected]) => expected))
      if (got !== wanted) return `${client} recorded ${got}, expected ${wanted}`
    }
    return true
  },
  liveness: true,
})

const clients = Object.entries(cases).map(([name, script]) => [name, createClient(script)] as const)
const nodes: Record<string, NodeSpec> = { ...store.nodes, ...Object.fromEntries(clients) }

export default scenario({
  title: 'A client records an operation as failed only if none of its writes can have happened',
  nodes,
  network,
  faults: [
    at(ms(1), crash('n3')),
    at(ms(300), clockJump('skewed', -ms(290))),
    delayAt(150, { to: ['oneServer'], by: ms(300) }),
    delayAt(400, { to: ['oneServer'], by: ms(70) }),
    delayAt(150, { to: ['retriesEachStep'], by: ms(130) }),
    delayAt(250, { type: 'selected', to: ['retriesEachStep'], by: ms(130) }),
    delayAt(700, { to: ['retrying', 'serial'], by: ms(300) }),
  ],
  until: ms(4_200),
  // An operation that is still running at the end is also recorded as indeterminate.
  holds: [outcomesMatch, everyCassandraOperationReturns()],
})
