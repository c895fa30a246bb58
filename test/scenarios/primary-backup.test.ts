import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('primary-backup', { 'servers-crash-at-any-time': 15 })
