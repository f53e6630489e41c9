import { element, inline } from './dom.js';
import { findingItem } from './findings.js';

const paragraphs = (texts) => texts.map((text) => element('p', {}, ...inline(text)));

function change({ kind, hosts, effect, keys }) {
  return element(
    'li',
    { className: kind },
    element('strong', {}, hosts),
    ` ${effect}`,
    keys.length
      ? element('ul', {}, ...keys.map((key) => element('li', {}, element('code', {}, key.path), ` ${key.value}`)))
      : null,
  );
}

/** Sentences, and a block for commands that follow each other. */
function blocks(lines) {
  const result = [];
  for (const [i, { text, is_command: isCommand }] of lines.entries()) {
    if (!isCommand) result.push(...paragraphs([text]));
    else if (lines[i - 1]?.is_command) result.at(-1).append('\n' + text);
    else result.push(element('pre', { tabIndex: 0 }, text));
  }
  return result;
}

function step({ before, title, lines, roll_back_heading: heading, roll_back: rollBack }, index) {
  const undo = rollBack.length ? [element('p', { className: 'soft' }, heading), ...blocks(rollBack)] : [];
  const item = element('li', {}, element('p', {}, title), ...blocks(lines), ...undo);
  return [...paragraphs(before), element('ol', { className: 'steps', start: index + 1 }, item)];
}

function steps({ steps: all, introduction, closing }) {
  const content = [...paragraphs(introduction), ...all.flatMap(step), ...paragraphs(closing)];
  return content.length ? [element('h2', {}, all.length ? 'Steps' : 'No steps'), ...content] : [];
}

/** @param {any} plan What Program.Plan returns. */
export function showPlan(panel, plan) {
  if (!plan.verdict) {
    panel.replaceChildren(element('p', {}, 'One of the inventories is not valid YAML.'));
    return;
  }

  const risks = [...plan.findings, ...plan.risks, ...plan.accepted];
  panel.replaceChildren(
    element('p', { className: `verdict ${plan.verdict}` }, plan.sentence),
    ...(plan.verdict === 'no-change'
      ? [element('p', {}, 'Change the inventory, for example add 2 servers, to see what happens to the cluster.')]
      : plan.summary.map((line) => element('p', {}, line))),
    element('ol', { className: 'findings' }, ...risks.map((risk) => findingItem(risk))),
    ...(plan.changes.length
      ? [element('h2', {}, 'Changes'), element('ul', { className: 'changes' }, ...plan.changes.map(change))]
      : []),
    ...steps(plan),
  );
}
