/** The cluster of the chapter's figures. Its servers are lightcone's own, so no answer is here. */
import {
  cluster,
  constant,
  defineNode,
  ms,
  type Property,
  type Scenario,
  scenario,
  seconds,
} from 'lightcone'
import {
  electionSafety,
  leaderCompleteness,
  type RaftOptions,
  type RaftServer,
  raft,
} from 'lightcone/raft'
import { onDemand } from '../figure-script.ts'

export const servers = ['n1', 'n2', 'n3'] as const
export type Servers = Record<(typeof servers)[number], RaftServer>

export const oneLeader: Property = { ...electionSafety, name: 'one leader per term' }
export const leadersAreComplete: Property = {
  ...leaderCompleteness,
  name: 'a new leader has all committed entries',
}

export interface Writer {
  writes: number
  /** The figure shows it below the node. */
  status: string
}

type Message =
  | { type: 'command'; session: ''; sequence: number; command: object }
  | { type: 'result' }
  | { type: 'notLeader' }

function createWrite(sequence: number): Message {
  const command = { f: 'write', key: 'x', value: [sequence] }
  return { type: 'command', session: '', sequence, command }
}

/** Sends one write to the server that is the key of its timer, without a session. */
const writer = defineNode<Writer, Message>('writer', {
  client: true,
  initial: () => ({ writes: 0, status: '' }),
  boot(_state, ctx) {
    for (const server of servers) ctx.after(onDemand, 'write', server)
  },
  on: {
    result(state) {
      state.status = 'confirmed'
    },
    notLeader(state) {
      state.status = 'no result'
    },
  },
  timeout: {
    write(state, ctx, server) {
      state.status = 'waiting'
      ctx.send(server, createWrite(++state.writes))
      ctx.after(onDemand, 'write', server)
      ctx.after(onDemand, 'retry', server)
    },
    retry: ({ writes }, ctx, server) => ctx.send(server, createWrite(writes)),
  },
})

/** Raft without extensions. The timeouts are long, so that scripts decide who stands for election. */
export const plainRaft: RaftOptions = {
  preVote: false,
  checkQuorum: false,
  electionTimeout: [ms(400), ms(800)],
  heartbeat: ms(100),
}

export function createScenario(
  property: Property,
  { server = raft(plainRaft), size = 3, hasClient = false } = {},
): Scenario {
  return scenario({
    title: 'Raft',
    nodes: { ...cluster(size, server), ...(hasClient && { ann: writer() }) },
    network: { latency: constant(ms(10)) },
    until: seconds(1),
    holds: [property],
  })
}

export function isLeader({ role }: RaftServer): boolean {
  return role.type === 'leader'
}
