// A hash ring with majority quorums, read repair and tombstones, which moves its data when a server
// joins or leaves. The first member runs each change. COPIES is 1 or 3, and BUG switches one mistake
// on. In the variant `right-exits`, a server ends its process once it knows that it has left. In
// `right-gives-up` and `sent-keys-skipped`, a change is given up if its copies take too long.
import fs from 'node:fs'
import { replaceFile } from './files.mjs'
import { call, listen } from './wire.mjs'

const { SELF: self, SERVERS, BUG: bug, COPIES } = process.env
const copyCount = Number(COPIES)
const recordsPerBatch = 4
const durationsMs = {
  batch: 20,
  retry: 100,
  announcement: 100,
  exit: 50,
  tombstone: 500,
  change: 1000,
}
const known = SERVERS.split(',')

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

/** During a change, `ring.next` has the new members. A record whose value is null is a tombstone. */
let { ring, data } = fs.existsSync('db.json')
  ? JSON.parse(fs.readFileSync('db.json', 'utf8'))
  : { ring: { epoch: known.includes(self) ? 0 : -1, members: known }, data: {} }
let isMoving = false
/** For the bug `pending-forgotten`. */
let forgottenEpoch
/** For the bug `change-expires`. */
let adoptedAt = Date.now()
/** For the bug `sent-keys-skipped`. */
const sentKeys = new Set()
const givesUp = bug === 'right-gives-up' || bug === 'sent-keys-skipped'

// Placement

function hash(text) {
  let value = 2166136261
  for (const letter of text + text)
    value = Math.imul(value ^ (value >>> 15) ^ letter.charCodeAt(0), 2654435761)
  return value >>> 0
}

function listOwners(key, servers) {
  const position = hash(key)
  const measure = (name) =>
    Math.min(...['a', 'b', 'c', 'd'].map((point) => (hash(name + point) - position) >>> 0))
  return servers.toSorted((a, b) => measure(a) - measure(b)).slice(0, copyCount)
}

// Storage

const save = () => replaceFile('db.json', JSON.stringify({ ring, data }))

function isNewer(a, b) {
  return !b || a.version > b.version || (a.version === b.version && a.writer > b.writer)
}

function store(records) {
  const fresh = records.filter((record) => isNewer(record, data[record.key]))
  for (const record of fresh) data[record.key] = { ...record, storedAt: Date.now() }
  if (fresh.length > 0) save()
  return {}
}

/** With one copy of each key, no other server can bring a deleted value back. */
function dropTombstones() {
  const old = Object.values(data).filter(
    ({ value, storedAt }) => value === null && Date.now() - storedAt > durationsMs.tombstone,
  )
  if (ring.next || old.length === 0) return
  for (const { key } of old) delete data[key]
  save()
}

function adopt(other) {
  if (!(other?.epoch > ring.epoch)) return {}
  ring = other
  adoptedAt = Date.now()
  for (const key of Object.keys(data))
    if (bug !== 'old-copies-kept' && !listOwners(key, ring.members).includes(self)) delete data[key]
  save()
  if (bug === 'right-exits' && ring.left === self)
    setTimeout(() => isMoving || process.exit(0), durationsMs.exit)
  return {}
}

// Quorums

/** Refuses a request that was routed by an older ring. */
const fence = (handler) => (request) => {
  adopt(request.ring)
  if (bug === 'join-unfenced') return { ...handler(request), ring }
  return request.ring.epoch < ring.epoch ? { refused: true, ring } : handler(request)
}

const handlers = {
  load: fence(({ key }) => ({ record: data[key] })),
  store: fence(({ records }) => store(records)),
  dump: fence(() => ({ records: Object.values(data) })),
  announce: (request) => adopt(request.ring),
  copy({ epoch, records }) {
    if (bug === 'late-copy-overwrites') for (const { key } of records) delete data[key]
    if (epoch === ring.epoch || bug === 'late-copy-overwrites') return store(records)
    return bug === 'refused-copy-acked' ? {} : { refused: true }
  },
  change,
}

async function ask(name, message) {
  const reply = name === self ? await handlers[message.type](message) : await call(name, message)
  adopt(reply?.ring)
  if (bug === 'pending-forgotten' && !reply && !ring.members.includes(name))
    forgottenEpoch = ring.epoch
  return reply?.refused ? null : reply
}

/** Resolves with the replies once those who have replied suffice, or with null. */
function gather(names, message, suffices) {
  const replies = new Map()
  let openCount = names.length
  return new Promise((resolve) => {
    for (const name of names)
      ask(name, message).then((reply) => {
        if (reply) replies.set(name, reply)
        if (suffices([...replies.keys()])) resolve([...replies.values()])
        if (--openCount === 0) resolve(null)
      })
  })
}

