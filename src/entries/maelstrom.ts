/** `lightcone/maelstrom`: runs programs written for Maelstrom against its workloads. */
export { type MaelstromOptions, type MaelstromParts, maelstrom } from '../host/maelstrom/maelstrom.ts'
export type { MaelstromWorkload } from '../host/maelstrom/workloads.ts'
