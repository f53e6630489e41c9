// usage: node dashboard.cjs MODULES < [dashboard]; prints what Grafana's own types say against them.
'use strict';

const { spawnSync } = require('node:child_process');
const { mkdtempDisposableSync, readFileSync, writeFileSync } = require('node:fs');
const { join, resolve } = require('node:path');

const modules = resolve(process.argv[2]);

// JSON has the texts of enumerations, which TypeScript takes for others.
const head = `
import type { Dashboard } from '@grafana/schema';
import type { Options as Stat } from '@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen';
import type { Options as TimeSeries } from '@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen';
type Given<T> = T extends string ? \`\${T}\` : T extends unknown[] ? T : T extends object ? { [K in keyof T]?: Given<T[K]> } : T;
type Plain<T> = T extends string ? \`\${T}\` : T extends object ? { [K in keyof T]: Plain<T[K]> } : T;
`;

const options = { stat: 'Stat', timeseries: 'TimeSeries' };

function typed(dashboard, i) {
  const lines = [`export const dashboard${i}: Plain<Dashboard> = ${JSON.stringify(dashboard)};`];
  for (const panel of dashboard.panels) {
    if (panel.type === 'row') continue;
    lines.push(`export const options${i}x${panel.id}: Given<${options[panel.type]}> = ${JSON.stringify(panel.options)};`);
  }
  return lines.join('\n');
}

// The imports are found only from below the modules.
using directory = mkdtempDisposableSync(join(modules, 'dashboards-'));
const file = join(directory.path, 'dashboards.ts');
writeFileSync(file, head + JSON.parse(readFileSync(0, 'utf8')).map(typed).join('\n'));
const compiler = join(modules, 'node_modules/typescript/bin/tsc');
const settings = ['--strict', '--noEmit', '--skipLibCheck', '--module', 'esnext', '--moduleResolution', 'bundler'];
const { status, stdout, stderr } = spawnSync(process.execPath, [compiler, ...settings, file], { encoding: 'utf8' });
if (status !== 0 && stdout === '') throw new Error(stderr);
process.stdout.write(stdout);
