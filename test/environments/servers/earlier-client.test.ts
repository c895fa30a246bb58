import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'

it.each([
  ['ioredis', 'tcp'],
  ['ioredis', 'unix'],
  ['postgres.js', 'tcp'],
])('blocks a client of %s over %s from before lightcone was loaded', (...args) => {
  const script = `${import.meta.dirname}/earlier-client.mjs`
  const options = { encoding: 'utf8', timeout: 60_000 } as const
  const { stdout, stderr } = spawnSync(process.execPath, [script, ...args], options)
  expect(stdout, stderr).toBe('blocked')
})
