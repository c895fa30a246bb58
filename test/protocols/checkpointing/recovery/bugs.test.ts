import { recoveryBugs } from '../../../../src/entries/checkpointing.ts'
import { rules } from '../../../../src/protocols/checkpointing/recovery/rules.ts'
import { itFindsPlantedBugs } from '../../../systems/planted-bugs.ts'

await itFindsPlantedBugs('checkpointing', recoveryBugs, rules)
