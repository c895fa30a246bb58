import assert from 'node:assert/strict'
import db from 'db'

const row = { list: [new Date(1), new Map([[1, new Set()]]), Buffer.of(1), new TypeError('a')] }
assert.deepEqual(await db.get(), row)
await db.put(row)
