// The stale set of cache-aside on each kind of node. It needs two delays: the writer starts long before
// the reader, and the reader's write to the cache must then come after the writer's deletion.

import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'

export interface Register {
  get(): Promise<string | null>
  set(value: string): Promise<unknown>
}

export type Declare = (sim: Sim, name: string) => Register

export const staleMessage = 'The cache stays stale.'

export const declareFake: Declare = (sim, name) =>
  sim.fake(name, {
    value: '',
    async get() {
      return this.value
    },
    async set(value: string) {
      this.value = value
    },
  })

export function connectByHttp(name: string): Register {
  const send = async (init: RequestInit) => (await fetch(`http://${name}`, init)).text()
  return { get: () => send({}), set: (body) => send({ method: 'PUT', body }) }
}

export const declareServer: Declare = (sim, name) => {
  sim.node(name, () => {
    let value = ''
    createServer(async (request, response) => {
      if (request.method === 'PUT') value = await text(request)
      response.end(value)
    }).listen(80)
  })
  return connectByHttp(name)
}

export const checkCache =
  (declare: Declare, isFixed = false) =>
  async (sim: Sim): Promise<void> => {
    const [db, cache] = [declare(sim, 'db'), declare(sim, 'cache')]
    await db.set('old')
    async function read() {
      await sim.sleep(ms(200))
      if (await cache.get()) return
      const value = await db.get()
      await cache.set(value!)
      if (isFixed && (await db.get()) !== value) await cache.set('')
    }
    await Promise.all([read(), db.set('new').then(() => cache.set(''))])
    if ((await cache.get()) === 'old') throw new Error(staleMessage)
  }
