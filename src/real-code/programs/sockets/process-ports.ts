import { Ports } from '../../shared/sockets/ports.ts'
import { perProcess } from '../emulated-process.ts'

export const getPorts = perProcess((owner) => new Ports(owner))
