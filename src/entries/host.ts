/** `lightcone/host`: runs unmodified Node.js programs as nodes of a scenario. */

export type { ProgramOptions } from '../runtime/launch.ts'
export { program, type Signal, signal } from '../runtime/program.ts'
export {
  dial,
  type HttpAnswer,
  type HttpQuestion,
  httpCall,
  type Line,
} from '../runtime/tcp-client.ts'
