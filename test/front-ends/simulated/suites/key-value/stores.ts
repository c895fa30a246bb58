// Small stores as async code, and the options with which the tests check them.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ms } from 'lightcone'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { onTestFinished } from 'vitest'
import { catchFailure } from '../../../../real-code/inline/run-once.ts'

export const check = (adapter, options = {}) =>
  checkConformance('key-value', adapter, { corpus: false, seeds: 7, ...options })

/** Returns the error of a check, without shrinking. */
export const fail = (adapter, options = {}) =>
  catchFailure(check(adapter, { budget: 0, ...options }))

export const only = (...faults: string[]) => ({ seeds: faults.length, swarm: { faults } })

export function createCorpus(): string {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-store-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  return corpus
}

const missing = { version: 0, value: null }
const isNewer = (a, b) => (a.version === b.version ? a.value > b.value : a.version > b.version)

function createTable(node, isDurable = true) {
  const entries = node.load('entries') ?? {}
  const load = (key) => entries[key] ?? missing
  const store = (key, entry) => {
    if (!isNewer(entry, load(key))) return
    entries[key] = entry
    if (isDurable) node.save('entries', entries)
  }
  return { entries, load, store }
}

const requests = {
  put: (store, key, value) => store.put(key, value),
  get: (store, key) => store.get(key),
}

/** Reads and writes a majority. It is linearizable if its reads also write back. */
export function createQuorumStore({ writesBack = true, isDurable = true, quorum = 0 } = {}) {
  const start = (node, { nodes, peers }) => {
    const table = createTable(node, isDurable)
    const handle = ({ key, entry }) => (entry ? table.store(key, entry) : table.load(key)) ?? null
    node.onMessage(handle)
    const callQuorum = (message) =>
      new Promise<(typeof missing)[]>((resolve) => {
        const replies = [handle(message)]
        const add = (reply) =>
          replies.push(reply) === (quorum || (nodes.length >> 1) + 1) && resolve(replies)
        for (const peer of peers) node.call(peer, message, Infinity).then(add)
      })
    const findNewest = async (key) =>
      (await callQuorum({ key })).reduce((a, b) => (isNewer(a, b) ? a : b))
    return {
      async put(key, value) {
        await callQuorum({ key, entry: { version: (await findNewest(key)).version + 1, value } })
      },
      async get(key) {
        const entry = await findNewest(key)
        if (writesBack) await callQuorum({ key, entry })
        return entry.value
      },
    }
  }
  return { start, ...requests }
}

/** Answers from its own copy. The last writer wins by the wall clock. */
export function createGossipStore(bug?: 'no repair' | 'first writer wins') {
  const start = (node, { peers }) => {
    const table = createTable(node)
    const gossip = (entries) => peers.map((peer) => node.send(peer, entries))
    node.onMessage((entries) => Object.keys(entries).map((key) => table.store(key, entries[key])))
    if (bug !== 'no repair') setInterval(() => gossip(table.entries), 2_000)
    return {
      put(key, value) {
        table.store(key, {
          version: bug === 'first writer wins' ? 1 / Date.now() : Date.now(),
          value,
        })
        gossip({ [key]: table.load(key) })
      },
      get: (key) => table.load(key).value,
    }
  }
  return { start, ...requests }
}

/** Keeps one copy of each key, on n1 or on its shard. The other servers refuse it. */
export function createSingleCopyStore({ isSharded = false, startUpMs = 0 } = {}) {
  const start = async (node, { nodes }) => {
    await new Promise((resolve) => setTimeout(resolve, startUpMs))
    const get = (key) => {
      const owner = nodes[isSharded ? key.charCodeAt(key.length - 1) % nodes.length : 0]
      if (owner !== node.name) throw new Error(`ask ${owner}`)
      return node.load(key)
    }
    const put = (key, value) => {
      get(key)
      node.save(key, value)
    }
    return { get, put }
  }
  const cas = (store, key, from, to) => {
    const isEqual = store.get(key) === from
    if (isEqual) store.put(key, to)
    return isEqual
  }
  return { start, ...requests, cas }
}

/** A program that keeps one file for each key on n1. */
export function createFileStore(env) {
  const send = async (host, path) => {
    const response = await fetch(`http://${host}/${path}`)
    if (response.status === 503) throw new Error('refused')
    return (await response.json()).value
  }
  return {
    program: () => program('./file-server.mjs', { env }),
    put: (host, key, value) => send(host, `${key}/${value}`),
    get: (host, key) => send(host, key),
  }
}

/** A router in front of shards, which learns of them in `setup`. */
export function createRoutedStore(setupMs = 0) {
  let members: readonly string[]
  return {
    server(node) {
      members = []
      node.onMessage((request) =>
        node
          .call(members[request.key.length % members.length], request, ms(300))
          .catch(() => 'down'),
      )
    },
    start(node) {
      node.onMessage(({ key, value }) => (value ? node.save(key, value) : node.load(key)) ?? null)
      const send = async (key, value) => {
        const reply = await node.call('server', { key, value })
        if (reply === 'down') throw new Error('the shard is down')
        return reply
      }
      return { put: send, get: send }
    },
    async setup(hosts) {
      await new Promise((resolve) => setTimeout(resolve, setupMs))
      members = hosts
    },
    ...requests,
  }
}