/** During a change, a request needs a majority of the old owners and one of the new. */
function askOwners(key, message) {
  const hasExpired = bug === 'change-expires' && Date.now() - adoptedAt > durationsMs.change
  const hasNext = ring.next && forgottenEpoch !== ring.epoch && !hasExpired
  const lists = hasNext ? [ring.members, ring.next] : [ring.members]
  const groups = lists.map((servers) => listOwners(key, servers))
  return gather([...new Set(groups.flat())], { ...message, ring }, (replied) =>
    groups.every(
      (group) => 2 * group.filter((name) => replied.includes(name)).length > group.length,
    ),
  )
}

async function serveClient({ f, key, value = null, name }) {
  if (f === 'add' || f === 'remove')
    return (await ask(ring.members[0], { type: 'change', f, name, ring })) ?? { error: 'no reply' }
  const load = () => askOwners(key, { type: 'load', key })
  const records = ((await load()) ?? (await load()))?.map(({ record }) => record)
  if (!records) return { error: 'no quorum' }
  let record = records.reduce((best, other) => (other && isNewer(other, best) ? other : best))
  if (f !== 'get') {
    const writer = Math.random().toString(36).slice(2, 8)
    record = { key, value, version: (record?.version ?? 0) + 1, writer }
  }
  const isSettled = !record || records.every((other) => !isNewer(record, other))
  if (!isSettled && !(await askOwners(key, { type: 'store', records: [record] })))
    return { error: 'no quorum' }
  return f === 'get' ? { value: record?.value ?? null } : { done: true }
}

// Changes of the ring

async function retry(attempt) {
  for (;;) {
    const result = await attempt()
    if (result) return result
    await sleep(durationsMs.retry)
  }
}

const announce = (name) => ask(name, { type: 'announce', ring })

function announceToAll(names) {
  return Promise.race([Promise.all(names.map(announce)), sleep(durationsMs.announcement)])
}

async function copyTo(name, records, epoch) {
  while (records.length > 0) {
    const message = { type: 'copy', epoch, records: records.splice(0, recordsPerBatch) }
    await retry(async () => {
      if (givesUp && ring.epoch === epoch && Date.now() - adoptedAt > durationsMs.change)
        adopt({ epoch: epoch + 1, members: ring.members })
      if (givesUp && ring.epoch !== epoch) return true
      const reply = await ask(name, message)
      if (!reply) await announce(name)
      else if (bug === 'sent-keys-skipped') for (const { key } of message.records) sentKeys.add(key)
      return reply
    })
    await sleep(durationsMs.batch)
  }
}

async function rebalance() {
  isMoving = true
  const { epoch, members, next } = ring
  const all = [...new Set([...members, ...next])]
  await announceToAll(all)
  // The replies must include a majority of the old owners of every key.
  const sources = bug === 'joiner-counts-itself' ? all : members
  const needed = members.length - ((copyCount - 1) >> 1)
  const dumps = await retry(() =>
    gather(sources, { type: 'dump', ring }, (replied) => replied.length >= needed),
  )
  const newest = new Map()
  for (const record of dumps.flatMap(({ records }) => records))
    if (!sentKeys.has(record.key) && isNewer(record, newest.get(record.key)))
      newest.set(record.key, record)
  const listGained = (name) =>
    [...newest.values()].filter(
      ({ key }) => listOwners(key, next).includes(name) && !listOwners(key, members).includes(name),
    )
  await Promise.all(next.map((name) => copyTo(name, listGained(name), epoch)))
  if (ring.epoch === epoch) sentKeys.clear()
  adopt({ epoch: epoch + 1, members: next, left: members.find((name) => !next.includes(name)) })
  await announceToAll(all)
  isMoving = false
}

async function change({ f, name, ring: seen }) {
  adopt(seen)
  if (ring.members[0] !== self) return { error: 'not the first member', ring }
  if (ring.next || isMoving) return { error: 'another change is in progress' }
  if (ring.members.includes(name) !== (f === 'add')) {
    const others = ring.members.filter((member) => member !== name)
    const next = f === 'add' ? [...others, name] : others
    adopt({ epoch: ring.epoch + 1, members: ring.members, next })
    await rebalance()
    if (ring.members.includes(name) !== (f === 'add')) return { error: 'the change was given up' }
  }
  const replies = await Promise.all(ring.members.map(announce))
  return replies.every(Boolean) ? { done: true } : { error: 'a member does not know yet' }
}

listen(handlers, serveClient)
if (copyCount === 1) setInterval(dropTombstones, durationsMs.tombstone)
if (ring.next && ring.members[0] === self) rebalance()
