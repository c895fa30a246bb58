import { describe, expect, it } from 'vitest'
import { cassandraClient } from '../../../src/entries/cassandra.ts'
import { chubbyClient, chubbyFileClient, chubbyLock } from '../../../src/entries/chubby.ts'
import { kafkaConsumer } from '../../../src/entries/kafka.ts'
import { redlock } from '../../../src/entries/redlock.ts'
import {
  zookeeperClient,
  zookeeperLock,
  zookeeperStoreClient,
} from '../../../src/entries/zookeeper.ts'

const servers = ['n1']
const unknownOption = expect.objectContaining({ code: 'unknown-option' })

describe.each([
  ['cassandraClient', cassandraClient, 'nodes'],
  ['chubbyClient', chubbyClient, 'cell'],
  ['chubbyFileClient', chubbyFileClient, 'cell'],
  ['chubbyLock', chubbyLock, 'cell'],
  ['redlock', redlock, 'instances'],
  ['zookeeperClient', zookeeperClient, 'ensemble'],
  ['zookeeperLock', zookeeperLock, 'ensemble'],
  ['zookeeperStoreClient', zookeeperStoreClient, 'ensemble'],
] as const)('%s', (name, create, otherName) => {
  it('needs its servers', () => {
    expect(() => create({} as never)).toThrow(`${name}({ servers })`)
  })

  it(`does not know the option ${otherName}`, () => {
    expect(() => create({ [otherName]: servers } as never)).toThrow(unknownOption)
    expect(() => create({ servers, [otherName]: servers } as never)).toThrow(unknownOption)
  })
})

it('kafkaConsumer does not know the option forwardTo', () => {
  const options = { topics: ['orders'], forwardTo: 'shop' }
  expect(() => kafkaConsumer(options)).toThrow(unknownOption)
})
