import type { JSX } from 'preact'
import type { PanelProps } from './protocol-view.ts'

/** Only the most recent transactions are shown. */
const maxTransactions = 10

/**
 * Creates a table of each transaction's status at each site.
 * @param listTransactions the transactions that a site knows of
 * @param describeStatus a transaction's status at a site, as a CSS class and text
 */
export function createTransactionTable<State>(
  listTransactions: (state: State) => readonly string[],
  describeStatus: (state: State, transaction: string) => [tone: string, text: string],
): ({ nodes }: PanelProps<State>) => JSX.Element {
  return ({ nodes }: PanelProps<State>) => {
    const names = new Set(nodes.flatMap(({ state }) => listTransactions(state)))
    const shown = [...names].slice(-maxTransactions)
    if (shown.length === 0) return <p class="empty">No transaction has begun.</p>
    const prefix = shown[0]!.slice(0, shown[0]!.indexOf('.') + 1)
    const hasOneCoordinator = shown.every((name) => name.startsWith(prefix))
    return (
      <table class="grid">
        <thead>
          <tr>
            <th scope="col" aria-label="Transaction" />
            {nodes.map(({ id, up }) => (
              <th key={id} scope="col" class={up ? '' : 'down'}>
                {id}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((transaction) => (
            <tr key={transaction}>
              <th scope="row" title={transaction}>
                {hasOneCoordinator ? transaction.slice(prefix.length) : transaction}
              </th>
              {nodes.map(({ id, state }) => {
                const [tone, text] = describeStatus(state, transaction)
                return (
                  <td key={id} class={tone}>
                    {text}
                  </td>
                )
              })}
            </tr>
          ))}
        </tbody>
      </table>
    )
  }
}
