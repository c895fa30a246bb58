// A replica for each suite, on any transport. SYSTEM selects it.

import fs from 'node:fs'
import { RaftLog } from './raft-log.mjs'
import { encodings } from './traffic-encodings.mjs'
import { transports } from './traffic-transports.mjs'

const { HOSTNAME: id, NODES, SYSTEM, TRANSPORT, ENCODING } = process.env
const { listen, connect } = transports[TRANSPORT](encodings[ENCODING])
const peers = NODES.split(',').filter((node) => node !== id)
const clients = new Map(peers.map((peer) => [peer, connect(peer)]))
const call = (peer, name, value) => clients.get(peer).call(name, value)

function sync(path) {
  const file = fs.openSync(path)
  fs.fsyncSync(file)
  fs.closeSync(file)
}

function save(state) {
  fs.writeFileSync('state.tmp', JSON.stringify(state))
  sync('state.tmp')
  fs.renameSync('state.tmp', 'state.json')
  sync('.')
}

const saved = fs.existsSync('state.json') && JSON.parse(fs.readFileSync('state.json', 'utf8'))

function createSet() {
  const items = new Set(saved || [])
  const add = (added) => {
    if (added.some((item) => !items.has(item))) save([...new Set([...items, ...added])])
    for (const item of added) items.add(item)
    return true
  }
  setInterval(() => peers.map((peer) => call(peer, 'add', [...items]).catch(() => {})), 300)
  return { add, submit: (item) => add([item]), read: () => [...items] }
}

/**
 * The items of a store's log are unique: `key=value`, or `key==id` for a deletion. `lookUp` may be
 * stale, and `get` is not.
 */
class Store extends RaftLog {
  lookUp(key) {
    const item = this.read().findLast((each) => each.startsWith(`${key}=`))
    return { value: item?.split('=')[1] || null }
  }

  async get(key) {
    if (this.role !== 'leader') return false
    // Either confirms the leadership, and commits all earlier entries.
    await (this.entries.at(-1)?.term === this.term ? this.replicate() : this.submit('no-op'))
    return this.lookUp(key)
  }
}

const replica = SYSTEM === 'sync' ? createSet() : new Store({ id, peers, call, save, saved })
listen((name, value) => replica[name](value))
