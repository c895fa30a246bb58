import type * as fc from 'fast-check'
import * as is from '../../simulator/options/checks.ts'

/** Validates an argument that must be an arbitrary, possibly from another copy of fast-check. */
export const checkArbitrary = is.satisfying<fc.Arbitrary<unknown>>(
  'a fast-check arbitrary, such as fc.constant([])',
  (value) => typeof value.generate === 'function' && typeof value.shrink === 'function',
)
