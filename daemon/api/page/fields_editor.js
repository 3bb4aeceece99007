// The columns of a file or of stored records with their roles, beside the results that visitors would get.
import { make, number, report, several, write } from './dom.js';
import { furtherUsesOf, namesIn, obstacleTo, privacyOf, rolesOf, withRoleToggled } from './roles.js';
/** @import { Column, Fields, Role } from './roles.js' */
/** @import { Item } from './trifecta-search.d.ts' */

/**
 * @typedef {Record<'line', number> & Record<'detail', string>} RejectedLine
 * @typedef {object} Preview The response of POST preview.
 * @property {Fields} fields
 * @property {Column[]} columns
 * @property {Item[]} items
 * @property {number} rejected
 * @property {RejectedLine[]} errors
 * @property {string[]} notes
 * @property {string | null} doubt
 */

/** @type {[Role, string][]} */
const ROLE_LABELS = [['text', 'Title'], ['id', 'Id'], ['search', 'Search'], ['filter', 'Filter'], ['number', 'Number'],
  ['rank', 'Rank'], ['show', 'Show']];
const EXAMPLE_CHARACTERS = 40, REJECTIONS_PREVIEWED = 3;

/** @type {(text: string, length: number) => string} */
const shortened = (text, length) => text.length > length ? [...text].slice(0, length).join('') + '\u2026' : text;

/**
 * The node's messages name its parameters.
 * @param {string} message
 */
export const inFormTerms = message => message.replace('the parameter sheet chooses from', 'under Sheet, you can enter')
  .replace(/add encoding=(\S+)$/, 'enter $1 under Encoding');

/**
 * @param {Item & {named_details?: Record<string, string | string[]>}} item
 * @param {string} valueName The column of a value that is no object.
 */
function previewOfItem({ id, text, aliases = [], details, named_details: named, tags = [], location, numbers = {}, weight, value }, valueName) {
  const shown = value !== null && typeof value === 'object' && !Array.isArray(value) ? Object.entries(value) : [[valueName, value]];
  const parts = [['id', id === text ? undefined : id], ['also named', aliases.join(', ')], ['also found by', named ? Object.values(named).flat().join(' \u00b7 ') : details],
    ['place', location && `${location.lat}, ${location.lon}`], ['rank', weight ? number(weight) : ''],
    ...Object.entries(numbers).filter(([name]) => shown.every(([other]) => other !== name)), ...shown]
    .filter(([, part]) => part !== undefined && part !== '')
    .map(([name, part]) => `${name}: ${shortened(typeof part === 'string' ? part : JSON.stringify(part), 2 * EXAMPLE_CHARACTERS)}`);
  return make('li', {}, make('strong', { dir: 'auto' }, text), ' ', ...tags.flatMap(tag => [make('span', { class: 'badge' }, tag), ' ']),
    make('small', {}, parts.join(' \u00b7 ')));
}

export class FieldsEditor {
  /** @type {Fields} */
  fields = {};
  /** @type {Column[]} */
  #columns = [];
  /** @type {'free' | 'stored' | 'fixed'} What may change: all, all but the ids, or nothing. */
  #freedom = 'free';
  #element;
  #onChange;

  /**
   * @param {HTMLElement} element Gets the editor.
   * @param {() => void} onChange The fields have changed, and need a new preview.
   */
  constructor(element, onChange) {
    this.#element = element;
    this.#onChange = onChange;
    element.append(/** @type {HTMLTemplateElement} */ (document.getElementById('fields-editor')).content.cloneNode(true));
    this.#part('json').addEventListener('change', () => this.#takeJson());
    this.close();
  }

