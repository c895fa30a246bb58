import { chainReplicationBugs } from '../../../src/entries/chain-replication.ts'
import { rules } from '../../../src/protocols/chain-replication/rules.ts'
import { itFindsPlantedBugs } from '../../systems/planted-bugs.ts'

await itFindsPlantedBugs('chain-replication', chainReplicationBugs, rules)
