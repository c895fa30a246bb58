import { rangeBugs } from '../../../src/systems/ranges/bugs.ts'
import { rules } from '../../../src/systems/ranges/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('ranges', rangeBugs, rules)
