/**
 * `lightcone/host`: runs unmodified Node.js programs as nodes of a scenario.
 *
 * Other nodes reach a program with `dial`, which opens a TCP connection (a `Line`), or with
 * `httpCall`, whose request and response are `HttpQuestion` and `HttpAnswer`.
 */

export type { ProgramOptions } from '../real-code/programs/launch.ts'
export { program, type Signal, signal } from '../real-code/programs/program.ts'
export {
  dial,
  type HttpAnswer,
  type HttpQuestion,
  httpCall,
  type Line,
} from '../real-code/programs/tcp-client.ts'
export { runtimeFault } from '../simulator/faults/fault.ts'
