import { itPassesScenarios } from './passing.ts'

itPassesScenarios('primary-backup', { 'servers-crash-at-any-time': 15 })
