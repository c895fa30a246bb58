import { NextResponse } from 'next/server'

export async function POST(request) {
  const { text } = await request.json()
  const user = request.cookies.get('user').value
  return NextResponse.json({ note: `${user} wrote ${text} at ${request.nextUrl.pathname}` })
}
