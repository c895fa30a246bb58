import { heartbeatBugs, swimBugs } from '../../../src/entries/failure-detection.ts'
import { rules } from '../../../src/protocols/failure-detection/rules.ts'
import { itFindsPlantedBugs } from '../../systems/planted-bugs.ts'

await itFindsPlantedBugs('failure-detection', { ...swimBugs, ...heartbeatBugs }, rules)
