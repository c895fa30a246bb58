import { defineNode } from '../../../node/define-node.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import { newReplica } from '../../../problems/sessions.ts'
import type { Ctx, Timeout } from './context.ts'
import { decide, notification } from './election.ts'
import {
  asFollower,
  commit,
  commitLd,
  diff,
  hearLeader,
  leave,
  newEpoch,
  newLeader,
  propose,
  snap,
  trunc,
  write,
} from './following.ts'
import { noZxid } from './history.ts'
import { ack, ackEpoch, ackLd, asLeader, cEpoch, lose, ping, request, stepDown } from './leading.ts'
import { look, tellAgain } from './looking.ts'
import type { Messages, ZabMessage } from './messages.ts'
import { type ZabOptions, type ZabSettings, zabSettings } from './options.ts'
import { loadSnapshot, takeSnapshot } from './snapshots.ts'
import type { ZabServer } from './state.ts'

const server = defineNode<ZabServer, ZabMessage, ZabSettings, Timeout>('zab', {
  initial: ({ machine }, self) => ({
    acceptedEpoch: 0,
    currentEpoch: 0,
    history: [],
    purged: { length: 0, zxid: noZxid },
    snapshot: null,
    lastCommitted: 0,
    replica: newReplica(machine),
    unwritten: [],
    electionEpoch: 0,
    role: {
      type: 'looking',
      vote: { leader: self, currentEpoch: 0, lastZxid: noZxid },
      votes: {},
      settled: {},
      isDeciding: false,
      patience: 0,
      early: [],
    },
  }),
  persistent: ['acceptedEpoch', 'currentEpoch', 'history', 'purged', 'snapshot'],
  entries: ['snapshot'],
  logs: ['history'],
  lane: ['role', 'currentEpoch'],
  boot(state, ctx) {
    loadSnapshot(state)
    look(state, ctx)
  },
  on: {
    notification,
    cEpoch,
    newEpoch: asFollower(newEpoch),
    ackEpoch: asLeader(ackEpoch),
    trunc: asFollower(trunc),
    snap: asFollower(snap),
    diff: asFollower(diff),
    newLeader: asFollower(newLeader),
    ackLd: asLeader(ackLd),
    commitLd: asFollower(commitLd),
    propose: asFollower(propose),
    ack: asLeader(ack),
    commit: asFollower(commit),
    ping: asFollower((_server, _role, _message, ctx) => hearLeader(ctx)),
    disconnected,
    register: request,
    command: request,
    query: request,
    broadcast: request,
    takeSnapshot: (state, { held }) => takeSnapshot(state, held),
  },
  timeout: { tellAgain, decide, ping, limit, write, snapshot: (state) => takeSnapshot(state, null) },
  steady: ['tellAgain', 'decide', 'ping', 'limit', 'write', 'snapshot'],
})

/**
 * A server of Zab, ZooKeeper's atomic broadcast, after its specification in TLA+ (`high-level-spec/Zab.tla` of
 * Disalg-ICS-NJU/zookeeper-tla-spec), with the election and synchronization of ZooKeeper. It solves the problem *replicated log*.
 * @throws UsageError for options that make no sense.
 */
export const zab: NodeFactory<ZabServer, ZabOptions> = Object.assign(
  (options: ZabOptions = {}) => server(zabSettings(options)),
  { kind: server.kind, definition: server.definition! },
)

function disconnected(state: ZabServer, message: Messages['disconnected'], ctx: Ctx): void {
  const { role } = state
  if (role.type === 'looking')
    role.early = role.early.filter(({ connection }) => connection !== ctx.connection)
  else if (role.type === 'leading') asLeader(lose)(state, message, ctx)
  else if (role.connection === ctx.connection) look(state, ctx)
}

/** A leader was not established in time, or is silent. */
function limit(state: ZabServer, ctx: Ctx): void {
  const { role } = state
  if (role.type === 'following') leave(state, role, ctx)
  else if (role.type === 'leading') stepDown(state, role, ctx)
}
