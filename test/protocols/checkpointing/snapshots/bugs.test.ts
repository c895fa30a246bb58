import { snapshotBugs } from '../../../../src/entries/checkpointing.ts'
import { rules } from '../../../../src/protocols/checkpointing/snapshots/rules.ts'
import { itFindsPlantedBugs } from '../../../systems/planted-bugs.ts'

await itFindsPlantedBugs('checkpointing', snapshotBugs, rules)
