import { checkpointLeaseBugs } from '../../../src/entries/checkpoint-lease.ts'
import { rules } from '../../../src/systems/checkpoint-lease/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('checkpoint-lease', checkpointLeaseBugs, rules)
