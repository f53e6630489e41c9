// Asks yaml-language-server, as an editor does. Each text gets the first line of FILE, which names its schema.
// usage: node editor.cjs MODULES FILE < { complete: [text with | at the cursor], validate: [text] }
// It prints { complete: [{ label: inserted text }], validate: [[message]] }.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { fileURLToPath, pathToFileURL } = require('node:url');

const from = createRequire(`${process.argv[2]}/`);
const file = process.argv[3];

async function main() {
  const asked = JSON.parse(readFileSync(0, 'utf8'));
  const { getLanguageService } = from('yaml-language-server/out/src/languageservice/yamlLanguageService');
  const { TextDocument } = from('vscode-languageserver-textdocument');
  const service = getLanguageService({
    schemaRequestService: async (uri) => readFileSync(fileURLToPath(uri), 'utf8'),
    workspaceContext: { resolveRelativePath: (path, base) => new URL(path, base).href },
    telemetry: { send() {}, sendTrack() {}, sendError: (...problem) => console.error(...problem) },
    yamlSettings: {},
  });
  service.configure({ validate: true, completion: true });
  const firstLine = readFileSync(file, 'utf8').split('\n')[0];
  let version = 0;
  const open = (text) => TextDocument.create(pathToFileURL(file).href, 'yaml', (version += 1), text);

  const complete = [];
  for (const marked of asked.complete) {
    const text = `${firstLine}\n${marked}`;
    const document = open(text.replace('|', ''));
    const { items } = await service.doComplete(document, document.positionAt(text.indexOf('|')), false);
    complete.push(Object.fromEntries(items.map((item) => [item.label, item.textEdit?.newText ?? item.insertText])));
  }
  const validate = [];
  for (const text of asked.validate) {
    const problems = await service.doValidation(open(`${firstLine}\n${text}`), false);
    validate.push(problems.map((problem) => problem.message));
  }
  console.log(JSON.stringify({ complete, validate }));
}

main().catch((problem) => {
  console.error(problem);
  process.exit(1);
});
