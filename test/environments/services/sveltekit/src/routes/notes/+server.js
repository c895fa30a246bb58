export async function POST({ request, cookies, url }) {
  const { text } = await request.json()
  return new Response(`${cookies.get('user')} wrote ${text} at ${url.pathname}`)
}
