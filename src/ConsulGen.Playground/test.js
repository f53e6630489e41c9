/**
 * Runs the page of artifacts/playground in Chromium: `node --test src/ConsulGen.Playground/test.js`. With
 * CONSULGEN_ACCEPT=1, it also takes the picture in docs.
 */
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { inflateRawSync } from 'node:zlib';
import { openBrowser } from './browser.js';
import { addressOf, serve } from './serve.js';

const repository = fileURLToPath(new URL('../../', import.meta.url));

/** Starting can take this long on a busy machine. */
const PATIENCE = 60_000;

let server;
let browser;
let address;

/** Most tests use this page, because it takes a while to start. */
let page;

/** Errors on a page, and requests to other hosts. */
const problems = [];

before(async () => {
  server = await serve();
  address = addressOf(server);
  browser = await openBrowser();
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  context.setDefaultTimeout(PATIENCE);
  context.on('weberror', (error) => problems.push(error.error().message));
  context.on('request', (request) => {
    if (!/^(blob|data):/.test(request.url()) && !request.url().startsWith(address)) problems.push(request.url());
  });
  page = await context.newPage();
  await page.goto(address);
});

after(async () => {
  await browser?.close();
  server?.close();
  assert.deepEqual(problems, []);
});

/** Opens an example, and waits for its files. */
async function choose(name) {
  await page.selectOption('#example', 'one-host');
  await page.selectOption('#example', name);
  await page.click('#files-tab');
  await page.locator(`#download[data-name="${name}"]`).waitFor();
  await page.click('#findings-tab');
}

/** Puts the cursor at the end of a text in the editor. */
async function placeCursorAfter(text) {
  await page.locator('#editor .cm-line').filter({ hasText: text }).first().click();
  await page.keyboard.press('End');
}

async function assertDiagramInView() {
  await page.locator('#preview img').waitFor();
  const { y, height } = await page.locator('#preview').boundingBox();
  assert.ok(y > 0 && height > 150 && y + height < page.viewportSize().height, `From ${y} to ${y + height}`);
}

test('the first page shows the diagram and a mistake', async () => {
  await page.locator('#finding-list').getByText('leave-on-terminate-server').waitFor();
  await assertDiagramInView();
  if (process.env.CONSULGEN_ACCEPT) await page.screenshot({ path: join(repository, 'docs/playground.png') });
});

test('a mistake is reported while you type', async () => {
  const finding = page.locator('#finding-list').getByText('truex');
  await placeCursorAfter('leave_on_terminate');
  await page.keyboard.press('x');
  await finding.waitFor();
  await page.keyboard.press('Backspace');
  await finding.waitFor({ state: 'detached' });
});

for (const name of ['ha-lb', 'production', 'apps', 'mesh'])
  test(`the ZIP of ${name} has the files that the command line writes`, async (t) => {
    await choose(name);
    await page.click('#files-tab');
    const [download] = await Promise.all([page.waitForEvent('download'), page.click('#download')]);
    assert.equal(download.suggestedFilename(), `${name}.zip`);
    // Tests of the command line keep this directory up to date.
    const expected = listFiles(join(repository, 'output'), join(repository, 'output', name));
    const actual = unzip(readFileSync(await download.path()));
    assert.deepEqual([...actual.keys()].sort(), [...expected.keys()].sort());
    for (const [path, file] of expected) {
      assert.equal(actual.get(path).bytes.compare(file.bytes), 0, `${path} has other bytes`);
      assert.equal(actual.get(path).mode, file.mode, `${path} has another mode`);
    }
  });

/** @returns {Map<string, { bytes: Buffer, mode: number }>} With modes as Git keeps them. */
function listFiles(root, directory) {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    entries.map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return [relative(root, path), { bytes: readFileSync(path), mode: statSync(path).mode & 0o100 ? 0o755 : 0o644 }];
    }),
  );
}

/** Reads the central directory at the end of an archive, as other programs do. */
function unzip(archive) {
  const files = new Map();
  const end = archive.lastIndexOf(Buffer.from('PK\x05\x06'));
  let at = archive.readUInt32LE(end + 16);
  for (let count = archive.readUInt16LE(end + 10); count > 0; count--) {
    const [pathLength, extraLength, commentLength] = [28, 30, 32].map((offset) => archive.readUInt16LE(at + offset));
    const path = archive.toString('utf8', at + 46, at + 46 + pathLength);
    const local = archive.readUInt32LE(at + 42);
    const start = local + 30 + archive.readUInt16LE(local + 26) + archive.readUInt16LE(local + 28);
    const packed = archive.subarray(start, start + archive.readUInt32LE(at + 20));
    const bytes = archive.readUInt16LE(at + 10) ? inflateRawSync(packed) : packed;
    assert.equal(archive[at + 5], 3, 'Modes count only in archives from Unix');
    files.set(path, { bytes, mode: archive.readUInt16LE(at + 40) & 0o7777 });
    at += 46 + pathLength + extraLength + commentLength;
  }
  return files;
}

for (const [example, name, path] of [
  ['staging', 'staging', 'staging/cluster/dc1/kv.json'],
  ['pools', 'prod', 'prod/pools/dc1/workers/cloud-init.yml'],
])
  test(`the example ${example} has no findings, and builds ${path}`, async () => {
    await page.selectOption('#example', example);
    await page.click('#files-tab');
    const button = page.locator(`#download[data-name="${name}"]`);
    const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
    assert.ok(unzip(readFileSync(await download.path())).has(path));
    await page.click('#findings-tab');
    await page.locator('#summary').getByText('No problems found.').waitFor();
  });

