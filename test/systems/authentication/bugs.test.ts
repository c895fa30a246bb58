import { authenticationBugs } from '../../../src/entries/authentication.ts'
import { rules } from '../../../src/systems/authentication/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('authentication', authenticationBugs, rules)
