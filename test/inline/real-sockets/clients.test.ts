import { EventEmitter } from 'node:events'
import { expect, test } from 'vitest'
import { listClients } from '../../../src/inline/real-sockets/clients.ts'
import { runProgram, writeTempFile } from '../../runtime/inline-programs.ts'
import { runOnce } from '../run-once.ts'

test('only an event emitter from outside all simulations may be a real client', async () => {
  class Client extends EventEmitter {}
  const createClient = (createdBy: string) => Object.assign(new Client(), { createdBy })
  const clients = [createClient('test')]
  await runOnce(() => clients.push(createClient('inline run')))
  const program = writeTempFile(`import { Socket } from 'node:net'
    class Client extends Socket { createdBy = 'program' }
    console.log(new Client().createdBy)`)
  expect(runProgram(program)).toEqual(['program'])
  expect(listClients().filter((client) => 'createdBy' in client)).toEqual([clients[0]])
})
