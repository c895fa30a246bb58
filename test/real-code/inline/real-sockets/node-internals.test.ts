import { EventEmitter } from 'node:events'
import { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { listMissingInternals } from '../../../../src/real-code/inline/real-sockets/node-internals.ts'
import { missingInternals } from '../../../../src/real-code/inline/real-sockets/write-guard.ts'
import { runOnce } from '../run-once.ts'

test.each([
  ['socket._writeGeneric', Socket.prototype, '_writeGeneric', undefined],
  ['socket._writeGeneric', Socket.prototype, '_writev', () => {}],
  ['tlsSocket._start', TLSSocket.prototype, '_start', undefined],
  ['EventEmitter.init', EventEmitter, 'init', undefined],
  ['process._getActiveHandles', process, '_getActiveHandles', undefined],
])('a runtime that lacks or bypasses %s is noticed', (member, owner, key, replacement) => {
  const original = owner[key]
  owner[key] = replacement
  const missing = listMissingInternals()
  owner[key] = original
  expect(missing).toContain(member)
  expect(listMissingInternals()).toEqual([])
})

test('no test runs where the guard would not work', async () => {
  missingInternals.push('socket._writeGeneric')
  onTestFinished(() => missingInternals.pop())
  await expect(runOnce(() => {})).rejects.toMatchObject({ code: 'unsupported-feature' })
})
