import type { Bytes } from '../kernel/bytes.ts'
import * as is from '../options/checks.ts'

/** A machine's resources, as plain data. */
export interface MachineHardware {
  /** Number of CPU cores, which limits the concurrent `ctx.work` of its nodes. */
  readonly cores?: number
  /** Network interface bandwidth in bytes per second, in each direction. */
  readonly card?: Bytes
  /** Disk throughput in bytes per second. */
  readonly disk?: Bytes
}

/** The default resources of every machine and rack, as plain data. */
export interface Hardware extends MachineHardware {
  /** A rack's uplink bandwidth in bytes per second, in each direction. */
  readonly uplink?: Bytes
}

const bandwidth = is.positive(
  'a number of bytes a second above 0 (write gigabits(1), megabytes(100), …)',
)

export const machineHardwareShape: is.Shape<MachineHardware> = {
  cores: is.integer(),
  card: bandwidth,
  disk: bandwidth,
}

export const checkHardware = is.options<Hardware>({ ...machineHardwareShape, uplink: bandwidth })
