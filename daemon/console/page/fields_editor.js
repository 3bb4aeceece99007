// The columns of a file or of stored records as a table of roles, above the search box that visitors would get.
// A click only records a wish. The node applies it, and its next preview says what each column has.
import { make, several, write } from './dom.js';
import { rowOfFinding, rowOfProposal } from './findings.js';
import { dress, itemsIn, lookOf } from './look.js';
/** @import { Fields } from './fields.js' */
/** @import { Finding } from './findings.js' */
/** @import { Item, TrifectaSearchElement } from '../elements/trifecta-search.d.ts' */

/**
 * @typedef {Record<'line', number> & Record<'detail', string>} RejectedLine
 * @typedef {Record<'role' | 'column', string> & Record<'granted', boolean>} RoleChange
 * @typedef {object} Column
 * @property {string} name
 * @property {string[]} examples
 * @property {string[]} roles
 * @property {string[]} granted
 * @property {Record<string, string | undefined>} fixed
 * @property {keyof EXPOSURES} exposure
 * @typedef {object} Preview The response of POST preview.
 * @property {Fields} fields
 * @property {Column[]} columns
 * @property {Item[]} items
 * @property {string} [value_name]
 * @property {string} [price_column]
 * @property {boolean} [words]
 * @property {string} [sheet]
 * @property {string[]} [sheets]
 * @property {number} rejected
 * @property {RejectedLine[]} errors
 * @property {Finding[]} findings
 * @property {string | null} doubt
 */

const ROLES = ['text', 'id', 'details', 'tags', 'numbers', 'weight', 'value'];
// Roles without a checkbox that are worth a mention.
const FURTHER_ROLES = ['aliases', 'location', 'expires'];
const EXPOSURES = { shown: 'See it', partly_shown: 'See part of it', searched: 'Can guess it', filtered: 'Can guess it',
  ordering: 'See its order', private: 'Private', discarded: 'Not stored' };
const REJECTIONS_PREVIEWED = 3, ITEMS_PREVIEWED = 5;

export class FieldsEditor {
  /** @type {Fields} */
  fields = {};
  /** @type {RoleChange[]} Those that `fields` do not have yet. */
  changes = [];
  /** @type {Map<string, Column>} In the order of the rows. */
  #columns = new Map();
  /** @type {'free' | 'stored' | 'fixed'} Whose roles they are: a file's, the stored items', or the collection's for a file. */
  #freedom = 'free';
  #element;
  #onChange;

  /**
   * @param {HTMLElement} element Gets the editor.
   * @param {() => void} onChange The fields or the changes need a new preview.
   */
  constructor(element, onChange) {
    this.#element = element;
    this.#onChange = onChange;
    element.append(document.importNode(/** @type {HTMLTemplateElement} */ (document.getElementById('fields-editor')).content, true));
    this.#part('exposure-header').before(...ROLES.map(role => make('th', { role: 'columnheader', scope: 'col', class: 'role' }, role)));
    this.#part('json').addEventListener('change', () => this.#takeJson());
    this.close();
  }

