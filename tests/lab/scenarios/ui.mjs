/** Logs in to Consul's web UI with the token on standard input, and waits for nodes: ui.mjs URL SCREENSHOT NODE... */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { openBrowser } from '../../../src/ConsulGen.Playground/browser.js';

const [url, screenshot, ...nodes] = process.argv.slice(2);
const token = readFileSync(0, 'utf8').trim();
const browser = await openBrowser();
const page = await browser.newPage();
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
