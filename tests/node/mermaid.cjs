// usage: node mermaid.cjs MODULES < [diagram, ...]
// Prints the labels of each flowchart's nodes and subgraphs, as Mermaid draws them, and the number of its edges.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const from = createRequire(`${process.argv[2]}/`);
const { JSDOM } = from('jsdom');

function show(label) {
  const lines = label.children.length > 0 ? [...label.children] : [label];
  return lines.map((line) => line.textContent).join('\n');
}

async function main() {
  const mermaid = (await import(from.resolve('mermaid'))).default;
  mermaid.initialize({ flowchart: { wrappingWidth: 1000 } });
  const charts = [];
  for (const text of JSON.parse(readFileSync(0, 'utf8'))) {
    const { svg } = await mermaid.render('chart', text);
    const { document } = new JSDOM(svg, { contentType: 'image/svg+xml' }).window;
    const labels = [...document.querySelectorAll('.node text, .cluster text')].map(show);
    charts.push({ labels, edges: document.querySelectorAll('.edge').length });
  }
  console.log(JSON.stringify(charts));
}

main().catch((problem) => {
  console.error(problem);
  process.exit(1);
});
