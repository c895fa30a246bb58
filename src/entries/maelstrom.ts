/** `lightcone/maelstrom`: runs programs written for Maelstrom against its workloads. */
export {
  type MaelstromOptions,
  type MaelstromParts,
  maelstrom,
} from '../runtime/maelstrom/maelstrom.ts'
export type { MaelstromWorkload } from '../runtime/maelstrom/workloads.ts'
