import { streamBugs } from '../../../../src/entries/checkpointing.ts'
import { rules } from '../../../../src/protocols/checkpointing/streams/rules.ts'
import { itFindsPlantedBugs } from '../../../systems/planted-bugs.ts'

await itFindsPlantedBugs('checkpointing', streamBugs, rules)
