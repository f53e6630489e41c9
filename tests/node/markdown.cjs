// usage: node markdown.cjs MODULES < [text, ...]; prints of each what it consists of: all but the words.
'use strict';

const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const { marked } = createRequire(`${process.argv[2]}/`)('marked');

const parts = (tokens) => tokens.flatMap(part);

function part(token) {
  switch (token.type) {
    // GitHub makes mentions and links of these signs.
    case 'text':
      return token.tokens ? parts(token.tokens) : (token.raw.match(/[@#]/g) ?? []);
    case 'escape':
    case 'space':
      return [];
    // What a browser makes of it is in its own signs.
    case 'html':
      return ['html ' + token.raw.trim()];
    case 'list':
      return [['list', ...token.items.map((item) => parts(item.tokens))]];
    case 'table':
      return [['table', ...[token.header, ...token.rows].map((row) => row.map((cell) => parts(cell.tokens)))]];
    default:
      return [[token.type, ...parts(token.tokens ?? [])]];
  }
}

const texts = JSON.parse(readFileSync(0, 'utf8'));
process.stdout.write(JSON.stringify(texts.map((text) => JSON.stringify(parts(marked.lexer(text))))));
