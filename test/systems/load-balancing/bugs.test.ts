import { loadBalancingBugs } from '../../../src/entries/load-balancing.ts'
import { rules } from '../../../src/systems/load-balancing/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('load-balancing', loadBalancingBugs, rules)
