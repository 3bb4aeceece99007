// What a load will do, and what it has done, in the words of the console. Nothing here sends a request or touches the page.
import { titleOf } from './api.js';
import { number, quoted, several } from './dom.js';
/** @import { Collection } from './api.js' */
/** @import { Fields } from './fields.js' */
/** @import { RejectedLine } from './fields_editor.js' */
/** @import { Finding } from './findings.js' */

/**
 * @typedef {object} Load
 * @property {'create' | 'add' | 'sync' | 'merge' | 'replace'} mode
 * @property {Collection} target As it was previewed.
 * @property {Fields} fields Empty for words.
 * @typedef {object} BulkSummary The response of POST bulk. Only a dry run has the last three.
 * @property {number} added
 * @property {number} existing
 * @property {number} [missing]
 * @property {number} [blocked]
 * @property {number} [unlisted]
 * @property {number} [deleted]
 * @property {number} rejected
 * @property {RejectedLine[]} errors
 * @property {Finding[]} [findings]
 * @property {string[]} [ignored_columns]
 * @property {number} [changed]
 * @property {string[]} [examples]
 * @property {boolean} [too_much_loss]
 * @typedef {Load & Record<'counts', BulkSummary>} Plan
 */

/** @type {(load: Load, count: number) => string} */
const entriesOf = ({ target }, count) => several(count, target.type === 'items' ? 'item' : 'word');

/**
 * The counts, and what else the user should know before the load.
 * @param {Plan} plan
 */
export function forecastOf(plan) {
  const { added, existing, changed = 0, unlisted = 0, missing = 0, blocked = 0, rejected, examples = [], ignored_columns: ignored = [] } = plan.counts;
  const same = existing - changed - (plan.mode === 'merge' ? 0 : blocked);
  return [`In ${plan.mode === 'create' ? 'the new collection ' : ''}${titleOf(plan.target.name)}, this adds ${entriesOf(plan, added)}, ` +
    `changes ${number(changed)} and deletes ${number(unlisted)}.`,
  [examples.length && `New or changed: ${examples.map(quoted).join(', ')}${added + changed > examples.length ? ' and others' : ''}.`, same > 0 && `Rows that change nothing: ${number(same)}.`,
    blocked && `Blocked, and staying so: ${number(blocked)}.`, missing && `Skipped for an unknown id: ${number(missing)}.`,
    rejected && `${several(rejected, 'row')} cannot be stored.`, plan.target.type === 'words' && ignored.length && `Columns that are left out: ${ignored.join(', ')}.`].filter(Boolean).join(' ')];
}

/**
 * The label of the button that starts it.
 * @param {Load & Partial<Plan>} plan
 */
export function actionOf(plan) {
  const { mode, target, counts: { changed = 0, unlisted = 0 } = {} } = plan, title = titleOf(target.name);
  const harm = unlisted ? `, and delete ${entriesOf(plan, unlisted)}` : changed && mode === 'add' ? `, and overwrite ${entriesOf(plan, changed)}` : '';
  return { create: 'Create', add: 'Add to', sync: 'Sync', merge: 'Merge into', replace: 'Replace' }[mode] + ` ${title}${harm}`;
}

/**
 * What the user must agree to first, because it suggests a wrong file. It is empty otherwise.
 * @param {Plan} plan
 */
export function consentOf(plan) {
  const { unlisted = 0, rejected, too_much_loss } = plan.counts;
  if (!unlisted || !(rejected || too_much_loss)) return '';
  return `Delete ${number(unlisted)} of the ${entriesOf(plan, plan.target.count ?? 0)} in ${titleOf(plan.target.name)}, although ` +
    (rejected ? 'they may include those of the rows that cannot be stored' : 'so large a loss suggests a wrong or incomplete file');
}

/**
 * @param {Plan} plan
 * @param {BulkSummary} stored A replacement fills an empty generation, so only its plan has compared.
 */
export function outcomeOf(plan, stored) {
  const { added, deleted = 0 } = plan.mode === 'replace' ? { ...plan.counts, deleted: plan.counts.unlisted } : stored, { changed } = plan.counts;
  return `Loaded into ${titleOf(plan.target.name)}: ` + [`${entriesOf(plan, added)} added`, changed && `${number(changed)} changed`, deleted && `${number(deleted)} deleted`,
    stored.missing && `${several(stored.missing, 'row')} had an unknown id`, stored.rejected && `${several(stored.rejected, 'row')} rejected`].filter(Boolean).join(', ') + '.';
}
