// Small protocols, each written once for handler, generator and external nodes (see nodes.mjs).
// All state is persistent. `idle` runs after a period without messages. The option `bug` plants one.

export const idlePeriod = 200_000

const leader = 'n1'

const tickets = {
  initial: () => ({ count: 0 }),
  on: {
    take: (state, _message, ctx) =>
      ctx.replyTo(ctx.caller, { type: 'ticket', ticket: ++state.count }),
  },
}

/** A fixed leader decides. That suffices for two servers, of which no minority can stay down. */
const consensus = {
  initial: () => ({ decided: null }),
  on: {
    propose(state, { value }, ctx) {
      const leads = ctx.self === leader || ctx.options.bug === 'has two leaders'
      if (leads && state.decided === null) learn(state, { value }, ctx)
      if (state.decided === null) ctx.send(leader, { type: 'propose', value })
      else ctx.send(ctx.from, { type: 'decided', value: state.decided })
    },
    decided: learn,
  },
}

function learn(state, { value }, ctx) {
  state.decided = value
  ctx.output({ type: 'decided', value })
}

/** A fixed leader orders the requests, and the other server fetches them. */
const log = {
  isTooLargeToVerify: true,
  initial: () => ({ entries: [] }),
  boot({ entries }, ctx) {
    const list = readList(entries).slice(ctx.options.bug === 'restores too little' ? 1 : 0)
    ctx.output({ type: 'restored', index: toIndex(entries.length, ctx), state: { '': list } })
  },
  idle(state, ctx) {
    if (ctx.self !== leader && ctx.options.bug !== 'never fetches')
      ctx.send(leader, { type: 'fetch', start: state.entries.length })
  },
  on: {
    register: onLeader((state, entry, ctx) => {
      append(state, entry, ctx)
      return { type: 'registered', session: `s${state.entries.length}` }
    }),
    command: onLeader((state, entry, ctx) => {
      append(state, entry, ctx)
      return { type: 'result', output: entry.command.f === 'read' ? readList(state.entries) : null }
    }),
    query: onLeader(({ entries }, _query, { options }) =>
      options.refusesQueries ? { type: 'refused' } : { type: 'result', output: readList(entries) },
    ),
    transferLeadership: onLeader(() => ({ type: 'leadershipTransferred' })),
    changeMembership: onLeader((state, _request, ctx) => {
      if (ctx.options.bug === 'truncates for the administrator') state.entries.pop()
      return { type: ctx.options.bug === 'refuses changes' ? 'refused' : 'membershipChanged' }
    }),
    fetch(state, { start }, ctx) {
      const { batch = 100 } = ctx.options
      const entries = state.entries.slice(start, start + batch).map((entry) => ({ ...entry }))
      ctx.send(ctx.from, { type: 'fetched', start, batch, entries })
    },
    fetched(state, { start, batch, entries }, ctx) {
      if (start !== state.entries.length) return
      const skipsFirst = ctx.options.bug === 'needs equal batches' && batch !== ctx.options.batch
      for (const entry of entries.slice(skipsFirst ? 1 : 0)) append(state, entry, ctx)
    },
  },
}

function onLeader(respond) {
  return (state, request, ctx) =>
    ctx.replyTo(
      ctx.caller,
      ctx.self === leader ? respond(state, request, ctx) : { type: 'notLeader', leader },
    )
}

function append({ entries }, entry, ctx) {
  entries.push({ ...entry })
  ctx.output({ type: 'applied', index: toIndex(entries.length, ctx), entry })
}

function toIndex(position, { options }) {
  return options.hidesEntries ? 2 * position : position
}

/** Values are unique, so a repeated one is a retry. */
function readList(entries) {
  return [...new Set(entries.flatMap(({ command }) => command?.value ?? []))]
}

/** Two-phase commit. A participant that is in doubt repeats its vote. */
const coordinator = {
  initial: () => ({ voting: {}, decisions: {} }),
  idle(state, ctx) {
    for (const transaction of Object.keys(state.voting).sort())
      decide(state, transaction, 'abort', ctx)
  },
  on: {
    begin({ voting, decisions }, { request, work }, ctx) {
      const transaction = `${ctx.from}/${request}`
      if (transaction in voting || transaction in decisions) return
      voting[transaction] = { client: ctx.caller, participants: Object.keys(work), results: {} }
      for (const id in work) ctx.send(id, { type: 'prepare', transaction, work: work[id] })
    },
    vote(state, { transaction, isYes, result }, ctx) {
      const decision = state.decisions[transaction]
      if (decision) return ctx.send(ctx.from, { type: 'decision', transaction, decision })
      if (!isYes && ctx.options.bug !== 'ignores a no')
        return decide(state, transaction, 'abort', ctx)
      const { participants, results } = state.voting[transaction]
      results[ctx.from] = result
      if (participants.every((id) => id in results)) decide(state, transaction, 'commit', ctx)
    },
  },
}

function decide({ voting, decisions }, transaction, decision, ctx) {
  const { client, participants, results } = voting[transaction]
  delete voting[transaction]
  decisions[transaction] = decision
  ctx.output({ type: 'decided', transaction, decision })
  for (const id of participants) ctx.send(id, { type: 'decision', transaction, decision })
  ctx.replyTo(client, { type: 'outcome', transaction, decision, results })
}

/** Prepares one transaction at a time. It implements the suite's resource, as the manual gives it. */
const participant = {
  initial: () => ({ lists: { x: [], y: [] }, prepared: null, seen: {} }),
  idle(state, ctx) {
    if (state.prepared !== null) sendVote(state, state.prepared, true, ctx)
  },
  on: {
    prepare(state, { transaction, work }, ctx) {
      if (state.seen[transaction]) return
      state.seen[transaction] = true
      const isEven = work.keys.every((key) => state.lists[key].length % 2 === 0)
      const canWork = work.vote === 'if-even' ? isEven : work.vote === 'yes'
      const isYes = canWork && state.prepared === null
      if (isYes) {
        state.prepared = { transaction, work }
        ctx.output({ type: 'prepared', transaction, work })
      }
      sendVote(state, { transaction, work }, isYes, ctx)
    },
    decision(state, { transaction, decision }, ctx) {
      if (state.prepared?.transaction !== transaction) return
      const { id, keys } = state.prepared.work
      if (decision === 'commit') for (const key of keys) state.lists[key].push(id)
      state.prepared = null
      ctx.output({ type: 'decided', transaction, decision })
    },
  },
}

function sendVote({ lists }, { transaction, work }, isYes, ctx) {
  const result = Object.fromEntries(work.keys.map((key) => [key, [...lists[key]]]))
  ctx.send('coordinator', { type: 'vote', transaction, isYes, result })
}

export const protocols = { tickets, consensus, log, coordinator, participant }