  close() { this.#element.hidden = true; }

  /**
   * @param {Fields} fields
   * @param {Column[]} columns
   * @param {'free' | 'stored' | 'fixed'} freedom
   */
  open(fields, columns, freedom) {
    this.#columns = columns;
    this.#freedom = freedom;
    this.#part('columns').replaceChildren(...columns.map(column => this.#rowOf(column)));
    this.#part('json').toggleAttribute('readonly', freedom === 'fixed');
    this.#element.hidden = false;
    this.adopt(fields);
  }

  /**
   * Shows what the node made of the fields.
   * @param {Preview | Error} preview
   * @param {string} [instead] Stands in place of the results.
   */
  showPreview(preview, instead = '') {
    const { items = [], notes = [], errors = [], rejected = 0, doubt = null } = preview instanceof Error ? {} : preview;
    this.#part('results').ariaBusy = 'false';
    this.#part('results').replaceChildren(...instead ? [make('li', { class: 'hint' }, instead)] : items.map(item => previewOfItem(item, namesIn(this.fields, 'value')[0] ?? 'value')));
    report(this.#part('doubt'), preview instanceof Error ? preview : doubt ? new Error(doubt) : '');
    const faults = errors.slice(0, REJECTIONS_PREVIEWED).map(({ line, detail }) => this.#freedom === 'stored' ? detail : `line ${line}: ${detail}`);
    const sentences = [...notes.map(inFormTerms), ...rejected ? [`${several(rejected, 'row')} among the first cannot be used: ${faults.join('; ')}`] : []];
    this.#part('notes').replaceChildren(...sentences.map(sentence => make('li', { class: 'sentence' }, sentence)));
  }

  /** @param {string} name */
  #part(name) { return /** @type {HTMLElement} */ (this.#element.querySelector('.' + name)); }

  /** @param {Column} column */
  #rowOf({ name, examples }) {
    const boxes = ROLE_LABELS.map(([role, label]) => {
      const box = make('input', { type: 'checkbox', 'aria-label': `${label}: ${name}` });
      box.addEventListener('click', event => {
        const obstacle = this.#obstacleTo(name, role);
        if (obstacle) event.preventDefault();
        else this.#change(withRoleToggled(this.fields, this.#columns, name, role));
        write(/** @type {Element} */ (box.closest('li')?.querySelector('.obstacle')), obstacle);
      });
      return make('label', {}, box, label);
    });
    return make('li', {},
      make('strong', { dir: 'auto' }, name), make('span', { class: 'badge privacy' }),
      make('small', { dir: 'auto' }, examples.map(example => shortened(example, EXAMPLE_CHARACTERS)).join(' \u00b7 ') || 'empty'),
      make('div', { class: 'roles' }, ...boxes, make('span', { class: 'uses hint' })), make('p', { class: 'obstacle hint', role: 'status' }));
  }

  /**
   * @param {string} name
   * @param {Role} role
   */
  #obstacleTo(name, role) {
    if (this.#freedom === 'fixed') return "These are the collection's roles. Change them under Columns and settings, or replace all items.";
    const isObject = this.#columns.some(column => column.name.startsWith(name + '.'));
    return isObject && role !== 'show' && !rolesOf(this.fields, name)[role] ? 'Choose among its parts.'
      : obstacleTo(this.fields, name, role, this.#freedom === 'stored');
  }

  /** @param {Fields} fields */
  adopt(fields) {
    this.fields = fields;
    const json = /** @type {HTMLTextAreaElement} */ (this.#part('json'));
    if (json !== document.activeElement) json.value = JSON.stringify(fields);
    this.#columns.forEach(({ name }, i) => {
      const row = this.#part('columns').children[i], roles = rolesOf(fields, name), uses = furtherUsesOf(fields, name);
      row.querySelectorAll('input').forEach((box, k) => {
        box.checked = roles[ROLE_LABELS[k][0]];
        box.ariaDisabled = String(Boolean(this.#obstacleTo(name, ROLE_LABELS[k][0])));
      });
      row.classList.toggle('seen', roles.show);
      for (const [part, text] of [['privacy', privacyOf(fields, name)], ['uses', uses.length ? 'Also: ' + uses.join(', ') : '']])
        write(/** @type {Element} */ (row.querySelector('.' + part)), text);
    });
  }

  /** @param {Fields} fields */
  #change(fields) {
    this.adopt(fields);
    for (const remark of this.#element.querySelectorAll('.obstacle')) write(remark, '');
    this.#part('results').ariaBusy = 'true';
    this.#onChange();
  }

  #takeJson() {
    try {
      const fields = JSON.parse(/** @type {HTMLTextAreaElement} */ (this.#part('json')).value);
      if (fields?.constructor !== Object) throw new Error('expected an object');
      this.#change(fields);
    } catch (error) {
      report(this.#part('doubt'), new Error(`the JSON was not used: ${Object(error).message}`));
    }
  }
}
