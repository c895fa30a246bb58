import { EventEmitter } from 'node:events'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { listClients, watchClients } from '../../../../src/real-code/inline/real-sockets/clients.ts'
import { withDeterminismGuard } from '../../../../src/simulator/simulation/determinism-guard.ts'
import { runProgram, writeTempFile } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

test('an event emitter may be a real client unless an inline run or a program created it', {
  tags: 'slow',
}, async () => {
  class Client extends EventEmitter {}
  const createClient = (createdBy: string) => Object.assign(new Client(), { createdBy })
  const clientsOfRuns = []
  await runOnce(() => clientsOfRuns.push(createClient('inline run')))
  const clients = [createClient('test'), withDeterminismGuard(() => createClient('handler'))]
  const program = writeTempFile(`import { Socket } from 'node:net'
    class Client extends Socket { createdBy = 'program' }
    console.log(new Client().createdBy)`)
  expect(runProgram(program)).toEqual(['program'])
  expect(listClients().filter((client) => 'createdBy' in client)).toEqual(clients)
})

test('only the first few emitters of a class that handlers create in a task are recorded', async () => {
  const create = () => new (class Machine extends EventEmitter {})()
  const created = withDeterminismGuard(() => Array.from({ length: 100 }, create))
  expect(listClients().filter((client) => created.includes(client))).toHaveLength(4)
  await new Promise((resolve) => setImmediate(resolve))
  const later = withDeterminismGuard(create)
  expect(listClients().includes(later)).toBe(true)
})

test.each([
  ['added', {}],
  ['replaced', { command: 'idle' }],
])(
  'clients that share objects are used exactly if a value within two fields is %s',
  async (_, fields) => {
    const index = fc.nat(7)
    const graphs = fc.array(fc.array(index, { maxLength: 2 }), { minLength: 8, maxLength: 8 })
    await fc.assert(
      fc.property(graphs, fc.uniqueArray(index), index, index, (edges, roots, queue, counter) => {
        const objects = edges.map(() => ({ count: 0, ...fields }))
        for (const [from, targets] of edges.entries())
          Object.assign(
            objects[from],
            targets.map((to) => objects[to]),
          )
        const listUsed = watchClients(roots.map((root) => objects[root]))
        objects[counter].count++
        expect(listUsed()).toEqual([])
        Object.assign(objects[queue], { command: 'flush' })
        const reaches = (from, depth) =>
          from === queue || (depth > 0 && edges[from].some((to) => reaches(to, depth - 1)))
        expect(listUsed().map((client) => objects.indexOf(client))).toEqual(
          roots.filter((root) => reaches(root, 2)),
        )
      }),
    )
  },
)
