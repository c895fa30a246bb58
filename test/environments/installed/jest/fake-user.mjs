import assert from 'node:assert/strict'
import db from 'db'

const list = [new Date(1), new Map([[1, new Set()]]), Buffer.of(1), new TypeError('a')]
const row = { list, at: new Temporal.Instant(1n) }
assert.deepEqual(await db.get(), row)
await db.put(row)
