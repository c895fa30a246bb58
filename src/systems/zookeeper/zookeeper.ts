import { clone } from '../../data/clone.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { part } from '../../node/parts/part.ts'
import type { Messages, Submission, ZookeeperMessage } from './messages.ts'
import { type ZookeeperOptions, type ZookeeperSettings, zookeeperSettings } from './options.ts'
import { admit, answerWrite, clientWith, request, turnAway, welcome } from './serving.ts'
import { begun, sessionTimeout, silentSessions, touch } from './sessions.ts'
import type { Ctx, ZookeeperServer } from './state.ts'
import { apply, newTree, type Tree } from './tree.ts'
import { tellWatchers } from './watches.ts'
import { noZxid, transactionAt } from './zab/history.ts'
import { isSnapshotDue } from './zab/snapshots.ts'
import type { ZabServer } from './zab/state.ts'
import { zab } from './zab/zab.ts'

const broadcast = part('zab', zab, {
  // Snapshots are taken when the server asks, as they hold its tree.
  options: ({ rules: _, ...settings }: ZookeeperSettings) => ({ ...settings, snapCount: Infinity }),
  changed(server: ZookeeperServer, log: ZabServer, ctx: Ctx) {
    const { snapshot, lastCommitted, role, currentEpoch } = log
    if (snapshot !== null && server.applied < snapshot.length) {
      server.tree = clone(snapshot.held as Tree)
      server.applied = snapshot.length
      server.lastZxid = snapshot.zxid
    }
    while (server.applied < lastCommitted) {
      const { zxid, value } = transactionAt(log, server.applied++)!
      server.lastZxid = zxid
      if (value.type === 'broadcast') applySubmission(server, value.value as Submission, ctx)
    }
    const isServing = role.type !== 'looking' && role.phase === 'broadcast'
    const reign = isServing ? (role.type === 'leading' ? `${currentEpoch}` : role.connection) : null
    if (reign === server.reign) return
    dropClients(server, ctx)
    if (server.leader !== null) ctx.close(server.leader)
    server.reign = reign
    server.leader = isServing && role.type === 'following' ? ctx.connect(role.vote.leader) : null
    server.sessions = {}
    if (isServing && role.type === 'leading')
      for (const [session, timeout] of Object.entries(server.tree.sessions))
        server.sessions[session] = begun(timeout, null, ctx)
  },
  answered() {},
})

/** Every server applies all transactions, and answers the clients that come by it. */
function applySubmission(server: ZookeeperServer, submission: Submission, ctx: Ctx): void {
  const { outcome, changes } = apply(server.tree, server.lastZxid, submission)
  if (ctx.options.rules.tellsFirst()) for (const change of changes) tellWatchers(server, change, ctx)
  else server.untold.push(...changes)
  const { type, session } = submission
  if (type === 'request') {
    answerWrite(server, session, submission.xid, outcome, ctx)
    return
  }
  const client = clientWith(server, session)
  if (type === 'closeSession') delete server.connections[session]
  if (client === undefined) return
  if (type === 'createSession') admit(server, client, submission.timeout, ctx)
  else turnAway(server, client, ctx)
}

/** Clients look for another server when theirs has no leader. */
function dropClients(server: ZookeeperServer, ctx: Ctx): void {
  for (const connection of Object.keys(server.clients)) ctx.close(connection)
  server.clients = {}
  server.connections = {}
  server.watchers = {}
}

/** A server of ZooKeeper: a tree of znodes, which all servers keep alike by Zab, and each shows to its clients. */
const server = defineNode<ZookeeperServer, ZookeeperMessage, ZookeeperSettings, 'tick'>('zookeeper', {
  initial: () => ({
    lastSession: 0,
    tree: newTree(),
    applied: 0,
    lastZxid: noZxid,
    reign: null,
    leader: null,
    clients: {},
    connections: {},
    watchers: {},
    sessions: {},
    untold: [],
  }),
  persistent: ['lastSession'],
  parts: [broadcast],
  boot: (_state, ctx) => ctx.after(ctx.options.tick, 'tick'),
  on: {
    connect,
    request: (state, message, ctx) =>
      request(state, message, ctx, (submission) => submit(state, submission, ctx)),
    ping(state, _message, ctx) {
      const client = state.clients[ctx.connection]
      if (client === undefined) return
      client.isHeard = true
      ctx.reply({ type: 'pong' })
    },
    submit(state, { submission }, ctx) {
      if (isLeader(state)) accept(state, submission, ctx.from, ctx)
      else ctx.close(ctx.connection)
    },
    notSubmitted,
    revalidate(state, message, ctx) {
      if (isLeader(state)) ctx.reply(revalidated(state, message, ctx.from, ctx))
      else ctx.close(ctx.connection)
    },
    revalidated: admitOrTurnAway,
    touch: (state, { sessions }, ctx) => touch(state, sessions, ctx),
    disconnected(state, _message, ctx) {
      delete state.clients[ctx.connection]
      if (ctx.connection !== state.leader) return
      // What was on its way to the leader may be lost.
      dropClients(state, ctx)
      state.leader = ctx.connect(broadcastLeader(state))
    },
  },
  timeout: { tick },
  steady: ['tick'],
})

