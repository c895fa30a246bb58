/**
 * Plain data for drawing the result of a history check. Operations are identified by their index in
 * the history.
 */
export interface HistoryPicture {
  /** For each object, an order of its operations that explains their results. */
  readonly linearizations: readonly DrawnLinearization[]
  /** The dependency cycles that rule out a serial order of the transactions. */
  readonly cycles: readonly DrawnCycle[]
}

/** The linearization of one object's operations. */
export interface DrawnLinearization {
  /** The object's key; empty if the history has only one object. */
  readonly object: string
  /** In linearization order. */
  readonly operations: readonly DrawnOperation[]
  /**
   * The operation that cannot be linearized, with the final states of the longest partial
   * linearizations and the smallest sub-history that fails; `null` if the object is linearizable.
   */
  readonly stuck:
    | (DrawnOperation & {
        readonly states: readonly string[]
        readonly minimal?: readonly DrawnOperation[]
        /** Set if some of `states` result from operations outside `minimal`. @internal */
        readonly hasOtherWrites?: true
        /** For a read of a list: what is wrong with it, and the operations that show that. @internal */
        readonly anomaly?: { readonly text: string; readonly operations: readonly DrawnOperation[] }
      })
    | null
}

/** An operation as it is labelled in the diagram. */
interface DrawnOperation {
  /** Index in the history. */
  readonly place: number
  /** The operation as formatted by the model. */
  readonly text: string
}

/** An isolation anomaly as it is drawn in the diagram. */
export interface DrawnCycle {
  /** The anomaly's name, such as `G1c`. */
  readonly name: string
  readonly explanation: string
  /** The transactions, in dependency order if there are dependencies. */
  readonly operations: readonly number[]
  /**
   * The edges of the cycle. `from` and `to` are indices into `operations`; `because` explains the
   * dependency.
   */
  readonly dependencies: readonly {
    readonly kind: string
    readonly from: number
    readonly to: number
    readonly because: string
  }[]
}
