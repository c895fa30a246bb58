// After a lost connection, a server reads the missed events from its store, and only then subscribes
// the client again.

import { connect, createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { check, sleep } from './store.mjs'

const retry = (work) => work().catch(() => sleep(1000).then(() => retry(work)))

class Log {
  last = 0
  async append(id) {
    this.last = Math.max(this.last, id)
  }
  async count() {
    return this.last
  }
  async after(id) {
    return Array.from({ length: this.last - id }, (_, i) => id + i + 1)
  }
}

export async function checkResumption(sim, isFixed) {
  const log = sim.fake('log', new Log())
  sim.node('server', () => {
    const listeners = new Set()
    createServer((socket) =>
      socket
        .on('error', () => {})
        .once('data', async (last) => {
          const send = (id) => socket.write(`${id}\n`)
          if (`${last}` === 'undefined') return listeners.add(send) // a new client
          const early = []
          const keep = (id) => early.push(id)
          if (isFixed) listeners.add(keep)
          const missed = await retry(() => log.after(Number(last)))
          for (const id of [...missed, ...early]) send(id)
          listeners.delete(keep)
          listeners.add(send)
        }),
    ).listen(80)
    async function publish() {
      await sleep(5000)
      for (let id = (await retry(() => log.count())) + 1; id <= 6; id++) {
        await retry(() => log.append(id))
        for (const send of listeners) send(id)
        await sleep(700)
      }
    }
    publish()
  })
  const seen = []
  function listen() {
    const socket = connect(80, 'server')
      .on('error', () => {})
      .on('close', () => setTimeout(listen, 1000))
    socket.write(`${seen.at(-1)}`)
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (id) => Number(id) > (seen.at(-1) ?? 0) && seen.push(Number(id)))
  }
  listen()
  await sleep(10_000)
  await sim.endFaults()
  check(
    seen.every((id, index) => id === seen[0] + index),
    'an event was skipped',
  )
}
