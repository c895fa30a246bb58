import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('crdts', { 'swarm-test': 12, 'a-replica-joins-and-two-writes-tie': 1 })
