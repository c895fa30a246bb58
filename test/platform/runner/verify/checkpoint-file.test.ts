import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import {
  type CheckpointHeader,
  readCheckpoint,
  readCheckpointHeader,
  requireSameSearch,
  writeCheckpoint,
} from '../../../../src/platform/runner/verify/checkpoint-file.ts'
import type { SearchState } from '../../../../src/platform/runner/verify/parallel-search.ts'

const folder = mkdtempSync(join(tmpdir(), 'lightcone-checkpoint-'))
const path = join(folder, 'search.checkpoint')
afterAll(() => rmSync(folder, { recursive: true }))

const header: CheckpointHeader = {
  engine: '0.1.0',
  scenario: 'raft/large',
  source: 'abc',
  seed: '1',
  reductions: 'symmetry, idle',
  took: 61_000,
  states: 3,
}

const ints = (...items: number[]) => new Int32Array(items)

const state: SearchState = {
  levels: {
    violations: [],
    reached: [{ property: 'elected', message: '', depth: 1, states: [{ high: -1, low: 7 }] }],
    generated: 9,
    states: 3,
    queued: 1,
    ends: 0,
    handlerRuns: 4,
    levels: [1, 2],
    depth: 1,
    level: 1,
    isLevelDone: false,
  },
  parts: [
    {
      high: ints(1, -2, 3),
      low: ints(4, 5, -6),
      parents: ints(-1, 0, 0),
      parentHigh: ints(1),
      parentLow: ints(4),
      waiting: [
        {
          // Values that JSON cannot represent.
          definitions: [
            {
              numbers: [2],
              values: [{ bytes: new Uint8Array([1, 2]), none: undefined, least: -0 }],
            },
            { numbers: [], values: [] },
          ],
          current: ints(),
          next: ints(2, 2, 3, -6, 2, 0),
          sleepSets: ints(5),
        },
      ],
      violations: [],
      reached: [],
    },
  ],
}

function changed(change: (bytes: Buffer) => Buffer): string {
  writeCheckpoint(path, header, state)
  const other = join(folder, 'changed.checkpoint')
  writeFileSync(other, change(readFileSync(path)))
  return other
}

describe('checkpoints', () => {
  it('round-trip the search state and header', () => {
    writeCheckpoint(path, header, state)
    expect(readCheckpoint(path)).toEqual(state)
    expect(readCheckpointHeader(path)).toMatchObject(header)
    expect(existsSync(`${path}.unfinished`)).toBe(false)
  })

  it('keep the previous file if writing fails', () => {
    const nowhere = join(folder, 'nowhere', 'search.checkpoint')
    expect(() => writeCheckpoint(nowhere, header, state)).toThrow(
      /but its folder does not exist after 0 bytes \(ENOENT: .*no file was written/,
    )
    writeCheckpoint(path, header, state)
    const cyclic = { ...state, levels: { ...state.levels, violations: [() => 0] as never } }
    expect(() => writeCheckpoint(path, header, cyclic)).toThrow(/could not be cloned/)
    expect(readCheckpoint(path)).toEqual(state)
  })

  it('are rejected if truncated, corrupt, of another layout, or not a checkpoint', () => {
    const truncated = changed((bytes) => bytes.subarray(0, bytes.length - 5))
    expect(() => readCheckpoint(truncated)).toThrow(/as it was written, but it is truncated/)
    const corrupted = changed((bytes) => {
      bytes[bytes.length - 40]! ^= 1
      return bytes
    })
    expect(() => readCheckpoint(corrupted)).toThrow(/but its checksum does not match/)
    const newer = changed((bytes) =>
      Buffer.from(bytes.toString('latin1').replace('"version":2', '"version":9'), 'latin1'),
    )
    expect(() => readCheckpointHeader(newer)).toThrow(/to be of layout 2 \([LB]E\), got 9/)
    const none = changed(() => Buffer.from('export default 1\n'))
    expect(() => readCheckpointHeader(none)).toThrow(
      /to be a checkpoint that --checkpoint has written/,
    )
    expect(() => readCheckpointHeader(join(folder, 'gone'))).toThrow(/which is not there/)
    expect(() => readCheckpointHeader(folder)).toThrow(/which is a folder/)
  })

  it.each([
    ['engine', /the version of lightcone differs: '0\.1\.0', not 'other'/],
    ['scenario', /the scenario differs: 'raft\/large', not 'other'/],
    ['source', /the code of the scenario and what it imports, its bounds included, differs/],
    ['reductions', /the set of reductions differs: 'symmetry, idle', not 'other'/],
    ['seed', /the seed differs: '1', not 'other'/],
  ] as const)('are rejected for a search with a different %s', (name, message) => {
    expect(() => requireSameSearch(path, header, { ...header, [name]: 'other' })).toThrow(message)
    expect(() => requireSameSearch(path, header, { ...header })).not.toThrow()
  })
})
