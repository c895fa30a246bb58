import { expect, it } from 'vitest'
import { checkClientVersion } from '../../../../src/platform/runner/distributed/redis.ts'

it('a queue needs ioredis 5.6 or later', () => {
  for (const version of ['4.28.5', '5.5.0'])
    expect(() => checkClientVersion(version)).toThrow(`got ${version}`)
  for (const version of ['5.6.0', '5.11.1', '6.0.0'])
    expect(() => checkClientVersion(version)).not.toThrow()
})
