import { describe, expect, it } from 'vitest'
import {
  type AnomalyName,
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  findStrongest,
  findWeakest,
  forbids,
  impliedAnomalies,
  listRelevantOrders,
  modelsRuledOutBy,
  parseConsistencyModel,
} from '../../../../src/simulator/checkers/isolation/consistency-model.ts'

const boundary = (...anomalies: AnomalyName[]) =>
  [...findWeakest(modelsRuledOutBy(anomalies))].sort()

const FROM_CONSISTENT_VIEW: ConsistencyModel[] = [
  'consistent-view',
  'forward-consistent-view',
  'serializable',
  'snapshot-isolation',
  'strict-serializable',
  'strong-session-serializable',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
  'update-serializable',
]

const FROM_READ_ATOMIC: ConsistencyModel[] = [
  'causal',
  'parallel-snapshot-isolation',
  'prefix',
  'read-atomic',
  'serializable',
  'snapshot-isolation',
  'strict-serializable',
  'strong-session-serializable',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
  'update-atomic',
]

describe('the models that an anomaly rules out (as in Elle)', () => {
  it('are all models, for a cyclic version order', () => {
    expect(modelsRuledOutBy(['cyclic-versions'])).toEqual(CONSISTENCY_MODELS)
    expect(boundary('cyclic-versions')).toEqual(['read-uncommitted'])
    expect(boundary('G0')).toEqual(['read-uncommitted'])
  })

  it.each<[AnomalyName, ConsistencyModel[]]>([
    ['G1a', ['read-committed']],
    ['G1b', ['read-committed']],
    ['G1c', ['read-committed']],
    ['dirty-update', ['read-committed']],
    ['incompatible-order', ['read-committed']],
    ['future-read', ['read-committed']],
    ['internal', ['read-atomic']],
    ['lost-update', ['cursor-stability', 'update-atomic']],
    ['G-single', ['consistent-view', 'repeatable-read']],
    ['G-nonadjacent', ['repeatable-read', 'snapshot-isolation']],
    ['G2-item', ['repeatable-read']],
    ['G1c-process', ['strong-session-read-committed']],
    ['G-single-process', ['strong-session-snapshot-isolation']],
    ['G2-item-process', ['strong-session-serializable']],
    ['G0-realtime', ['strong-read-uncommitted']],
    ['G-single-realtime', ['strong-snapshot-isolation']],
    ['G2-item-realtime', ['strict-serializable']],
  ])('for %s start at %j', (anomaly, models) => {
    expect(boundary(anomaly)).toEqual(models)
  })

  it('for an internal inconsistency are read atomic and stronger', () => {
    expect([...modelsRuledOutBy(['internal'])].sort()).toEqual(FROM_READ_ATOMIC)
  })

  it('for read skew are repeatable read, and consistent view and stronger', () => {
    expect([...modelsRuledOutBy(['G-single'])].sort()).toEqual(
      [...FROM_CONSISTENT_VIEW, 'repeatable-read'].sort(),
    )
  })

  it('are none if there is no anomaly', () => {
    expect(modelsRuledOutBy([])).toEqual([])
  })

  it('include every model stronger than one that is ruled out', () => {
    const serializable = CONSISTENCY_MODELS.filter(
      (model) => !forbids('serializable', 'G2-item-realtime') && model,
    )
    expect(serializable).toHaveLength(CONSISTENCY_MODELS.length)
    expect(forbids('serializable', 'G2-item-realtime')).toBe(false)
    expect(forbids('strict-serializable', 'G0')).toBe(true)
    expect(forbids('read-committed', 'internal')).toBe(false)
  })
})

describe('the anomalies', () => {
  it('under session order imply those under real-time order', () => {
    expect(impliedAnomalies(['G-single-process'])).toContain('G-single-realtime')
    expect(impliedAnomalies(['G-single-realtime'])).not.toContain('G-single-process')
  })

  it('with one anti-dependency imply those with any number', () => {
    expect([...impliedAnomalies(['G-single'])]).toEqual(
      expect.arrayContaining(['G-nonadjacent', 'G2-item']),
    )
  })
})

describe('the models', () => {
  it("are looked up by their common names or by Adya's", () => {
    expect(parseConsistencyModel('snapshot-isolation')).toBe('snapshot-isolation')
    expect(parseConsistencyModel('PL-2.99')).toBe('repeatable-read')
    expect(parseConsistencyModel('strong-serializable')).toBe('strict-serializable')
    expect(() => parseConsistencyModel('snapshot')).toThrow(
      /^Expected a consistency model, got "snapshot"; write one of read-uncommitted, .*strict-serializable\.$/,
    )
    expect(() => parseConsistencyModel('constructor')).toThrow(/Expected a consistency model/)
  })

  it('have a weakest and a strongest', () => {
    expect(findWeakest(CONSISTENCY_MODELS)).toEqual(['read-uncommitted'])
    expect(findStrongest(CONSISTENCY_MODELS)).toEqual(['strict-serializable'])
    expect(findWeakest(['serializable', 'read-atomic', 'cursor-stability'])).toEqual([
      'read-atomic',
      'cursor-stability',
    ])
    expect(findStrongest(['repeatable-read', 'snapshot-isolation', 'read-atomic'])).toEqual([
      'repeatable-read',
      'snapshot-isolation',
    ])
  })

  it('need session or real-time order only in their strong variants', () => {
    expect(listRelevantOrders('serializable')).toEqual([])
    expect(listRelevantOrders('strong-session-snapshot-isolation')).toEqual(['process'])
    expect(listRelevantOrders('strong-read-uncommitted')).toEqual(['process', 'realtime'])
    expect(listRelevantOrders('strict-serializable')).toEqual(['process', 'realtime'])
  })
})
