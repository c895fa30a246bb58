import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { checkConsistency, consistencies } from './consistency.ts'
import type { Statement } from './messages.ts'
import { isSystemKey, ringKey } from './ring.ts'

const checkKey = is.satisfying<string>(
  `a string other than '${ringKey}', which stores the ring`,
  (key) => typeof key === 'string' && !isSystemKey(key),
)
const checkColumns = is.satisfying("columns, such as { name: 'Ada' }", is.isObject)
const checkReadConsistency = is.oneOf([...consistencies, 'SERIAL', 'LOCAL_SERIAL'])
const checkSerial = is.optional(is.oneOf(['SERIAL', 'LOCAL_SERIAL']))

/** @throws UsageError if a client's statement is malformed. */
export function validateStatement(statement: Statement, sender: NodeId): void {
  const where = `of the statement '${statement.type}' from ${sender}`
  checkKey(statement.key, `key ${where}`)
  const checkLevel = statement.type === 'select' ? checkReadConsistency : checkConsistency
  // A lightweight transaction always commits at a quorum, so it needs no level.
  if (statement.type !== 'update' || statement.if === undefined)
    checkLevel(statement.consistency, `consistency ${where}`)
  if (statement.type !== 'update') return
  checkColumns(statement.set, `set ${where}`)
  checkColumns(statement.if ?? {}, `if ${where}`)
  checkSerial(statement.serial, `serial ${where}`)
}
