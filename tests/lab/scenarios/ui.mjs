/** Logs in to Consul's web UI with the token on standard input, and waits for nodes: ui.mjs URL SCREENSHOT NODE... */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

// .ci/install puts the packages there.
const { chromium } = createRequire(new URL('../../../artifacts/node/', import.meta.url))('playwright-core');

const [url, screenshot, ...nodes] = process.argv.slice(2);
const token = readFileSync(0, 'utf8').trim();
const browser = await chromium.launch({
  executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
  args: ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update'],
});
// As for Consul's CLI, this variable has USER:PASSWORD for a proxy in front of the API.
const [username, password] = process.env.CONSUL_HTTP_AUTH?.split(':') ?? [];
const page = await browser.newPage({ httpCredentials: password && { username, password } });
const findNode = (name) => page.getByRole('link', { name }).first();
try {
  await page.goto(`${url}/ui/dc1/nodes`, { waitUntil: 'domcontentloaded' });
  await page.getByText(/no nodes|any registered nodes/i).first().waitFor();
  assert.equal(await findNode(nodes[0]).count(), 0, 'the nodes are visible without a token');

  await page.getByRole('button', { name: /log ?in/i }).first().click();
  const secret = page.locator('[name="auth[SecretID]"]').first();
  await secret.fill(token);
  await secret.locator('xpath=ancestor::form').locator('[type="submit"]').click();
  await page.waitForFunction(() => localStorage.getItem('consul:token')?.includes('AccessorID'));

  await page.goto(`${url}/ui/dc1/nodes`, { waitUntil: 'domcontentloaded' });
  for (const name of nodes) {
    await findNode(name).waitFor();
  }
} finally {
  await page.screenshot({ path: screenshot });
  await browser.close();
}
