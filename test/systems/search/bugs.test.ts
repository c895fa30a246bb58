import { searchBugs } from '../../../src/entries/search.ts'
import { rules } from '../../../src/systems/search/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('search', searchBugs, rules)
