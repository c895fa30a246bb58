// A Raft store with a write-ahead log, checkpoints, snapshots, sessions, leases, deletion and changes
// of one member at a time. Followers forward requests, and retry them. A server that is not in
// SERVERS waits until it is added. BUG switches one mistake on, or a habit that is none:
// `right-list` takes the whole list of members, `right-keeps-leader` refuses to remove the leader,
// `right-local` reads a server's own copy, and `right-direct` forwards nothing.
import fs from 'node:fs'
import { replaceFile } from './files.mjs'
import { call, listen } from './wire.mjs'

const { SELF: self, SERVERS, BUG: bug } = process.env
const initialChange = { index: 0, members: SERVERS.split(',') }
const durationsMs = {
  election: 150,
  lease: 120,
  heartbeat: 50,
  checkpoint: 100,
  retry: 100,
  apply: 1000,
}
// A snapshot would hide the bug, because it takes the place of the entries.
const entriesPerCompaction = bug === 'change-not-revoked' ? 100 : 5
const bootId = bug === 'ids-reused' ? self : Math.random().toString(36).slice(2, 8)

const now = () => performance.now()
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

/** The state machine, which has applied the log up to `index`. `change` is its latest change. */
let state = { index: 0, term: 0, data: {}, sessions: {} }
let term = 0
let vote = null
let committed = 0
/** The entry before the first of `log`. */
let base = { index: 0, term: 0 }
let log = []
let wal
let role = 'follower'
let leader = null
let heardAt = now()
let timer
let peers
let readableAt
let waiters = []
let isApplying = false
let isDirty = false
let requestCount = 0
/** For the bug `sessions-on-leader`. */
const proposals = new Map()
/** For three bugs: a change that stays in force until the log has a later one. */
let pinnedChange

const lastIndex = () => base.index + log.length
const entryAt = (index) => log[index - base.index - 1]
const termAt = (index) => (index === base.index ? base.term : entryAt(index)?.term)

// Members

const findUnappliedChange = () =>
  log.findLast(({ index, members }) => members && index > state.index)
const findAppliedChange = () => state.change ?? initialChange
const listPeers = () => listMembers().filter((name) => name !== self)
const countMajority = () =>
  ((bug === 'fixed-majority' ? initialChange.members : listMembers()).length >> 1) + 1

/** A change is in force as soon as it is in the log. */
function listMembers() {
  const change = findUnappliedChange() ?? findAppliedChange()
  return (pinnedChange?.index >= change.index ? pinnedChange : change).members
}

// Storage

function formatRecords(entries, ...headers) {
  const records = [
    ...headers,
    ...entries.map((entry) => ({ entry })),
    { hard: { term, vote, committed } },
  ]
  return records.map((record) => `${JSON.stringify(record)}\n`).join('')
}

function persist(entries = []) {
  fs.writeSync(wal, formatRecords(entries))
  fs.fsyncSync(wal)
}

function saveState() {
  if (bug === 'index-before-data')
    replaceFile('index.json', JSON.stringify({ index: state.index, term: state.term }))
  const omitted = { 'sessions-unsaved': { sessions: {} }, 'members-unsaved': { change: undefined } }
  replaceFile('db.json', JSON.stringify({ ...state, ...omitted[bug] }))
}

/** Drops the log up to a checkpoint, and all of it if it contradicts the checkpoint. */
function compact(upTo) {
  log = termAt(upTo.index) === upTo.term ? log.slice(upTo.index - base.index) : []
  base = { index: upTo.index, term: upTo.term }
  if (wal !== undefined) fs.closeSync(wal)
  replaceFile('wal', formatRecords(log, { base }), bug === 'log-rewritten-in-place')
  wal = fs.openSync('wal', 'a')
}

function readRecords() {
  const lines = fs.existsSync('wal') ? fs.readFileSync('wal', 'utf8').split('\n') : []
  const unfinished = lines.pop()
  if (bug === 'torn-tail' && unfinished) lines.push(unfinished)
  const records = []
  for (const line of lines)
    try {
      records.push(JSON.parse(line))
    } catch (error) {
      if (bug === 'appends-to-torn-tail') break
      throw error
    }
  return records
}

function recover() {
  for (const name of ['db.json', 'index.json'])
    if (fs.existsSync(name)) Object.assign(state, JSON.parse(fs.readFileSync(name, 'utf8')))
  for (const { base: first, hard, entry } of readRecords()) {
    if (first) base = first
    if (hard) ({ term, vote, committed } = hard)
    if (entry) log.splice(entry.index - base.index - 1, Infinity, entry)
  }
  committed = Math.max(committed, state.index)
  const hasCheckpointEntry = termAt(state.index) === state.term
  if (bug === 'appends-to-torn-tail' && hasCheckpointEntry) wal = fs.openSync('wal', 'a')
  else compact(hasCheckpointEntry ? base : state)
  if (bug === 'members-from-flags' && lastIndex() > 0)
    pinnedChange = { index: lastIndex(), members: [...new Set([...initialChange.members, self])] }
  if (committed > lastIndex())
    throw new Error(
      `The commit index ${committed} is beyond the log, which ends at ${lastIndex()}.`,
    )
}

