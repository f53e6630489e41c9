// usage: node mermaid.cjs MODULES < [diagram, ...]
// Prints the labels of each flowchart's nodes and subgraphs, as a browser shows them, and the number of its edges.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const from = createRequire(`${process.argv[2]}/`);
const { JSDOM } = from('jsdom');

// Mermaid needs a DOM to sanitize labels.
globalThis.window = new JSDOM('').window;
globalThis.document = window.document;

function show(label) {
  const element = document.createElement('div');
  // Until it has rendered a label, Mermaid keeps its entity codes between these marks.
  element.innerHTML = label.replaceAll('<br>', '\n').replace(/ﬂ°°(\d+)¶ß/g, '&#$1;');
  return element.textContent;
}

async function main() {
  const mermaid = (await import(from.resolve('mermaid'))).default;
  const charts = [];
  for (const text of JSON.parse(readFileSync(0, 'utf8'))) {
    await mermaid.parse(text);
    const { db } = await mermaid.mermaidAPI.getDiagramFromText(text);
    const { nodes, edges } = db.getData();
    charts.push({ labels: nodes.map((node) => show(node.label)), edges: edges.length });
  }
  console.log(JSON.stringify(charts));
}

main().catch((problem) => {
  console.error(problem);
  process.exit(1);
});
