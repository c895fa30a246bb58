// Failing tests, one for each front end. A test of this project runs them and reads their output.

import 'lightcone/vitest'
import assert from 'node:assert'
import { createServer } from 'node:http'
import { scenario } from 'lightcone'
import { check } from 'lightcone/fast-check'
import { program } from 'lightcone/host'
import { checkConformance, simulated } from 'lightcone/inline'
import { testSuite } from 'lightcone/vitest'
import { describe, expect, test } from 'vitest'
import { complaint, ordinaryMessage, select } from './routes.mjs'
import logins, { unchecked } from './scenario.mjs'

async function sendRequests(host) {
  for (const { path, ...options } of select('request'))
    await (await fetch(`http://${host}${path}`, { method: 'POST', ...options })).text()
}

/** A test runner prints its message, its stack, the difference of its values and its cause. */
function fail() {
  const error = new assert.AssertionError({ message: complaint, actual: [complaint], expected: [] })
  throw Object.assign(error, { cause: new Error(complaint) })
}

test('toUphold', () => expect(logins).toUphold({ seeds: 1 }))

describe('testSuite', () => testSuite(logins, { seeds: 1 }))

test('check with a property', () => check(logins, { runs: 1, seed: 1 }))

test('check with assert', () => check(scenario(unchecked), { runs: 1, seed: 1, assert: fail }))

test('simulated', () =>
  simulated({ seeds: 1, corpus: false }, async (sim) => {
    const reply = (request, response) => request.resume().on('end', () => response.end('ok'))
    sim.node('auth', () => createServer(reply).listen(80))
    const ledger = sim.node('ledger-1', (node) => {
      node.onMessage(() => 'ok')
      return {}
    })
    await sendRequests('auth')
    for (const message of [...select('message'), ordinaryMessage])
      await sim.call('ledger-1', message)
    await ledger.run((state) => Object.assign(state, ...select('state')))
    for (const line of select('log')) console.log(line)
    fail()
  }))

test('checkConformance', () =>
  checkConformance(
    'key-value',
    {
      program: () => program('./service.mjs'),
      async put(host) {
        await sendRequests(host)
        await fetch(`http://${host}/fail`)
      },
      get: async () => null,
    },
    { corpus: false },
  ))
