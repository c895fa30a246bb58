import {
  cluster,
  defineNode,
  type KeyValueLists,
  keyValueModel,
  keyValueStore,
  keyValueWorkload,
  type LogRequest,
  type LogResponse,
  linearizable,
  logClient,
  ms,
  part,
  partitions,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { raft, raftSafety } from 'lightcone/raft'

/** Each store nests a Raft server. */
const log = part('log', raft)

const store = defineNode<object, LogRequest | LogResponse>('store', {
  initial: () => ({}),
  parts: [log],
  on: {
    register: (state, message, ctx) => log.pass(state, ctx, message),
    command: (state, message, ctx) => log.pass(state, ctx, message),
    query(state, { command }, ctx) {
      // The bug: this server may not have applied all the writes that clients have seen
      // acknowledged.
      const lists = log.at(state).replica.machine as KeyValueLists
      ctx.reply({ type: 'result', output: keyValueStore.read(lists, command as never) })
    },
  },
})

const clientOptions = {
  servers: ['s1', 's2', 's3'],
  thinkTime: [ms(10), ms(60)],
  operations: 40,
} as const
const reading = { ...keyValueWorkload(), next: () => ({ f: 'read', key: 'k1' }) }

export default scenario({
  title:
    'A store that serves reads from local state, bypassing its replicated log, returns stale values',
  nodes: {
    ...cluster(3, store(), 's'),
    writer: logClient(clientOptions),
    reader: logClient({ ...clientOptions, workload: reading }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [partitions({ every: ms(500), lastFor: [ms(500), seconds(1)], shapes: ['minority'] })],
  until: seconds(3),
  holds: raftSafety,
  violates: [linearizable(keyValueModel())],
})