  get isForFile() { return this.#freedom !== 'stored'; }
  /** @param {string} role */
  hasRole(role) { return ROLES.includes(role); }
  /** @param {string} name */
  hasColumn(name) { return this.#columns.has(name); }

  close() { this.#element.hidden = true; }

  /**
   * @param {Fields} fields
   * @param {Column[]} columns
   * @param {'free' | 'stored' | 'fixed'} freedom
   */
  open(fields, columns, freedom) {
    this.#columns = new Map(columns.map(column => [column.name, column]));
    this.#freedom = freedom;
    this.#part('rows').replaceChildren(...[...this.#columns.values()].map(column => this.#rowOf(column)));
    this.#part('roles').hidden = !columns.length;
    this.#part('json').toggleAttribute('readonly', freedom === 'fixed');
    write(this.#part('obstacle'), '');
    this.#element.hidden = false;
    this.adopt(fields, columns);
  }

  /**
   * Shows the roles that the node has reported, and forgets the changes.
   * @param {Fields} fields
   * @param {Column[]} columns
   */
  adopt(fields, columns) {
    this.fields = fields;
    this.changes = [];
    for (const column of columns) if (this.hasColumn(column.name)) this.#columns.set(column.name, column);
    const json = /** @type {HTMLTextAreaElement} */ (this.#part('json'));
    if (json !== document.activeElement) json.value = JSON.stringify(fields);
    [...this.#columns.values()].forEach(({ name, roles, granted, exposure }, i) => {
      const row = this.#part('rows').children[i];
      for (const box of row.querySelectorAll('input')) {
        box.checked = granted.includes(box.value);
        box.ariaDisabled = String(Boolean(this.#obstacleTo(name, box.value)));
      }
      row.classList.toggle('seen', granted.includes('value'));
      for (const [part, text] of [['privacy', EXPOSURES[exposure]], ['uses', roles.filter(role => FURTHER_ROLES.includes(role)).join(', ')]])
        write(/** @type {Element} */ (row.querySelector('.' + part)), text);
    });
  }

  /**
   * Shows what the node made of the fields. After an error, the changes are undone.
   * @param {Preview | Error} preview
   * @param {string} [instead] Stands in place of the search box.
   */
  showPreview(preview, instead = '') {
    if (preview instanceof Error) this.adopt(this.fields, []);
    const { errors = [], rejected = 0, findings = [] } = preview instanceof Error
      ? { findings: [{ kind: 'remark', detail: preview.message, refuses: true }] } : preview;
    const items = preview instanceof Error || instead ? [] : itemsIn(preview), box = /** @type {TrifectaSearchElement} */ (this.#part('results'));
    dress(box, lookOf(items, this.fields));
    box.source = async () => ({ items: items.slice(0, ITEMS_PREVIEWED), message: '' });
    box.search();
    box.ariaBusy = 'false';
    this.#part('outlook').hidden = !items.length;
    write(this.#part('instead'), instead);
    // The list of sheets is the control of its finding, and the plan of a load lists the rows that a file loses.
    const faults = errors.slice(0, REJECTIONS_PREVIEWED).map(({ detail }) => detail), all = [...findings.filter(({ kind }) => kind !== 'other_sheets'),
      ...rejected && !this.isForFile ? [{ kind: 'loss', role: 'text', detail: `${several(rejected, 'row')} among the first cannot be used: ${faults.join('; ')}` }] : []];
    this.#part('notes').replaceChildren(...all.map(finding => rowOfFinding(finding, this.#freedom === 'fixed' ? null : this)),
      ...preview instanceof Error || this.#freedom === 'fixed' ? [] : rowOfProposal(preview, this));
  }

  /**
   * @param {string} role
   * @param {string} column
   * @param {boolean} granted
   */
  change(role, column, granted) { this.changeAll([{ role, column, granted }]); }

  /** @param {RoleChange[]} changes */
  changeAll(changes) {
    this.changes = [...this.changes, ...changes];
    // The node has chosen that for the former id.
    if (this.isForFile && changes.some(({ role }) => role === 'id' || role === 'text' && !this.fields.id)) this.fields = { ...this.fields, number_repeats: undefined };
    this.#askAgain();
  }

  /** @param {Fields} fields */
  replace(fields) {
    this.fields = fields;
    this.#askAgain();
  }

  /** @param {string} role Its first checkbox that is set gets the focus; without a role, the JSON does. */
  pointAt(role) {
    if (!role) this.#part('json').closest('details')?.toggleAttribute('open', true);
    const boxes = [...this.#part('rows').querySelectorAll('input')].filter(box => box.value === role);
    (boxes.find(box => box.checked) ?? boxes[0] ?? this.#part('json')).focus();
  }

  /** @param {string} name */
  #part(name) { return /** @type {HTMLElement} */ (this.#element.querySelector('.' + name)); }

  #askAgain() {
    // The button of a finding is about to disappear.
    if (this.#part('notes').contains(document.activeElement)) this.#part('notes').focus();
    write(this.#part('obstacle'), '');
    this.#part('results').ariaBusy = 'true';
    this.#onChange();
  }

  /** @param {Column} column */
  #rowOf({ name, examples }) {
    const cells = ROLES.map(role => {
      const box = /** @type {HTMLInputElement} */ (make('input', { type: 'checkbox', value: role, 'aria-label': `${role}: ${name}` }));
      box.addEventListener('click', event => {
        const obstacle = this.#obstacleTo(name, role);
        if (!obstacle) return this.change(role, name, box.checked);
        event.preventDefault();
        write(this.#part('obstacle'), `The role ${role} of ${name} cannot change: ${obstacle}.`);
      });
      return make('td', { role: 'cell', class: 'role' }, make('label', {}, box));
    });
    return make('tr', { role: 'row' }, make('th', { role: 'rowheader', scope: 'row' }, make('bdi', {}, name), ' ', make('small', { class: 'uses' })),
      make('td', { role: 'cell', class: 'example', dir: 'auto' }, examples.join(' \u00b7 ') || 'empty'), ...cells,
      make('td', { role: 'cell', class: 'exposure' }, make('span', { class: 'badge privacy' })));
  }

  /**
   * @param {string} name
   * @param {string} role
   */
  #obstacleTo(name, role) {
    return this.#freedom === 'fixed' ? 'an added file follows the roles of the collection; change those first, or replace all items'
      : this.#columns.get(name)?.fixed[role];
  }

  #takeJson() {
    try {
      const fields = JSON.parse(/** @type {HTMLTextAreaElement} */ (this.#part('json')).value);
      if (fields?.constructor !== Object) throw new Error('expected an object');
      this.changes = [];
      this.replace(fields);
    } catch (error) {
      write(this.#part('obstacle'), `The JSON was not used: ${Object(error).message}`);
    }
  }
}
