// Pushes one note to a backend. After an error, it pauses the replication for a while.

import backend from 'backend'

const { createRxDatabase } = await import(`${process.env.PACKAGE}/plugins/core`)
const { replicateRxCollection } = await import(`${process.env.PACKAGE}/plugins/replication`)
const { getRxStorageMemory } = await import(`${process.env.PACKAGE}/plugins/storage-memory`)

const database = await createRxDatabase({
  name: 'app',
  storage: getRxStorageMemory(),
  multiInstance: false,
})
const properties = { id: { type: 'string', maxLength: 10 } }
const { notes } = await database.addCollections({
  notes: { schema: { version: 0, primaryKey: 'id', type: 'object', properties, required: ['id'] } },
})
const replication = replicateRxCollection({
  collection: notes,
  replicationIdentifier: 'backend',
  retryTime: 1_000,
  push: { handler: (rows) => backend.push(rows) },
  // Without this, 17.0.0 has a second bug: it does not resume at all.
  pull: { handler: async () => ({ documents: [] }) },
})
replication.error$.subscribe(async () => {
  await replication.pause()
  setTimeout(() => replication.start(), 5_000)
})
await notes.insert({ id: 'note' })
