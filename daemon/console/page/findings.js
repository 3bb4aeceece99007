// What the node has found in a file, each with the control that settles it.
import { $, make, quoted } from './dom.js';
import { namesIn } from './fields.js';
/** @import { FieldsEditor } from './fields_editor.js' */

/**
 * @typedef {object} Finding
 * @property {string} kind
 * @property {string} detail
 * @property {boolean} [refuses]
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
  const { fields } = editor, label = editor.labelOf(role), hasColumn = label && editor.hasColumn(column);
  if (kind === 'unsplit_list') return [`Split at ${quoted(value)}`, () => editor.replace({ ...fields, separator: value })];
  if (role === 'split' && column) return ['Split it', () => editor.replace({ ...fields, split: [...namesIn(fields, 'split'), column] })];
  if (hasColumn && ['mass', 'unpublished'].includes(kind)) return [`${label} by it`, () => editor.change(role, column, true)];
  if (hasColumn && ['unreadable_member', 'invalid_weights', 'public_value'].includes(kind)) return [`Clear ${label}`, () => editor.change(role, column, false)];
  if (label || kind === 'guess') return [label ? `Go to ${label}` : 'Check the columns', () => editor.pointAt(role || 'text')];
  if (editor.isForFile && !role && !refuses) return ['Choose a corrected file', () => $('file').click()];
  return ['Edit the roles as JSON', () => editor.pointAt('')];
}

/**
 * @param {Finding} finding
 * @param {FieldsEditor | null} editor Null if the roles cannot change.
 */
export function rowOfFinding(finding, editor) {
  const row = make('li', { class: finding.refuses ? 'warning doubt' : WARNING_KINDS.includes(finding.kind) ? 'warning' : 'hint' },
    make('p', { class: 'sentence' }, finding.detail));
  if (!editor) return row;
  const [text, act] = remedyOf(finding, editor);
  row.appendChild(make('button', { type: 'button' }, text)).addEventListener('click', act);
  return row;
}
