import { randomBytes } from 'node:crypto'
import { createRequire } from 'node:module'
import { races, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'

const require = createRequire(import.meta.url)
const settings = { seeds: 3, corpus: false, diagnostics: 'off' } as const

it('RxDB 17.0.0 loses a push that is paused during its retry, and 17.2.0 does not', async () => {
  const replicate = (version: string) =>
    simulated({ ...settings, faults: [serviceFaults({ nodes: ['backend'] })] }, async (sim) => {
      const ids = new Set<string>()
      const backend = sim.fake('backend', {
        async push(rows: { newDocumentState: { id: string } }[]) {
          for (const row of rows) ids.add(row.newDocumentState.id)
          return []
        },
      })
      const env = { PACKAGE: `rxdb-${version}` }
      sim.node('app', program('./on-fakes/rxdb.mjs', { env, modules: { backend } }))
      await sim.endFaults()
      await sim.sleep(seconds(30))
      expect([...ids]).toEqual(['note'])
    })
  await expect(replicate('17.0.0')).rejects.toThrow(/expected \[\] to.*`push` #1 from app/s)
  await replicate('17.2.0')
})

it('LangGraph 1.4.7 starts a step before its checkpoint is stored, and 1.4.8 does not', async () => {
  let chargeCount = 0
  const order = (version: string) =>
    simulated({ ...settings, faults: [serviceFaults({ nodes: ['store'] })] }, async (sim) => {
      const log: string[] = []
      const store = sim.fake('store', {
        saveCheckpoint: async (stage: string) => log.push(stage),
        charge: async () => log.push('charge'),
      })
      const env = { PACKAGE: `langgraph-${version}` }
      sim.node('agent', program('./on-fakes/langgraph.mjs', { env, modules: { store } }))
      await sim.endFaults()
      if (!log.includes('charge')) return
      chargeCount++
      expect(log).toContain('reserved')
    })
  await order('1.4.8')
  expect(chargeCount).toBeGreaterThan(0)
  await expect(order('1.4.7')).rejects.toThrow(
    /to include 'reserved'.*`saveCheckpoint` #\d from agent/s,
  )
})

function bookTwice(file: string, specifier: string, createExports: () => object) {
  return simulated({ ...settings, faults: [races()] }, async (sim) => {
    const modules = { [specifier]: sim.fake('db', createExports()) }
    const nodes = ['a', 'b'].map((name) => sim.node(name, program(file, { modules })))
    await sim.endFaults()
    expect(nodes.map(({ value }) => value?.outcome).sort()).toEqual(['booked', 'taken'])
  })
}

it("a fake can export the AWS SDK's own commands and errors", () => {
  const sdk = require('@aws-sdk/client-dynamodb')
  return bookTwice('./on-fakes/dynamodb.cjs', '@aws-sdk/client-dynamodb', () => {
    const ids = new Set<string>()
    class DynamoDBClient {
      async send(command: { input: { Item: { id: { S: string } } } }) {
        expect(command).toBeInstanceOf(sdk.PutItemCommand)
        const id = command.input.Item.id.S
        if (ids.has(id)) throw new sdk.ConditionalCheckFailedException({ $metadata: {} })
        ids.add(id)
      }
    }
    return { ...sdk, DynamoDBClient }
  })
})

it("a fake can export MongoDB's own ids and errors", () => {
  const mongodb = require('mongodb')
  class ObjectId extends mongodb.ObjectId {
    constructor(id = randomBytes(12)) {
      super(id)
    }
  }
  return bookTwice('./on-fakes/mongodb.mjs', 'mongodb', () => {
    const rows: { _id: ObjectId }[] = []
    const collection = {
      async insertOne(row: object) {
        if (rows.length > 0) throw new mongodb.MongoServerError({ code: 11_000 })
        rows.push(Object.assign(row, { _id: new ObjectId() }))
      },
      async *find({ _id }: { _id: ObjectId }) {
        yield* rows.filter((row) => row._id.equals(_id))
      },
    }
    class MongoClient {
      async connect() {
        return this
      }
      db() {
        return { collection: () => collection }
      }
    }
    return { ...mongodb, MongoClient, ObjectId }
  })
})
