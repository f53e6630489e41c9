import { download, element } from './dom.js';
import { call } from './engine.js';

/** Groups paths into directories. A directory that only contains another one is shown with it on one line. */
function treeOf(files) {
  const root = { directories: new Map(), files: [] };
  for (const file of files) {
    const parts = file.path.split('/');
    let at = root;
    for (const part of parts.slice(0, -1)) {
      if (!at.directories.has(part)) at.directories.set(part, { directories: new Map(), files: [] });
      at = at.directories.get(part);
    }
    at.files.push({ ...file, name: parts.at(-1) });
  }
  return root;
}

/** The file that a visitor wants to see first: the configuration of an agent. */
const firstOf = (files) => files.find((file) => /\/rootfs\/.*\.(hcl|json)$/.test(file.path)) ?? files[0];

/** A path that can break after each directory. */
const breakable = (path) => path.split('/').flatMap((part, i) => (i ? ['/', element('wbr'), part] : [part]));

export class Files {
  #panel;
  #path = '';

  constructor(panel) {
    this.#panel = panel;
  }

  /** @param {{ name: string, files: { path: string, part: number }[], templates: string[] }} bundle */
  async show(bundle) {
    if (!bundle.files.length) {
      this.#panel.replaceChildren(element('p', {}, 'Fix the errors to see the files.'));
      return;
    }

    const button = element('button', { type: 'button', id: 'download' }, 'Download ZIP');
    button.dataset.name = bundle.name;
    button.onclick = async () => download(`${bundle.name}.zip`, await call('Pack'), 'application/zip');
    this.#panel.replaceChildren(
      element(
        'div',
        { className: 'bar' },
        element('span', { className: 'soft' }, `${bundle.files.length} files. You commit and review them.`),
        button,
      ),
      bundle.templates.length
        ? element(
            'p',
            { className: 'note' },
            'This page can’t read your templates. ',
            `The command line also writes the files from ${bundle.templates.join(', ')}.`,
          )
        : '',
      element('div', { className: 'files' }, element('nav', { ariaLabel: 'Files' }), element('div', { id: 'file' })),
    );
    const shown = bundle.files.find((f) => f.path === this.#path) ?? firstOf(bundle.files);
    this.#fill(this.#panel.querySelector('nav'), treeOf(bundle.files), shown.path, '');
    await this.#open(shown);
  }

  #fill(parent, directory, shown, prefix) {
    const list = element('ul');
    for (let [name, child] of directory.directories) {
      let path = `${prefix}${name}/`;
      while (!child.files.length && child.directories.size === 1) {
        const [[next, only]] = child.directories;
        name += `/${next}`;
        path += `${next}/`;
        child = only;
      }
      const details = element('details', {}, element('summary', {}, name));
      // A bundle can have thousands of hosts, so a directory gets its entries when it opens.
      const fill = () => details.children.length === 1 && this.#fill(details, child, shown, path);
      details.addEventListener('toggle', fill);
      if (shown.startsWith(path)) {
        fill();
        details.open = true;
      }
      list.append(element('li', {}, details));
    }
    for (const file of directory.files) {
      const button = element('button', { type: 'button', onclick: () => this.#open(file) }, file.name);
      button.dataset.path = file.path;
      list.append(element('li', {}, button));
    }
    parent.append(list);
  }

  async #open(file) {
    this.#path = file.path;
    const text = await call('Read', file.path, file.part);
    if (this.#path !== file.path) return;
    for (const button of this.#panel.querySelectorAll('nav button'))
      button.setAttribute('aria-current', String(button.dataset.path === file.path));
    const copy = element('button', { type: 'button' }, 'Copy');
    copy.onclick = async () => {
      await navigator.clipboard.writeText(text);
      copy.textContent = 'Copied';
    };
    this.#panel
      .querySelector('#file')
      .replaceChildren(
        element('div', { className: 'bar' }, element('code', {}, ...breakable(file.path)), copy),
        element('pre', { tabIndex: 0 }, text),
      );
  }
}
