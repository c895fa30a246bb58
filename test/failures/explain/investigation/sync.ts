// Two editors sync a document through a server, over connections, after Automerge. Neither end sends a change twice on one connection.
// Bug (automerge/automerge-repo pull 206): the server keeps what it has sent if a peer connects again before the old connection has ended.
import {
  chaos,
  cluster,
  defineNode,
  eventuallyAlways,
  lateMessages,
  ms,
  scenario,
  seconds,
} from 'lightcone'

function push(doc, peer, ctx) {
  const changes = []
  for (const [author, to] of Object.entries(doc)) {
    const from = Math.max(peer.has[author] ?? 0, peer.sent[author] ?? 0)
    if (to > from) changes.push({ author, from, to })
    peer.sent[author] = to
  }
  if (changes.length > 0) ctx.send(peer.connection, { type: 'changes', changes })
}
function merge(doc, peer, changes) {
  for (const { author, from, to } of changes) {
    peer.has[author] = Math.max(peer.has[author] ?? 0, to)
    if (from <= (doc[author] ?? 0)) doc[author] = Math.max(doc[author] ?? 0, to)
  }
}

const server = defineNode('server', {
  initial: () => ({ doc: {}, peers: {} }),
  persistent: ['doc'],
  on: {
    join(state, { has }, ctx) {
      const old = state.peers[ctx.from]
      if (old) ctx.close(old.connection)
      state.peers[ctx.from] = {
        connection: ctx.connection,
        has: { ...has },
        sent: old && !ctx.options.fixed ? old.sent : {},
      }
      ctx.reply({ type: 'welcome', has: { ...state.doc } })
      push(state.doc, state.peers[ctx.from], ctx)
    },
    changes(state, { changes }, ctx) {
      if (state.peers[ctx.from]?.connection !== ctx.connection) return
      merge(state.doc, state.peers[ctx.from], changes)
      for (const peer of Object.values(state.peers)) push(state.doc, peer, ctx)
    },
    ping: (_state, _message, ctx) => ctx.reply({ type: 'pong' }),
    disconnected(state, _message, ctx) {
      for (const [id, { connection }] of Object.entries(state.peers))
        if (connection === ctx.connection) delete state.peers[id]
    },
  },
})

function connect(state, ctx) {
  state.server = { connection: ctx.connect('server'), has: null, sent: {} }
  ctx.send(state.server.connection, { type: 'join', has: { ...state.doc } })
  ctx.after(ms(300), 'silence')
}

const editor = defineNode('editor', {
  initial: () => ({ doc: {}, server: null }),
  persistent: ['doc'],
  boot(state, ctx) {
    connect(state, ctx)
    ctx.after(ms(100), 'ping')
    ctx.after([ms(50), ms(400)], 'edit')
  },
  timeout: {
    edit(state, ctx) {
      if (ctx.now > seconds(3)) return
      state.doc[ctx.self] = (state.doc[ctx.self] ?? 0) + 1
      if (state.server.has) push(state.doc, state.server, ctx)
      ctx.after([ms(50), ms(400)], 'edit')
    },
    ping(state, ctx) {
      if (state.server.has) ctx.send(state.server.connection, { type: 'ping' })
      ctx.after(ms(100), 'ping')
    },
    silence(state, ctx) {
      ctx.close(state.server.connection)
      connect(state, ctx)
    },
  },
  on: {
    welcome(state, { has }, ctx) {
      state.server.has = { ...has }
      push(state.doc, state.server, ctx)
    },
    changes: (state, { changes }) => merge(state.doc, state.server, changes),
    pong: (_state, _message, ctx) => ctx.after(ms(300), 'silence'),
    disconnected() {},
  },
})

const parts = ({ fixed }) => ({
  title: 'Two editors and a sync server',
  nodes: { server: server({ fixed }), ...cluster(2, editor(), 'e') },
  faults: [chaos(), lateMessages()],
  healAt: seconds(3),
  until: seconds(6),
  holds: [
    eventuallyAlways(
      'the editors converge',
      editor,
      ([a, b]) => a.doc.e1 === b.doc.e1 && a.doc.e2 === b.doc.e2,
    ),
  ],
})
export default scenario({ fixed: false }, parts)
