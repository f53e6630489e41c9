/** Checks the documentation site in artifacts/site: `node --test site/test.js`. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { openBrowser } from '../src/ConsulGen.Playground/browser.js';
import { addressOf, serve } from '../src/ConsulGen.Playground/serve.js';

const site = fileURLToPath(new URL('../artifacts/site/', import.meta.url));
const files = readdirSync(site, { recursive: true }).filter((file) => file.endsWith('.html'));
const pages = new Map(files.map((file) => [join(site, file), readFileSync(join(site, file), 'utf8')]));
const idsOf = (html) => new Set(Array.from(html.matchAll(/ id="([^"]*)"/g), ([, id]) => id));
const ids = new Map(Array.from(pages, ([path, html]) => [path, idsOf(html)]));

let server;
let browser;
let page;

before(async () => {
  server = await serve(0, site);
  browser = await openBrowser();
  page = await browser.newPage();
  page.setDefaultTimeout(60_000);
});

after(async () => {
  await browser?.close();
  server?.close();
});

/** VitePress itself only checks that linked pages exist. */
test('links lead to headings that exist', () => {
  const broken = [];
  for (const [path, html] of pages)
    for (const [, href] of html.matchAll(/<a [^>]*?href="([^"]*)"/g)) {
      if (/^[a-z]+:/.test(href)) continue;
      const [file, anchor] = href.split('#');
      let target = file ? resolve(file.startsWith('/') ? site : dirname(path), file.replace(/^\//, '')) : path;
      if (file.endsWith('/')) target = join(target, 'index.html');
      const isPlayground = target.includes('/playground/');
      if (!existsSync(target) || (anchor && !isPlayground && !ids.get(target)?.has(decodeURIComponent(anchor))))
        broken.push(`${path.slice(site.length)}: ${href}`);
    }
  assert.ok(pages.size > 200);
  assert.deepEqual(broken, []);
});

test('the first page has the playground, and search finds a rule', async () => {
  await page.goto(addressOf(server));
  await page.frameLocator('.playground').getByText('leave-on-terminate-server').waitFor();
  // On a slow machine, the search field opens long after its key. Anything typed before would be lost.
  await page.waitForFunction(() => document.querySelector('#app').__vue_app__);
  await page.locator('body').press('Control+k');
  await page.getByRole('searchbox').fill('even number of servers');
  await page.locator('.result').getByText('even-server-count').first().click();
  await page.waitForURL('**/rules/even-server-count.html*');
});

test('the example of a rule opens in the playground', async () => {
  await page.goto(`${addressOf(server)}rules/even-server-count.html`);
  await page.getByText('Open in the playground').click();
  await page.locator('#finding-list').getByText('dc1 has 4 servers').waitFor();
});

test('the example of a risk opens as a plan in the playground', async () => {
  await page.goto(`${addressOf(server)}risks/acl-enforced.html`);
  await page.getByText('Open in the playground').click();
  await page.locator('#plan').getByText('error acl-enforced').waitFor();
});
