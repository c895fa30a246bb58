// Deprecated aliases of renamed exports. They stay exported from their original import paths. This
// file is in a subfolder because every file directly in entries/ is an import path.

import { storeAdministrator } from '../../protocols/consistent-hashing/administrator.ts'
import type { PlacementViolation } from '../../protocols/consistent-hashing/placement/properties.ts'
import type { DistributionVerdict } from '../../simulator/checkers/property.ts'
import { allEqual } from '../../simulator/checkers/replicas/all-equal.ts'
import type { NodeFaultFactory } from '../../simulator/faults/fault.ts'
import type {
  FaultCoverageKind,
  FaultCoveragePoint,
} from '../../simulator/simulation/faults/fault-coverage.ts'

/** @deprecated Use {@link storeAdministrator}. */
export const administrator: typeof storeAdministrator = storeAdministrator

/** @deprecated Use {@link allEqual}. */
export const alike: typeof allEqual = allEqual

/** @deprecated Use {@link NodeFaultFactory}. */
export type Blow = NodeFaultFactory

/** @deprecated Use {@link PlacementViolation}. */
export type Breach = PlacementViolation

/** @deprecated Use {@link FaultCoverageKind}. */
export type Danger = FaultCoverageKind

/** @deprecated Use {@link DistributionVerdict}. */
export type Judgement = DistributionVerdict

/** @deprecated Use {@link FaultCoveragePoint}. */
export type Peril = FaultCoveragePoint
