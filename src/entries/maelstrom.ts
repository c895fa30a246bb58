/**
 * `lightcone/maelstrom`: runs programs written for Maelstrom against its workloads.
 *
 * `MaelstromParts` holds the generated fields of a scenario: all but its title, network and faults.
 */
export {
  type MaelstromOptions,
  type MaelstromParts,
  maelstrom,
} from '../real-code/programs/maelstrom/maelstrom.ts'
export type { MaelstromWorkload } from '../real-code/programs/maelstrom/workloads.ts'
