import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { simulated } from 'lightcone/inline'
import { test } from 'vitest'
import { createPacer, isJob, log } from './processes.mjs'

if (isJob) log('server', spawn('sleep', ['600']).pid)

test('is endless', ({ signal }) => {
  // As at a timeout, but at the moment that the outer test chooses.
  Object.defineProperty(signal, 'aborted', { get: () => existsSync('log/timeout') })
  const pace = createPacer('endless')
  return simulated({ seeds: 1e9 }, () => {
    if (pace() === 3 && isJob) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })
})

test('keeps the first process alive', () => sleep(600_000))
