// Runs two steps with synchronous durability: the second must wait for the first one's checkpoint.

import store from 'store'

const { Annotation, END, MemorySaver, START, StateGraph } = await import(process.env.PACKAGE)

// A failed checkpoint is also an unhandled rejection.
process.on('unhandledRejection', () => {})

class StoreSaver extends MemorySaver {
  async put(config, checkpoint, metadata) {
    await store.saveCheckpoint(checkpoint.channel_values.stage)
    return super.put(config, checkpoint, metadata)
  }
}

const graph = new StateGraph(Annotation.Root({ stage: Annotation() }))
  .addNode('reserve', () => ({ stage: 'reserved' }))
  .addNode('charge', async () => {
    await store.charge()
    return { stage: 'charged' }
  })
  .addEdge(START, 'reserve')
  .addEdge('reserve', 'charge')
  .addEdge('charge', END)
  .compile({ checkpointer: new StoreSaver() })

await graph
  .invoke({ stage: 'new' }, { configurable: { thread_id: 'order' }, durability: 'sync' })
  .catch(console.error)
