import { crdtBugs } from '../../../src/entries/crdts.ts'
import { rules } from '../../../src/systems/crdts/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('crdts', crdtBugs, rules)
