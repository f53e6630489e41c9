/**
 * Prints the processor time in milliseconds that the program in artifacts/playground needs to start, for its first
 * check, and for a check after a key stroke. Other programs on the machine hardly change it.
 */
import { readFileSync } from 'node:fs';
import { dotnet } from '../artifacts/playground/_framework/dotnet.js';

const ROUNDS = 20;

const text = readFileSync(new URL('../src/ConsulGen.Playground/page/prod.yml', import.meta.url), 'utf8');
let last = 0;

function lap() {
  const { user, system } = process.cpuUsage();
  const time = (user + system) / 1000 - last;
  last += time;
  return time;
}

const { getAssemblyExports, getConfig } = await dotnet.create();
const { ConsulGen } = await getAssemblyExports(getConfig().mainAssemblyName);
const start = lap();
ConsulGen.Playground.Program.Check('prod', text);
const first = lap();
ConsulGen.Playground.Program.Prepare();
ConsulGen.Playground.Program.Check('prod', text.replace('true', 'truex'));
lap();
for (let i = 0; i < ROUNDS; i++) ConsulGen.Playground.Program.Check('prod', text.replace('true', `truex${i}`));
console.log(JSON.stringify({ start, first, next: lap() / ROUNDS }));
process.exit();
