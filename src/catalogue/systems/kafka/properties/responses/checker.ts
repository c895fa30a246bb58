import type { CheckResult } from '../../../../../simulator/properties/property.ts'
import type { KafkaBroker } from '../../broker/state.ts'
import type { Entry } from '../../log/log.ts'
import type { Header, Request, Response } from '../../requests.ts'

/** A client's request and a broker's response to it. */
export interface Exchange {
  readonly request: Request & { readonly header: Header }
  readonly response: Response
  readonly broker: KafkaBroker
  /**
   * The broker's high watermark when the request was sent, or 0 if it did not lead then. The
   * response must reflect at least this much of the log.
   */
  readonly watermarkAtRequest: number
}

/** Checks one area of Kafka's API. Each method returns `true` or a violation message. */
export interface ApiChecker {
  /** Called for each entry as it is committed, in the order of its partition. */
  checkEntry(partition: string, entry: Entry): CheckResult
  checkRequest(request: Exchange['request']): CheckResult
  /** The message continues a sentence whose subject is the broker. */
  checkResponse(exchange: Exchange): CheckResult
}
