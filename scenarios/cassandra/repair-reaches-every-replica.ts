import { always, at, crash, ms, scenario, seconds, traceProperty } from 'lightcone'
import { cassandra, cassandraCluster, nodetool } from 'lightcone/cassandra'
import {
  createScript,
  delayAt,
  deleteRow,
  network,
  type Step,
  select,
  selected,
  shortTimeouts,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({
  ...shortTimeouts,
  servers: 4,
  hintedHandoff: false,
  gcGrace: seconds(1),
  onlyPurgeRepairedTombstones: true,
})

/** The replicas of each key, primary first. k193 and k402 share a Merkle leaf. */
const replicas = {
  k5: ['n1', 'n2', 'n4'],
  k6: ['n1', 'n3', 'n4'],
  k9: ['n3', 'n1', 'n2'],
  k10: ['n3', 'n1', 'n2'],
  k39: ['n3', 'n1', 'n2'],
  k193: ['n3', 'n1', 'n4'],
  k402: ['n3', 'n1', 'n4'],
} satisfies Record<string, string[]>
type Key = keyof typeof replicas

/** Every write in this scenario reaches only its coordinator. */
const writeTo = (atMs: number, nodes: string[], key: Key, set: object, timestamp: number) =>
  nodes.map((via): Step => [atMs, via, update(key, set, 'ONE', timestamp), written])
const deleteFrom = (atMs: number, nodes: string[], key: Key) =>
  nodes.map((via): Step => [atMs, via, deleteRow(key, 'ONE', 9), written])
const expectEverywhere = (atMs: number, key: Key, columns: object) =>
  replicas[key].map((via): Step => [atMs, via, select(key, 'ONE'), selected(columns)])

/** Writes below the tombstone's timestamp, which takes effect only once it is purged. */
const probe = (atMs: number, key: Key, columns: object) => [
  ...writeTo(atMs, replicas[key], key, { a: 'old' }, 1),
  ...expectEverywhere(atMs + 30, key, columns),
]

const script = createScript([
  // n3 learns k39 from n1, between two stale rows. n2 responds last, with stale rows only.
  ...writeTo(10, ['n1', 'n2'], 'k10', { a: 1 }, 1),
  ...writeTo(30, ['n1'], 'k39', { a: 1 }, 1),
  ...writeTo(50, ['n1', 'n2'], 'k9', { a: 1 }, 1),
  ...writeTo(70, ['n3'], 'k10', { a: 2 }, 2),
  ...writeTo(70, ['n3'], 'k9', { a: 2 }, 2),
  ...expectEverywhere(250, 'k39', { a: 1 }),
  ...expectEverywhere(250, 'k10', { a: 2 }),
  ...expectEverywhere(250, 'k9', { a: 2 }),
  // Each replica has a column of its own. n1's duplicate responses do not replace n2's late ones.
  ...writeTo(300, ['n1'], 'k9', { b: 1 }, 3),
  ...writeTo(300, ['n2'], 'k9', { c: 1 }, 3),
  ...writeTo(300, ['n3'], 'k9', { d: 1 }, 3),
  ...expectEverywhere(550, 'k9', { a: 2, b: 1, c: 1, d: 1 }),
  // Either row of a leaf makes it differ, even if only in a timestamp or a value.
  ...writeTo(600, replicas.k193, 'k193', { a: 1 }, 1),
  ...writeTo(600, replicas.k402, 'k402', { a: 1 }, 1),
  ...writeTo(650, ['n4'], 'k193', { a: 1 }, 3),
  ...writeTo(770, replicas.k193, 'k193', { a: 2 }, 2),
  ...expectEverywhere(800, 'k193', { a: 1 }),
  ...writeTo(850, ['n1'], 'k402', { a: 2 }, 1),
  ...expectEverywhere(1_000, 'k402', { a: 2 }),
  // n3 learns only a tombstone. A response is lost, so the operator sends the command again.
  ...deleteFrom(1_050, ['n2'], 'k10'),
  ...expectEverywhere(2_200, 'k10', {}),
  // n4 lacks this tombstone at n1's first repair, so it outlasts its grace period until the second.
  ...deleteFrom(10, ['n1', 'n2'], 'k5'),
  [2_250, 'n4', update('k5', { a: 1 }, 'ONE', 2), written],
  [2_280, 'n4', select('k5', 'ONE'), selected({ a: 1 })],
  ...probe(2_400, 'k5', {}),
  ...probe(2_600, 'k5', { a: 'old' }),
  // A repaired tombstone still gets its grace period, and n3 remembers the repair after a restart.
  ...deleteFrom(2_450, replicas.k6, 'k6'),
  ...probe(3_300, 'k6', {}),
  ...probe(3_550, 'k6', { a: 'old' }),
])

/** `validations` counts the tree requests, three per round, and `rows` the rows sent either way. */
const repairs = [
  { atMs: 100, node: 'n3', validations: 6, rows: 10 },
  { atMs: 400, node: 'n3', validations: 6, rows: 8 },
  { atMs: 700, node: 'n3', validations: 6, rows: 8 },
  { atMs: 900, node: 'n3', validations: 6, rows: 8 },
  // The replicas are equal.
  { atMs: 1_010, node: 'n3', validations: 3, rows: 0 },
  { atMs: 1_100, node: 'n3', validations: 9, rows: 6 },
  { atMs: 2_300, node: 'n1', validations: 3, rows: 2 },
  { atMs: 2_500, node: 'n1', validations: 3, rows: 0 },
]

const trafficMatches = traceProperty('each repair ends after its expected rounds and rows', {
  memory: () => ({ done: 0, validations: 0, rows: 0 }),
  onSend(sent, { message }) {
    if (message.type === 'validation') sent.validations++
    if (message.type === 'sync' || message.type === 'synced')
      sent.rows += Object.keys(message.rows as object).length
    if (message.type !== 'done') return null
    const { validations, rows, done } = sent
    Object.assign(sent, { done: done + 1, validations: 0, rows: 0 })
    return (
      (validations === repairs[done]?.validations && rows === repairs[done].rows) ||
      `repair ${done} requested ${validations} trees and sent ${rows} rows`
    )
  },
  atEnd: ({ done }) => done === repairs.length || `${done} repairs have ended`,
  liveness: true,
})

export default scenario({
  title: 'A repair brings each differing row to all its replicas, and then allows tombstone purges',
  nodes: {
    ...store.nodes,
    client: script.client,
    operator: nodetool({
      commands: repairs.map(({ atMs, node }) => ({ after: ms(atMs), node, command: 'repair' })),
    }),
  },
  network,
  faults: [
    ...(['n1', 'n2', 'n3', 'n4'] as const).map((node, _index, nodes) =>
      delayAt(0, {
        type: 'mutation',
        from: [node],
        to: nodes.filter((other) => other !== node),
        lasts: seconds(4),
      }),
    ),
    delayAt(100, { type: 'synced', from: ['n2'], by: ms(50) }),
    delayAt(400, { type: 'validated', from: ['n1'], duplicate: true, by: ms(20) }),
    delayAt(400, { type: 'synced', from: ['n1'], duplicate: true, by: ms(20) }),
    delayAt(400, { type: 'synced', from: ['n2'], by: ms(60) }),
    delayAt(1_100, { type: 'synced' }),
    at(ms(2_800), crash('n3', { lasts: ms(50) })),
  ],
  until: ms(3_700),
  holds: [
    ...script.properties,
    trafficMatches,
    always('only the replicas of a key store it', cassandra, (_states, servers) =>
      servers.every(({ id, state }) =>
        Object.keys(state.rows).every((key) => replicas[key as Key].includes(id)),
      ),
    ),
  ],
})
