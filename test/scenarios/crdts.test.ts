import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('crdts', { 'swarm-test': 12 })
