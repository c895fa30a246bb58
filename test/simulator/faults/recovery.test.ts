import { describe, expect, it } from 'vitest'
import { at, crash, heal, isolate, restart } from '../../../src/simulator/faults/fault.ts'
import { extendsAnyFault } from '../../../src/simulator/faults/recovery.ts'

const outage = [at(10, crash('n1')), at(20, restart('n1'))]

describe('a fault is extended', () => {
  it('if its recovery action is removed or postponed', () => {
    expect(extendsAnyFault(outage, outage.slice(0, 1))).toBe(true)
    expect(extendsAnyFault(outage, [outage[0]!, at(21, restart('n1'))])).toBe(true)
    expect(extendsAnyFault(outage, [outage[0]!, at(20, restart('n2'))])).toBe(true)
    expect(extendsAnyFault([at(1, isolate('n1')), at(2, heal())], [at(1, isolate('n1'))])).toBe(
      true,
    )
  })

  it('but not if it is itself removed, expires or ends earlier', () => {
    expect(extendsAnyFault(outage, [])).toBe(false)
    expect(extendsAnyFault(outage, [at(10, crash('n1', { lasts: 10 }))])).toBe(false)
    expect(extendsAnyFault(outage, [outage[0]!, at(15, restart('n1'))])).toBe(false)
  })

  it('nor if only the recovery action of an earlier fault is removed', () => {
    const again = [at(30, crash('n1')), at(40, restart('n1'))]
    expect(extendsAnyFault([...outage, ...again], again)).toBe(false)
  })
})
