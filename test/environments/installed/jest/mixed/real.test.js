test('an ordinary test reaches its server', async () => {
  const response = await fetch(`${process.env.SERVER_URL}/real`)
  expect(await response.text()).toBe('ok')
})
