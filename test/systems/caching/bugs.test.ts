import { cachingBugs } from '../../../src/entries/caching.ts'
import { rules } from '../../../src/systems/caching/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('caching', cachingBugs, rules)
