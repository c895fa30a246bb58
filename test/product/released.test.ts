import { cpSync } from 'node:fs'
import { verify } from 'lightcone'
import 'lightcone/vitest'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import election from '../released/election.ts'
import lock from '../released/lock.ts'
import tokens from '../released/tokens.json' with { type: 'json' }

// The files in `released/` were written for or by commit 3be4b30. Never change them: a failure here
// means that users' saved failures, tokens or checkpoints do not open.

it('a matcher replays a token', () => {
  expect(lock).not.toUphold('mutual exclusion', { token: tokens.lock })
})

describe('the command line', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = new BuiltCommand()
    cpSync('test/released', command.folder, { recursive: true })
  })

  afterAll(() => command.remove())

  it('reproduces the failures that were saved', { tags: 'slow' }, async () => {
    const { out } = await command.run(['corpus', 'list', '--corpus', 'corpus', '--json'])
    const outcomes = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).outcome)
    expect(outcomes).toEqual(Array.from({ length: 4 }, () => 'reproduced'))
  })

  it.each(Object.entries(tokens))('replays the token of a failure of %s', async (_name, token) => {
    // A replay that diverges exits with 3.
    expect((await command.run(['replay', token])).code).toBe(1)
  })

  // For the second file, the release's 100,000-state threshold for parallel search was lowered to
  // keep it small.
  it.each([
    ['election.checkpoint', '1'],
    ['election-of-three-threads.checkpoint', '2'],
  ])('resumes the search in %s', { tags: 'slow' }, async (file, jobs) => {
    const { code, out } = await command.run([
      'verify',
      '--resume',
      file,
      '--jobs',
      jobs,
      '--json',
      '--budget',
      '0s',
    ])
    const { plan } = verify(election).violations[0]!
    expect(JSON.parse(out)).toMatchObject({
      states: 1_096,
      generated: 2_374,
      violations: [{ plan }],
    })
    expect(code).toBe(1)
  })

  it.each([
    [1, 'replay corpus/lock/mutual-exclusion-395e1056.json lock.ts --expect-pass'],
    [0, 'corpus prune --passing --dry-run --corpus corpus'],
    [1, 'check-history history.edn --model register --initial 0 --keys single'],
  ])('exits with %i for %s', { tags: 'slow' }, async (code, line) => {
    expect((await command.run(line.split(' '))).code).toBe(code)
  })
})