/** A server of a ZooKeeper ensemble. */
export const zookeeper: NodeFactory<ZookeeperServer, ZookeeperOptions> = Object.assign(
  (options: ZookeeperOptions = {}) => server(zookeeperSettings(options)),
  { kind: server.kind, definition: server.definition! },
)

function broadcastLeader(state: ZookeeperServer): NodeId {
  return broadcast.at(state).role.vote.leader
}

function isLeader({ reign, leader }: ZookeeperServer): boolean {
  return reign !== null && leader === null
}

function connect(state: ZookeeperServer, message: Messages['connect'], ctx: Ctx): void {
  const { session, timeout, lastZxid } = message
  // It would show the client older data than another server has.
  if (state.reign === null || !ctx.options.rules.mayServe(state.lastZxid, lastZxid)) {
    ctx.close(ctx.connection)
    return
  }
  if (session === null) {
    const opened = `${ctx.self}-${++state.lastSession}`
    welcome(state, message, opened, ctx)
    submit(
      state,
      { type: 'createSession', session: opened, timeout: sessionTimeout(timeout, ctx.options.tick) },
      ctx,
    )
    return
  }
  const older = clientWith(state, session)
  if (older !== undefined) {
    ctx.close(older[0])
    delete state.clients[older[0]]
  }
  welcome(state, message, session, ctx)
  const question = { type: 'revalidate', client: ctx.connection, session } as const
  if (state.leader !== null) ctx.send(state.leader, question)
  else admitOrTurnAway(state, revalidated(state, question, ctx.self, ctx), ctx)
}

/** The leader says whether a session lives, which comes by another server from now on. */
function revalidated(
  state: ZookeeperServer,
  { client, session }: Messages['revalidate'],
  owner: NodeId,
  ctx: Ctx,
): Messages['revalidated'] {
  const timeout = state.sessions[session]?.timeout ?? null
  if (timeout !== null) state.sessions[session] = begun(timeout, owner, ctx)
  return { type: 'revalidated', client, session, timeout }
}

function admitOrTurnAway(
  state: ZookeeperServer,
  { client: connection, session, timeout }: Messages['revalidated'],
  ctx: Ctx,
): void {
  const client = clientWith(state, session)
  // The answer may be for an earlier connection: a client that is admitted twice sends its requests twice.
  if (client?.[0] !== connection) return
  if (timeout === null) turnAway(state, client, ctx)
  else admit(state, client, timeout, ctx)
}

function submit(state: ZookeeperServer, submission: Submission, ctx: Ctx): void {
  if (state.leader !== null) ctx.send(state.leader, { type: 'submit', submission })
  else accept(state, submission, ctx.self, ctx)
}

/** The leader broadcasts what live sessions ask for, each by the server that it is at. */
function accept(state: ZookeeperServer, submission: Submission, from: NodeId, ctx: Ctx): void {
  const { type, session } = submission
  const known = state.sessions[session]
  if (type === 'createSession') state.sessions[session] = begun(submission.timeout, from, ctx)
  else if (type === 'closeSession') delete state.sessions[session]
  else if (known === undefined || !ctx.options.rules.isAt(known.owner, from)) {
    const why = known === undefined ? 'sessionExpired' : 'sessionMoved'
    const answer = { type: 'notSubmitted', session, xid: submission.xid, why } as const
    if (from === ctx.self) notSubmitted(state, answer, ctx)
    else ctx.reply(answer)
    return
  }
  broadcast.ask(state, ctx, { type: 'broadcast', value: submission })
}

/** A client whose session seems to be at another server has to come again, so that the leader knows better. */
function notSubmitted(
  state: ZookeeperServer,
  { session, xid, why }: Messages['notSubmitted'],
  ctx: Ctx,
): void {
  if (why === 'sessionExpired') {
    answerWrite(state, session, xid, { refused: why }, ctx)
    return
  }
  const client = clientWith(state, session)
  if (client === undefined) return
  ctx.close(client[0])
  delete state.clients[client[0]]
}

/** Servers tell their leader which sessions they have heard; it ends those that nobody has. */
function tick(state: ZookeeperServer, ctx: Ctx): void {
  if (isSnapshotDue(broadcast.at(state), ctx.options.snapCount))
    broadcast.ask(state, ctx, { type: 'takeSnapshot', held: state.tree })
  for (const change of state.untold.splice(0)) tellWatchers(state, change, ctx)
  ctx.after(ctx.options.tick, 'tick')
  const heard = Object.values(state.clients).filter(({ isHeard, isConnected }) => isHeard && isConnected)
  for (const client of heard) client.isHeard = false
  const sessions = heard.map(({ session }) => session)
  if (state.leader !== null) {
    if (sessions.length > 0) ctx.send(state.leader, { type: 'touch', sessions })
    return
  }
  touch(state, sessions, ctx)
  for (const session of silentSessions(state, ctx)) {
    ctx.note('a session expires')
    accept(state, { type: 'closeSession', session }, ctx.self, ctx)
  }
}
