// What the node has found in a file, each with the control that settles it.
import { $, make, quoted } from './dom.js';
import { namesIn } from './fields.js';
import { isLink, isPicture } from './look.js';
/** @import { FieldsEditor, Preview } from './fields_editor.js' */

/**
 * @typedef {object} Finding
 * @property {string} kind
 * @property {string} detail
 * @property {boolean} [refuses]
 * @property {number} [line]
 * @property {string} [role]
 * @property {string} [column]
 * @property {string} [value]
 */

// Something would be lost or published. The other kinds report a choice that the node has made.
const WARNING_KINDS = ['loss', 'unreadable_member', 'oversized_record', 'no_unique_id', 'invalid_weights', 'unpublished', 'public_value'];

/**
 * @param {Finding} finding
 * @param {FieldsEditor} editor
 * @returns {[string, () => void]} The label of a button, and what it does.
 */
function remedyOf({ kind, refuses, role = '', column = '', value = '' }, editor) {
  const { fields } = editor, hasRole = editor.hasRole(role), hasColumn = hasRole && editor.hasColumn(column);
  if (kind === 'unsplit_list') return [`Split at ${quoted(value)}`, () => editor.replace({ ...fields, separator: value })];
  if (role === 'split' && column) return ['Split it', () => editor.replace({ ...fields, split: [...namesIn(fields, 'split'), column] })];
  if (hasColumn && ['mass', 'unpublished'].includes(kind)) return [`Give it the role ${role}`, () => editor.change(role, column, true)];
  if (hasColumn && ['unreadable_member', 'invalid_weights', 'public_value'].includes(kind)) return [`Clear the role ${role}`, () => editor.change(role, column, false)];
  if (hasRole || kind === 'guess') return [hasRole ? `Go to the role ${role}` : 'Check the columns', () => editor.pointAt(role || 'text')];
  if (editor.isForFile && !role && !refuses) return ['Choose a corrected file', () => $('file').click()];
  return ['Edit the roles as JSON', () => editor.pointAt('')];
}

/**
 * @param {Finding} finding
 * @param {FieldsEditor | null} editor Null if the roles cannot change.
 */
export function rowOfFinding(finding, editor) {
  const row = make('li', { class: finding.refuses ? 'warning doubt' : WARNING_KINDS.includes(finding.kind) ? 'warning' : 'hint' },
    make('p', { class: 'sentence' }, (finding.line && !finding.role ? `line ${finding.line}: ` : '') + finding.detail));
  // A remark has nothing to settle.
  if (!editor || finding.kind === 'remark' && !finding.refuses && !finding.role) return row;
  const [text, act] = remedyOf(finding, editor);
  row.appendChild(make('button', { type: 'button' }, text)).addEventListener('click', act);
  return row;
}

// A page of the product itself, unlike a column such as supplier_url.
const LINK_COLUMN = /^((product|item|page|canonical|web)[ _.-]?)?(url|link|permalink|href)$|^web ?site$|^home ?page$/i;

/**
 * Proposes the private columns that a shop shows. They stay private until the button is pressed.
 * @param {Preview} preview
 * @param {FieldsEditor} editor
 */
export function rowOfProposal({ columns, price_column: price, fields }, editor) {
  /** @param {(text: string, name: string) => boolean} fits */
  const unshown = fits => {
    const fitting = columns.filter(({ name, examples }) => examples.length && examples.every(text => fits(text.replace(/^\[?["']?/, ''), name)));
    return fitting.some(({ granted }) => granted.includes('value')) ? undefined : fitting.find(({ name, exposure, fixed }) =>
      exposure === 'private' && !fixed.value && !namesIn(fields, 'hidden').includes(name))?.name;
  };
  const proposed = Object.entries({ picture: unshown(isPicture), price, link: unshown((text, name) => isLink(text, name) && LINK_COLUMN.test(name)) })
    .flatMap(([use, column]) => column === undefined ? [] : [{ use, column }]);
  if (!proposed.length) return [];
  const button = make('button', { type: 'button', class: 'primary' }, proposed.length > 1 ? 'Show these columns' : 'Show this column');
  button.addEventListener('click', () => editor.changeAll(proposed.flatMap(({ use, column }) =>
    ['value', ...use === 'price' ? ['numbers'] : []].map(role => ({ role, column, granted: true })))));
  return [make('li', { class: 'hint proposal' }, make('p', {},
    `Visitors could see ${new Intl.ListFormat('en').format(proposed.map(({ use, column }) => `the ${use} in ${quoted(column)}`))}.`), button)];
}
