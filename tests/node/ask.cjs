// usage: node ask.cjs MODULES < { complete: [{text, line, character}], validate: [text], examples: [text], strict: schema, workflow: text }; it answers in the same form.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const from = createRequire(`${process.argv[2]}/`);

async function main() {
  const asked = JSON.parse(readFileSync(0, 'utf8'));
  const { getLanguageService } = from('yaml-language-server/out/server/src/languageservice/yamlLanguageService');
  const { TextDocument } = from('vscode-languageserver-textdocument');
  const service = getLanguageService({
    schemaRequestService: async () => asked.schema,
    workspaceContext: { resolveRelativePath: (path) => path },
    telemetry: { send() {}, sendTrack() {}, sendError: (...problem) => console.error(...problem) },
    yamlSettings: {},
  });
  service.configure({ validate: true, completion: true, schemas: [{ uri: 'file:///schema.json', fileMatch: ['*.yml'] }] });
  let version = 0;
  const document = (text) => TextDocument.create('file:///inventory.yml', 'yaml', (version += 1), text);

  const complete = [];
  for (const { text, line, character } of asked.complete) {
    const { items } = await service.doComplete(document(text), { line, character }, false);
    complete.push(Object.fromEntries(items.map((item) => [item.label, item.textEdit?.newText ?? item.insertText])));
  }
  const validate = [];
  for (const text of asked.validate) validate.push((await service.doValidation(document(text), false)).map((problem) => problem.message));

  const Ajv = from('ajv').default;
  const strict = new Ajv({ logger: false }).compile(JSON.parse(asked.strict));
  const rejected = [];
  for (const text of asked.examples) {
    rejected.push(...(await service.doValidation(document(text), false)));
    if (!strict(from('yaml').parse(text))) rejected.push(...strict.errors);
  }
  const lint = await from('actionlint').createLinter();
  const taken = [strict({ consulgen: 1, datacenters: {} }), strict({ consulgen: 2 })];
  console.log(JSON.stringify({ complete, validate, rejected, strict: taken, workflow: lint(asked.workflow, 'ci.yml') }));
}

main().catch((problem) => {
  console.error(problem);
  process.exit(1);
});
