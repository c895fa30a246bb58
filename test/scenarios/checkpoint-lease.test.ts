import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('checkpoint-lease', { 'swarm-test': 6 })
