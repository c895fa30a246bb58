import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { ignore } from '../../node/ignore.ts'
import {
  answerAck,
  answerSyn,
  echoed,
  gossip,
  meetMembers,
  newGossip,
  startGossip,
  takeAck2,
} from './gossip.ts'
import { hinted } from './hints.ts'
import type { Answer, CassandraMessage, Messages, Statement } from './messages.ts'
import { agreedRing, decommission, move, newMoving, ringKnown, streamCame, streamTaken } from './movement.ts'
import { type CassandraOptions, type CassandraSettings, resolveCassandraOptions } from './options.ts'
import { accept, commit, promise } from './paxos-registers.ts'
import { coordinateRead, readAnswered, repairAcknowledged, sendRead, speculate } from './reads.ts'
import { agree, compareTrees, repair, synchronise, synchronised, validate } from './repair.ts'
import { purge, purgeAllLater, read, takeHint, write } from './replica.ts'
import { firstRing, type Ring } from './ring.ts'
import { answer, type CassandraNode, type Ctx, endRequest, type Timeout } from './state.ts'
import { cleanUp, stream } from './streaming.ts'
import {
  accepted,
  committed,
  coordinateTransaction,
  promised,
  rejected,
  restartTransaction,
  tryAgain,
} from './transactions.ts'
import { coordinateWrite, giveUpWrite, sendWrite, writeAcknowledged } from './writes.ts'

const node = defineNode<CassandraNode, CassandraMessage, CassandraSettings, Timeout>('cassandra', {
  initial: () => ({
    generation: 0,
    ring: null,
    rows: {},
    hints: {},
    hintCount: 0,
    paxos: {},
    repaired: {},
    repair: null,
    hasLeft: false,
    moving: newMoving(),
    requests: {},
    requestCount: 0,
    lastTimestamp: 0,
    gossip: newGossip(),
  }),
  persistent: ['generation', 'ring', 'rows', 'hints', 'hintCount', 'paxos', 'repaired', 'hasLeft'],
  logs: ['rows', 'hints', 'paxos'],
  boot(state, ctx) {
    state.generation++
    if (!ctx.options.bootstrap) state.ring ??= firstRing([ctx.self, ...ctx.peers])
    startGossip(state, ctx)
    purgeAllLater(state, ctx)
    move(state, ctx)
  },
  on: {
    select: whenReady((state, statement: Messages['select'], ctx) => {
      const { consistency } = statement
      if (consistency === 'SERIAL' || consistency === 'LOCAL_SERIAL')
        coordinateTransaction(state, statement, ctx)
      else coordinateRead(state, { key: statement.key, consistency }, ctx)
    }),
    update: whenReady((state, statement: Messages['update'], ctx) => {
      if (statement.if === undefined) coordinateWrite(state, statement, ctx)
      else coordinateTransaction(state, statement, ctx)
    }),
    delete: whenReady(coordinateWrite),
    mutation: write,
    readRepair: write,
    mutated(state, { request: name }, ctx) {
      const request = state.requests[name]
      if (request?.type === 'write') writeAcknowledged(state, name, request, ctx)
      else if (request?.type === 'read') repairAcknowledged(state, name, request, ctx)
    },
    read,
    readResponse: readAnswered,
    hint: takeHint,
    hinted,
    paxosPrepare: promise,
    paxosPromise: promised,
    paxosPropose: accept,
    paxosAccepted: accepted,
    paxosCommit: commit,
    paxosCommitted: committed,
    paxosRejected: rejected,
    repair,
    validation: validate,
    validated: compareTrees,
    sync: synchronise,
    synced: synchronised,
    agreed: agree,
    gossipDigestSyn: answerSyn,
    gossipDigestAck: answerAck,
    gossipDigestAck2: takeAck2,
    echo: (_state, _message, ctx) => ctx.reply({ type: 'echoed' }),
    echoed,
    ring(state, { ring }, ctx) {
      install(state, ring, ctx)
      ctx.reply({ type: 'ringKnown', epoch: state.ring!.epoch })
    },
    ringKnown,
    streamWanted(state, { ring }, ctx) {
      install(state, ring, ctx)
      if (state.ring!.epoch === ring.epoch) stream(state, ctx.from, ctx)
    },
    stream: streamCame,
    streamTaken,
    decommission,
    // What the keepers of the ring answer to the node's own transactions.
    compared: agreed,
    timedOut: agreed,
    unavailable: agreed,
    // Clients come back over another connection.
    disconnected: ignore,
    ringWanted(state, _message, ctx) {
      if (state.ring !== null) ctx.reply({ type: 'ring', ring: state.ring })
    },
  },
  timeout: {
    gossip,
    speculate,
    purge,
    'back-off': tryAgain,
    move,
    timeout(state, ctx, name) {
      const request = state.requests[name]
      if (request === undefined) return
      if (request.type === 'write') giveUpWrite(state, name, request, ctx)
      else {
        answer(request.caller, { type: 'timedOut' }, ctx)
        endRequest(state, name, ctx)
      }
    },
  },
  steady: ['gossip', 'speculate', 'back-off', 'timeout', 'move'],
})

/**
 * A node of a Cassandra cluster (Lakshman & Malik, "Cassandra: a decentralized structured storage system", 2010); all of a scenario
 * are one cluster.
 */
export const cassandra: NodeFactory<CassandraNode, CassandraOptions> = Object.assign(
  (options: CassandraOptions = {}) => node(resolveCassandraOptions(options)),
  { kind: node.kind, definition: node.definition! },
)

function whenReady<Asked extends Statement>(
  coordinate: (state: CassandraNode, statement: Asked, ctx: Ctx) => void,
) {
  return (state: CassandraNode, statement: Asked, ctx: Ctx) => {
    if (state.ring === null || state.hasLeft) ctx.reply({ type: 'unavailable' })
    else coordinate(state, statement, ctx)
  }
}

function agreed(state: CassandraNode, message: Answer, ctx: Ctx): void {
  const ring = agreedRing(state, message)
  if (ring === null) return
  install(state, ring, ctx)
  move(state, ctx)
}

/** Goes by a later ring from now on, with all that is under way. */
function install(state: CassandraNode, ring: Ring, ctx: Ctx): void {
  if (ring.epoch <= (state.ring?.epoch ?? 0)) return
  if (state.ring?.members.includes(ctx.self) && !ring.members.includes(ctx.self)) state.hasLeft = true
  state.ring = ring
  state.moving.knownTo = []
  state.moving.streamed = []
  meetMembers(state, ring, ctx)
  if (ring.moving === null) cleanUp(state, ctx)
  for (const [name, request] of Object.entries(state.requests))
    if (request.type === 'write') sendWrite(state, name, request, ctx)
    else if (request.type === 'read') sendRead(state, name, request, ctx)
    else restartTransaction(state, name, request, ctx)
}
