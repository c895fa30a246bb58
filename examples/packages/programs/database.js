// NeDB behind Express. With COMPACTS, a write is acknowledged only after a compaction, which syncs.
import Datastore from '@seald-io/nedb'
import express from 'express'

const database = new Datastore({ filename: 'registers.db' })
await database.loadDatabaseAsync()

// Handle one request at a time, so that no read sees data that is not yet on disk.
let latest = Promise.resolve()
const inTurn = (handle) => (request, response) => {
  latest = latest.then(async () =>
    response.json((await handle({ _id: request.params.key }, request.body)) ?? null),
  )
}

express()
  .get(
    '/:key',
    inTurn(async (query) => (await database.findOneAsync(query))?.value),
  )
  .put(
    '/:key',
    express.text(),
    inTurn(async (query, body) => {
      await database.updateAsync(query, { ...query, value: JSON.parse(body) }, { upsert: true })
      if (process.env.COMPACTS) await database.compactDatafileAsync()
    }),
  )
  .listen(8080)
