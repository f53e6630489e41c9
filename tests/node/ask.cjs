// usage: node ask.cjs MODULES < { examples: [text], strict: schema, workflow: text }; it answers in the same form.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const from = createRequire(`${process.argv[2]}/`);

async function main() {
  const asked = JSON.parse(readFileSync(0, 'utf8'));
  const Ajv = from('ajv').default;
  const strict = new Ajv({ logger: false }).compile(JSON.parse(asked.strict));
  const rejected = [];
  for (const text of asked.examples) {
    if (!strict(from('yaml').parse(text))) rejected.push(...strict.errors);
  }
  const lint = await from('actionlint').createLinter();
  const taken = [strict({ consulgen: 1, datacenters: {} }), strict({ consulgen: 2 })];
  console.log(JSON.stringify({ rejected, strict: taken, workflow: lint(asked.workflow, 'ci.yml') }));
}

main().catch((problem) => {
  console.error(problem);
  process.exit(1);
});
