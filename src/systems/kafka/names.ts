import * as is from '../../simulator/options/checks.ts'

/** Validates a topic name, group id or transactional id. */
export const checkName = is.satisfying<string>(
  "a name that begins with a letter and has letters, digits, '.', '_' and '-'",
  (value) => typeof value === 'string' && /^[a-z][\w.-]*$/i.test(value) && !(value in {}),
)