function checkpoint() {
  if (!isDirty) return
  isDirty = false
  saveState()
  if (state.index - base.index >= entriesPerCompaction) compact(state)
}

function install(snapshot) {
  committed = snapshot.index
  if (bug === 'commit-before-snapshot') persist()
  if (bug === 'snapshot-merged') snapshot.data = { ...state.data, ...snapshot.data }
  if (bug === 'stale-change-kept') pinnedChange = findUnappliedChange() ?? pinnedChange
  if (bug === 'members-not-installed') snapshot.change = state.change
  state = snapshot
  saveState()
  compact(state)
  wakeWaiters()
}

/** For the bug `removed-server-erased`. The server has no members, but still votes. */
function erase() {
  install({ index: 0, term: 0, data: {}, sessions: {}, change: { index: 0, members: [] } })
  log = []
  return {}
}

// The state machine

function apply({ index, term, id, f, key, value, from, members }) {
  if (bug === 'removed-server-erased' && members && role === 'leader')
    for (const name of findAppliedChange().members)
      if (name !== self && !members.includes(name)) call(name, { type: 'erase' })
  Object.assign(state, { index, term }, members && { change: { index, members } })
  isDirty = true
  if (bug === 'sessions-on-leader') delete state.sessions[id]
  if (!id || id in state.sessions) return
  state.sessions[id] = f !== 'cas' || (state.data[key] ?? null) === from
  if (f === 'delete') delete state.data[key]
  else if (state.sessions[id] && key) state.data[key] = value
}

async function commit(index) {
  committed = Math.max(committed, index)
  if (isApplying) return
  isApplying = true
  while (state.index < committed) {
    const entry = entryAt(state.index + 1)
    // The storage engine is asynchronous.
    await sleep(1)
    if (entry.index === state.index + 1) apply(entry)
    wakeWaiters()
  }
  isApplying = false
  if (role === 'leader' && !findUnappliedChange() && !listMembers().includes(self)) follow(null)
}

function wakeWaiters() {
  for (const { index, wake } of waiters) if (index <= state.index) wake()
  waiters = waiters.filter(({ index }) => index > state.index)
}

/** Resolves with whether the entry is applied in time. */
async function awaitApplied(index) {
  if (index <= state.index) return true
  return new Promise((resolve) => {
    const limit = setTimeout(resolve, durationsMs.apply, false)
    const wake = () => {
      clearTimeout(limit)
      resolve(true)
    }
    waiters.push({ index, wake })
  })
}

// Elections

function follow(name) {
  role = 'follower'
  leader = name
  clearTimeout(timer)
  timer = setTimeout(campaign, durationsMs.election * (1 + Math.random()))
}

function observe(seenTerm) {
  if (!(seenTerm > term)) return
  term = seenTerm
  vote = leader = null
  if (role !== 'follower') follow(null)
  persist()
}

function campaign() {
  follow(null)
  const isMember = listMembers().includes(self)
  // A server whose removal may be uncommitted can still be needed as the leader.
  if (!isMember && !(findUnappliedChange() && findAppliedChange().members.includes(self))) return
  const ownTerm = ++term
  let votes = Number(isMember)
  role = 'candidate'
  vote = self
  persist()
  const request = {
    type: 'vote',
    term,
    from: self,
    last: lastIndex(),
    lastTerm: termAt(lastIndex()),
  }
  for (const peer of listPeers())
    call(peer, request).then((reply) => {
      observe(reply?.term)
      const isCandidate = role === 'candidate' && term === ownTerm
      if (reply?.granted && isCandidate && ++votes >= countMajority()) lead()
    })
}

function lead() {
  role = 'leader'
  leader = self
  peers = {}
  readableAt = lastIndex() + 1
  append({})
}

function handleVote(request) {
  if (role === 'leader' || now() < heardAt + durationsMs.election) return { term }
  observe(request.term)
  const ownLastTerm = bug === 'empty-log-votes' && log.length === 0 ? 0 : termAt(lastIndex())
  const lead = request.lastTerm - ownLastTerm || request.last - lastIndex()
  const granted = request.term === term && (vote ?? request.from) === request.from && lead >= 0
  if (granted) {
    vote = request.from
    persist()
    follow(null)
  }
  return { term, granted }
}

// Replication

function append(command) {
  const entry = { ...command, index: lastIndex() + 1, term }
  log.push(entry)
  persist([entry])
  broadcast()
  return entry.index
}

/** Returns the highest value that a majority has reached. */
function findQuorumValue(field, own) {
  const values = listPeers().map((name) => peers[name]?.[field] ?? -Infinity)
  if (listMembers().includes(self) || bug === 'removed-leader-counts') values.push(own)
  if (bug === 'joiner-counts' && field === 'match' && findUnappliedChange())
    return values.sort((a, b) => (a < b) - (a > b))[findAppliedChange().members.length >> 1]
  return values.sort((a, b) => (a < b) - (a > b))[countMajority() - 1]
}