test('a finding explains why it matters', async () => {
  await choose('prod');
  await page.locator('#finding-list summary').first().click();
  await page.locator('#finding-list details p').first().waitFor();
  await placeCursorAfter('Three Consul servers');
  await page.keyboard.type(' ...');
  await page.waitForTimeout(1000);
  assert.ok(await page.locator('#finding-list details p').first().isVisible(), 'It closes while you type');
});

test('the page names the templates that it can\'t read', async () => {
  await choose('prod');
  await placeCursorAfter('name: prod');
  await page.keyboard.type('\nfiles: { motd: { template: motd.liquid, dest: /etc/motd } }');
  await page.click('#files-tab');
  await page.locator('#files').getByText('motd.liquid').waitFor();
  await page.click('#findings-tab');
});

test('a link can carry a plan', async () => {
  await choose('prod');
  await placeCursorAfter('name: prod');
  await page.keyboard.type('\nlint: {}');
  await page.click('#plan-tab');
  await page.click('#share');
  await page.locator('#shared').getByText('Copied').waitFor();
  const other = await page.context().newPage();
  await other.goto(await page.evaluate(() => navigator.clipboard.readText()));
  await other.locator('#plan').getByText('Nothing changes.').waitFor();
  await other.locator('#old-name').getByText('the old inventory').waitFor({ state: 'attached' });
  await other.close();
});

test('the plan has the order of a change', async () => {
  await choose('prod');
  await page.click('#plan-tab');
  await page.locator('#plan').getByText('Nothing changes.').waitFor();
  await placeCursorAfter('server[1:3]');
  await page.keyboard.press('Enter');
  await page.keyboard.type('"server[4:5]": { address: "10.0.0.[4:5]" }');
  await page.locator('#plan').getByText('Add server4, server5, one at a time').waitFor();
});

test('an example opens as a plan, with its command', async () => {
  await page.selectOption('#example', 'next');
  await page.locator('#plan pre').getByText('--prune server1').waitFor();
});

test('a link opens the same inventory, and its text is never HTML', async () => {
  await choose('prod');
  await placeCursorAfter('name: prod');
  await page.keyboard.type('\n<img src=x onerror=alert(1)>: "<b id=injected>"');
  await page.click('#share');
  await page.locator('#shared').getByText('Copied').waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  const other = await page.context().newPage();
  await other.goto(link);
  await other.locator('#finding-list').getByText('<img src=x onerror=alert(1)>').first().waitFor();
  assert.equal(await other.locator('#injected, img[src=x]').count(), 0);
  const [linked, original] = await Promise.all(
    [other, page].map((each) => each.locator('#editor .cm-content').innerText()),
  );
  assert.equal(linked, original);
});

test('a damaged link is reported', async () => {
  const other = await page.context().newPage();
  await other.goto(`${address}#prod=q1Y)`);
  await other.locator('#shared').getByText('This link is damaged.').waitFor();
  await other.close();
});

test('an empty inventory is checked too', async () => {
  const other = await page.context().newPage();
  await other.goto(`${address}#prod=AwA`);
  await other.locator('#finding-list').getByText('The inventory is empty.').waitFor();
  await other.close();
});

test('a link with a secret says so', async () => {
  await choose('prod');
  await placeCursorAfter('data_dir');
  await page.keyboard.type('\nencrypt: pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=');
  await page.locator('#finding-list').getByText('plaintext-secret').waitFor();
  await page.click('#share');
  await page.locator('#shared').getByText('It contains a secret.').waitFor();
});

test('the keyboard reaches everything', async () => {
  await choose('prod');
  const focus = () => page.evaluate(() => document.activeElement.id || document.activeElement.ariaLabel);
  const reached = [];
  await page.focus('#example');
  for (let i = 0; i < 3; i++) {
    await page.keyboard.press('Tab');
    reached.push(await focus());
  }
  assert.deepEqual(reached, ['share', 'Inventory in YAML', 'findings-tab']);
  await page.keyboard.press('ArrowRight');
  await page.locator('#file').getByText('bootstrap_expect = 3').waitFor();
  await page.keyboard.press('End');
  assert.equal(await focus(), 'plan-tab');
  await page.locator('#plan').getByText('Nothing changes.').waitFor();
  await page.keyboard.press('ArrowRight');
  assert.equal(await focus(), 'findings-tab');
});

test('the editor completes and explains keys', async () => {
  await choose('prod');
  await placeCursorAfter('leave_on_terminate');
  await page.keyboard.type('\nlog_lev');
  await page.locator('.cm-completionLabel').getByText('log_level').waitFor();
  await page.waitForTimeout(200);
  await page.keyboard.press('Enter');
  await page.locator('#editor .cm-line').filter({ hasText: 'log_level: ' }).waitFor();
  await page.locator('#editor').getByText('data_dir').hover();
  await page.locator('.hover').getByText('restart').first().waitFor();
  await placeCursorAfter('name: prod');
  await page.keyboard.type('\nprepared_q');
  await page.locator('.cm-completionLabel').getByText('prepared_queries').waitFor();
  await page.keyboard.press('Escape');
});

test('a phone needs no sideways scrolling', async () => {
  await choose('prod');
  await page.setViewportSize({ width: 360, height: 740 });
  await assertDiagramInView();
  for (const tab of ['findings', 'files', 'topology', 'plan']) {
    await page.click(`#${tab}-tab`);
    await page.locator(`#${tab}`).waitFor();
    await page.waitForTimeout(1000);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, tab);
  }
});

test('the page works offline after the first visit', async () => {
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.context().setOffline(true);
  await page.reload();
  await page.locator('#finding-list').getByText('leave-on-terminate-server').waitFor();
});
