import { autoscalerBugs } from '../../../../src/entries/capacity.ts'
import { rules } from '../../../../src/systems/load-balancing/capacity/rules.ts'
import { rules as ofBalancers } from '../../../../src/systems/load-balancing/rules.ts'
import { itFindsPlantedBugs } from '../../planted-bugs.ts'

await itFindsPlantedBugs('capacity', autoscalerBugs, { ...ofBalancers, ...rules })
