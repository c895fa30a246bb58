/**
 * `lightcone/external`: a program in any language as a handler node.
 */

export {
  type ExternalOptions,
  type ExternalState,
  external,
} from '../real-code/external/external.ts'
