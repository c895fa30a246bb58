/** `lightcone/host`: runs unmodified Node.js programs as nodes of a scenario. */
export { dial, type HttpAnswer, type HttpQuestion, httpCall, type Line } from '../host/dialling.ts'
export type { ProgramOptions } from '../host/launch.ts'
export { program, type Signal, signal } from '../host/program.ts'
