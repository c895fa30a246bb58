import { always, type NodeKind, type Property } from 'lightcone'

/** The shop's and the bank's totals agree, except for one 10-euro payment in flight. */
export function booksAgree(
  shop: NodeKind<{ paid: number }>,
  bank: NodeKind<{ booked: number }>,
): readonly Property[] {
  return [
    always('nothing is paid twice', { shop, bank }, ({ shop: [payer], bank: [payee] }) =>
      !payer || !payee || payee.booked <= payer.paid + 10
        ? true
        : `the bank has booked ${payee.booked} euros, and the shop has asked for ${payer.paid + 10}`,
    ),
    always(
      'what the shop has paid is booked',
      { shop, bank },
      ({ shop: [payer], bank: [payee] }) =>
        !payer || !payee || payee.booked >= payer.paid
          ? true
          : `the shop has paid ${payer.paid} euros, and the bank has booked ${payee.booked}`,
    ),
  ]
}
