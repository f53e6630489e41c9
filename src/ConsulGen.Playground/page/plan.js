import { element, inline } from './dom.js';
import { findingItem } from './findings.js';

const paragraphs = (texts) => texts.map((text) => element('p', {}, ...inline(text)));
const items = (texts) => texts.map((text) => element('li', {}, ...inline(text)));

/** A heading with its list, or nothing if the list is empty. */
const section = (heading, tag, className, children) =>
  children.length ? [element('h2', {}, heading), element(tag, { className }, ...children)] : [];

function change({ kind, title, effect, details }) {
  const rows = details.map(({ key, value }) => element('li', {}, element('code', {}, key), ` ${value}`));
  return element(
    'li',
    { className: kind },
    element('strong', {}, title),
    ` ${effect}`,
    rows.length ? element('ul', {}, ...rows) : null,
  );
}

/** @param {any} plan What `consulgen plan --format json` prints. */
export function showPlan(panel, plan) {
  if (!plan.verdict) {
    panel.replaceChildren(element('p', {}, 'One of the inventories is not valid YAML.'));
    return;
  }

  const accepted = plan.accepted.map((risk) => ({ ...risk, severity: 'accepted' }));
  // A line can be one of the old inventory, which the editor doesn't show.
  const risks = [...plan.errors, ...plan.risks, ...plan.new_warnings, ...accepted].map((r) => ({ ...r, line: null }));
  panel.replaceChildren(
    element('p', { className: `verdict ${plan.verdict}` }, ...inline(plan.sentence)),
    ...paragraphs(
      plan.verdict === 'no-change'
        ? ['Change the inventory, for example add 2 servers, to see what happens to the cluster.']
        : plan.summary,
    ),
    element('ol', { className: 'findings' }, ...risks.map((risk) => findingItem(risk))),
    ...section('Changes', 'ul', 'changes', plan.changes.map(change)),
    ...section('Before', 'ul', 'steps', items(plan.before)),
    ...section('Order', 'ol', 'steps', items(plan.order)),
    ...(plan.command
      ? [element('h2', {}, 'Apply'), element('pre', { tabIndex: 0 }, plan.command)]
      : []),
    ...section('After', 'ul', 'steps', items(plan.after)),
    ...paragraphs(plan.closing ? [plan.closing] : []),
  );
}
