import { chubbyBugs } from '../../../src/entries/chubby.ts'
import { rules } from '../../../src/systems/chubby/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('chubby', chubbyBugs, rules)