function broadcast() {
  clearTimeout(timer)
  timer = setTimeout(broadcast, durationsMs.heartbeat)
  listPeers().forEach(replicate)
}

async function replicate(name) {
  peers[name] ??= { next: lastIndex() - 1, match: 0, contact: -Infinity }
  const peer = peers[name]
  const [ownTerm, after, sentAt] = [term, peer.next, now()]
  const request =
    after < base.index
      ? { type: 'snapshot', snapshot: state }
      : {
          type: 'append',
          after,
          afterTerm: termAt(after),
          entries: log.slice(after - base.index),
          committed,
        }
  const reply = await call(name, { ...request, term, from: self })
  observe(reply?.term)
  if (!reply || term !== ownTerm || role !== 'leader') return
  peer.contact = Math.max(peer.contact, sentAt)
  if (reply.match === undefined) {
    peer.next = Math.max(peer.match, Math.min(peer.next, reply.committed))
    return
  }
  peer.next = peer.match = Math.max(peer.match, reply.match)
  const index = findQuorumValue('match', lastIndex())
  if (index > committed && termAt(index) === term) commit(index)
}

function acceptLeader(request) {
  observe(request.term)
  if (request.term < term) return false
  heardAt = now()
  follow(request.from)
  return true
}

function handleAppend({ after, afterTerm, entries, ...request }) {
  if (!acceptLeader(request) || (after >= base.index && termAt(after) !== afterTerm))
    return { term, committed }
  const start = entries.findIndex(
    (entry) => entry.index > base.index && termAt(entry.index) !== entry.term,
  )
  if (start >= 0) {
    const fresh = entries.slice(start)
    if (bug === 'change-not-revoked' && fresh[0].index <= lastIndex())
      pinnedChange = findUnappliedChange() ?? pinnedChange
    log.splice(fresh[0].index - base.index - 1, Infinity, ...fresh)
    persist(fresh)
  }
  commit(Math.min(request.committed, after + entries.length))
  return { term, match: after + entries.length }
}

function handleSnapshot({ snapshot, ...request }) {
  if (!acceptLeader(request)) return { term, committed }
  const match = snapshot.index
  if (match > committed) install(snapshot)
  return { term, match }
}

// Requests

async function execute({ type: _, ...command }) {
  if (role !== 'leader') return { error: 'not the leader', retry: true }
  if (command.f === 'get') {
    const hasLease = now() < findQuorumValue('contact', now()) + durationsMs.lease
    return hasLease
      ? { index: Math.max(committed, readableAt) }
      : { error: 'no lease', retry: true }
  }
  if (command.f === 'add' || command.f === 'remove') return changeMembers(command)
  const { id } = command
  if (bug !== 'sessions-on-leader') return confirm(append(command), id)
  if (proposals.get(id)?.term !== term) proposals.set(id, { term, index: append(command) })
  return confirm(proposals.get(id).index, id)
}

function changeMembers({ id, f, name, list }) {
  const hasOpenChange = bug !== 'overlapping-changes' && findUnappliedChange()
  const isNewLeader = bug !== 'change-before-commit' && committed < readableAt
  if (hasOpenChange || isNewLeader) return { error: 'too early for a change', retry: true }
  const old = listMembers()
  const others = old.filter((member) => member !== name)
  const ownList = f === 'add' ? [...others, name] : others
  const members = bug === 'right-list' ? list : ownList
  const changed = [...members, ...old].filter((it) => members.includes(it) !== old.includes(it))
  if (changed.length === 0) return confirm(append({ id }), id)
  if (changed.length > 1) return { error: 'not a change of one member' }
  if (bug === 'right-keeps-leader' && !members.includes(self))
    return { error: 'the leader cannot leave' }
  delete peers[changed[0]]
  return confirm(append({ id, members }), id)
}

async function confirm(index, id) {
  const isApplied = (await awaitApplied(index)) && id in state.sessions
  return isApplied ? { done: state.sessions[id] } : { error: 'not committed', retry: true }
}

async function serveClient(command) {
  if (bug === 'right-local' && command.f === 'get')
    return { value: state.data[command.key] ?? null }
  command.id = `${bootId}.${++requestCount}`
  let reply
  for (let tries = 0; tries < 4; tries++) {
    if (tries > 0) await sleep(durationsMs.retry)
    if (role === 'leader') reply = await execute(command)
    else if (bug === 'right-direct') return { error: 'not the leader' }
    else reply = leader && (await call(leader, { ...command, type: 'execute' }))
    if (reply && !reply.retry) break
  }
  if (reply?.index === undefined) return reply ?? { error: 'no leader' }
  return (await awaitApplied(reply.index))
    ? { value: state.data[command.key] ?? null }
    : { error: 'behind' }
}

recover()
listen(
  { execute, erase, vote: handleVote, append: handleAppend, snapshot: handleSnapshot },
  serveClient,
)
setInterval(checkpoint, durationsMs.checkpoint)
follow(null)
commit(committed)
