import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type FailureRecord,
  failureFormat,
  parseFailure,
} from '../../../src/failures/replay/failure-record.ts'
import { formatFailureJson } from '../../../src/platform/corpus/failure-json.ts'

const failure: FailureRecord = {
  format: failureFormat,
  engine: '0.1.0',
  scenario: 'raft/votes-forgotten',
  property: 'election safety',
  hash: '0123456789abcdef',
  plan: {
    seed: '17',
    faults: [
      { at: 1_000, fault: { type: 'crash', node: 'n3', lasts: 100 } },
      { at: 2_000, fault: { type: 'crash', node: 'n1', lasts: 100 } },
    ],
    conditions: [],
    operations: { c1: [{ input: 1 }, { input: 2 }], c2: [] },
    network: { latency: 1_000, pins: [{ from: 'n1', to: 'n2', nth: 3, arrivals: [] }] },
    nodes: ['n1', 'n2', 'n3'],
  },
}

describe('formatFailureJson', () => {
  it('has a line for each fault, operation and pinned message', () => {
    expect(formatFailureJson(failure)).toMatchInlineSnapshot(`
      "{
        "format": "lightcone-failure/1",
        "engine": "0.1.0",
        "scenario": "raft/votes-forgotten",
        "property": "election safety",
        "hash": "0123456789abcdef",
        "plan": {
          "seed": "17",
          "faults": [
            {"at":1000,"fault":{"type":"crash","node":"n3","lasts":100}},
            {"at":2000,"fault":{"type":"crash","node":"n1","lasts":100}}
          ],
          "conditions": [],
          "operations": {
            "c1": [
              {"input":1},
              {"input":2}
            ],
            "c2": []
          },
          "network": {
            "latency": 1000,
            "pins": [
              {"from":"n1","to":"n2","nth":3,"arrivals":[]}
            ]
          },
          "nodes": ["n1","n2","n3"]
        }
      }
      "
    `)
  })

  it('round-trips any operations', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.array(fc.jsonValue())), (operations) => {
        const record = { ...failure, plan: { ...failure.plan, operations } }
        const { plan } = parseFailure(formatFailureJson(record), 'the file')
        expect(isDeepStrictEqual(plan.operations, operations)).toBe(true)
      }),
    )
  })
})
