import { expect, it } from 'vitest'
import { type Change, chubbyDatabase } from '../../../../src/catalogue/systems/chubby/database.ts'
import { handleCommitted } from '../../../../src/catalogue/systems/chubby/files.ts'
import { createMaster } from '../../../../src/catalogue/systems/chubby/mastership.ts'
import { resolveCellSettings } from '../../../../src/catalogue/systems/chubby/options.ts'
import type { Ctx } from '../../../../src/catalogue/systems/chubby/state.ts'
import { RecordingContext } from '../../../../src/search/verify/states/nodes/recording-context.ts'

it('an ephemeral file is deleted if its session ended while it was being created (§2.3)', () => {
  const database = chubbyDatabase.initial()
  chubbyDatabase.apply(database, { f: 'openSession', client: 'ann' })
  const request = { type: 'open', path: '/ls/local/file', create: { ephemeral: true } } as const
  const change = {
    f: 'call',
    session: 'session1',
    number: 1,
    waiting: 1,
    instance: 0,
    request,
  } as const
  const nodes = {
    c1: { kind: 'chubby', options: resolveCellSettings({}) },
    ann: { kind: 'client' },
  }
  const ctx = new RecordingContext('c1', nodes, []) as unknown as Ctx
  const proposed: Change[] = []
  const cell = {
    master: createMaster(1),
    database,
    ctx,
    propose: (next: Change) => proposed.push(next),
  }
  handleCommitted(cell, chubbyDatabase.apply(database, change), {
    type: 'call',
    call: { caller: { node: 'ann', call: 0 }, change },
  })
  expect(proposed).toEqual([{ f: 'discard', path: request.path, instance: 2 }])
})
