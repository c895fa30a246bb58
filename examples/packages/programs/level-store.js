// Replaces LevelDB, a native addon, for liferaft's log: sorted keys, and writes with disk latency.
import { appendFile } from 'node:fs'

export const entries = new Map()

const logged = (change, apply, done) =>
  appendFile('changes', `${JSON.stringify(change)}\n`, (error) => {
    apply()
    done(error)
  })

export const store = () => ({
  open: (_, done) => setImmediate(done),
  put: (key, value, _, done) => logged([key, value], () => entries.set(key, value), done),
  del: (key, _, done) => logged([key], () => entries.delete(key), done),
  get: (key, _, done) =>
    setImmediate(done, entries.has(key) ? null : new Error('NotFound'), entries.get(key)),
  iterator({ gt = '', lt = '~', lte = '~', reverse, limit }) {
    const range = [...entries].filter(([key]) => key > gt && key < lt && key <= lte).sort()
    const left = (reverse ? range.reverse() : range).slice(0, limit < 0 ? undefined : limit)
    return {
      next: (done) => process.nextTick(done, null, ...(left.shift() ?? [])),
      end: process.nextTick,
    }
  },
})
