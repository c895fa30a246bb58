import { protocolCases } from './protocols.ts'
import type { GrowthCases } from './scenario.ts'
import { storageCases } from './storage.ts'
import { systemCases } from './systems.ts'
import { transferCases } from './transfers.ts'

export const growthCases: GrowthCases = {
  ...storageCases,
  ...protocolCases,
  ...systemCases,
  ...transferCases,
}
