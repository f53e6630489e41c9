import apps from '../../../inventories/apps.yml';
import haLb from '../../../inventories/ha-lb.yml';
import mesh from '../../../inventories/mesh.yml';
import multiDc from '../../../inventories/multi-dc.yml';
import oneHost from '../../../inventories/one-host.yml';
import pools from '../../../inventories/pools/prod.yml';
import production from '../../../inventories/production.yml';
import supervisor from '../../../inventories/supervisor.yml';
import { byId, element } from './dom.js';
import { applyFix, createEditor, jumpTo, setText, showFindings } from './editor.js';
import { call } from './engine.js';
import { Files } from './files.js';
import { findingItem } from './findings.js';
import * as links from './links.js';
import { showPlan } from './plan.js';
import prod from './prod.yml';
import staging from './staging.yml';
import { setUpTabs } from './tabs.js';

// The documentation shows this page below its own title.
document.documentElement.classList.toggle('embedded', window.top !== window);

/** The title, the inventory, and for a plan, the inventory that the cluster runs. */
const examples = {
  prod: ['First example', prod],
  next: ['A plan: replace a server', prod.replaceAll('[1:3]', '[2:4]'), prod],
  staging: ['Web UI, backups, KV and queries', staging],
  pools: ['Pools: autoscaling groups', pools],
  mesh: ['Service mesh with Envoy', mesh],
  apps: ['Apps: Nomad, Vault, Traefik', apps],
  'one-host': ['One host', oneHost],
  'ha-lb': ['Servers behind a load balancer', haLb],
  production: ['Production: TLS, ACLs, alerts', production],
  'multi-dc': ['Three datacenters', multiDc],
  supervisor: ['Supervisor instead of systemd', supervisor],
};

/** In milliseconds. Findings come at once, the other tabs when the typing pauses. */
const PAUSE = 500;

const files = new Files(byId('files'));
let name = 'prod';
let tab = 'findings';
let isBusy = false;
let isStale = false;
let timer;
let shows = 0;
let isPrepared = false;
let findings = [];

let hasFailed = false;

/** The files of the last check. Null until a tab needs them. */
let bundle = null;

const editor = createEditor(byId('editor'), 'Inventory in YAML', check, true);
const oldEditor = createEditor(byId('old-editor'), 'Running inventory in YAML', () => {
  byId('old-name').textContent = 'another inventory';
  showLater();
});

/** Only one check runs at a time. Texts that were typed meanwhile are skipped, except the last. */
async function check() {
  isStale = true;
  if (isBusy) return;
  isBusy = true;
  try {
    while (isStale) {
      isStale = false;
      const result = await call('Check', name, editor.state.doc.toString());
      bundle = null;
      hasFailed = false;
      if (!isStale) report(result.findings);
    }
    showLater();
  } catch (error) {
    fail(error);
  } finally {
    isBusy = false;
  }
}

function fail(error) {
  byId('summary').textContent = error.message;
  byId('finding-list').replaceChildren();
  findings = [];
  hasFailed = true;
}

function report(found) {
  showFindings(editor, found);
  // Explanations that someone opened stay open.
  if (found.length && JSON.stringify(found) === JSON.stringify(findings)) return;
  findings = found;
  byId('findings-tab').querySelector('.count').textContent = findings.length || '';
  byId('summary').textContent = findings.length ? '' : 'No problems found.';
  byId('finding-list').replaceChildren(
    ...findings.map((finding) => {
      const actions = [];
      if (finding.line) actions.push(action('Show', () => jumpTo(editor, finding)));
      if (finding.fix) actions.push(action('Fix', () => applyFix(editor, finding.fix)));
      return findingItem(finding, ...actions);
    }),
  );
}

const action = (text, onclick) => element('button', { type: 'button', onclick }, text);

function showLater(pause = PAUSE) {
  clearTimeout(timer);
  timer = setTimeout(() => {
    const number = ++shows;
    // It can fail because a newer inventory replaced the files. The next one then shows those.
    show().catch((error) => number === shows && fail(error));
  }, pause);
}

async function show() {
  // After a failure, ConsulGen has no inventory until the next check.
  if (hasFailed) return;
  if (tab === 'findings') await showDiagram(byId('preview'));
  const shown = (bundle ??= await call('Build'));
  byId('files-tab').querySelector('.count').textContent = shown.files.length || '';
  if (tab === 'files') await files.show(shown);
  if (tab === 'topology') await showDiagram(byId('topology'));
  if (tab === 'plan') showPlan(byId('plan-result'), await call('Plan', name, oldEditor.state.doc.toString()));
  if (!isPrepared) await call('Prepare');
  isPrepared = true;
}

/** As an image, which runs no scripts. While the text isn't valid YAML, the last diagram stays. */
async function showDiagram(panel) {
  const svg = await call('Draw');
  if (!svg) return;
  const former = panel.querySelector('img')?.src;
  const image = element('img', { alt: 'Datacenters with their hosts and connections' });
  image.src = URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' }));
  await image.decode();
  panel.replaceChildren(image);
  if (former) URL.revokeObjectURL(former);
}

/** @param {string} [old] The running inventory. By default, it is the same. */
function open(newName, text, old = text) {
  name = newName;
  byId('example').value = examples[name]?.[1] === text ? name : '';
  setText(oldEditor, old);
  byId('old-name').textContent = old === text ? 'the inventory before your changes' : 'the old inventory';
  setText(editor, text);
  // The editor was empty and doesn't report a change.
  if (!text) check();
}

async function openLink() {
  try {
    const linked = await links.read(location.hash);
    if (linked) open(linked.name, linked.text, linked.old);
    if (linked?.old) byId('plan-tab').click();
    return linked !== null;
  } catch {
    byId('shared').textContent = 'This link is damaged.';
    return false;
  }
}

byId('example').append(
  element('option', { value: '', hidden: true }, 'From a link'),
  ...Object.entries(examples).map(([value, [title]]) => element('option', { value }, title)),
);
byId('example').addEventListener('change', ({ target }) => {
  history.replaceState(null, '', location.pathname);
  byId('shared').textContent = '';
  const [, text, old] = examples[target.value];
  open(target.value, text, old);
  if (old) byId('plan-tab').click();
});
byId('share').addEventListener('click', async () => {
  byId('shared').textContent = '';
  const old = tab === 'plan' ? oldEditor.state.doc.toString() : undefined;
  history.replaceState(null, '', await links.write(name, editor.state.doc.toString(), old));
  const place = await navigator.clipboard.writeText(location.href).then(
    () => 'Copied',
    () => 'The link is in the address bar',
  );
  const hasSecret = findings.some(({ rule }) => rule === 'plaintext-secret');
  byId('shared').textContent = hasSecret ? `${place}. It contains a secret.` : place;
});
setUpTabs(document.querySelector('[role=tablist]'), (shown) => {
  tab = shown;
  if (bundle || tab !== 'findings') showLater(0);
});
addEventListener('hashchange', openLink);
if (!(await openLink())) open('prod', prod);
if ('serviceWorker' in navigator) navigator.serviceWorker.register('service-worker.js').catch(() => {});
