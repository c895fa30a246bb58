import { fingerprint } from '../../data/fingerprint.ts'
import { isObject } from '../../data/kind.ts'
import type { Key } from '../linearizability/model.ts'

/**
 * Identifies a composite key, such as `['users', 1]`, by its contents. A list that `Model.key`
 * returned as it is would name several objects.
 */
export const normalizeKey = (key?: Key): Key => (isObject(key) ? fingerprint(key) : (key ?? ''))
