// Why a result ranks where it does: the node's explanation, in the order in which it sorts.
import { make, number, quoted, several } from './dom.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

// By tier: Closeness in storage/match/query.h.
const WORD_MATCHES = ['equals the query', 'equals the query, ignoring case, accents and marks',
  'begins with the query', 'begins with the query, ignoring case, accents and marks',
  '1 typo from the query', 'begins 1 typo from the query', '2 typos from the query', 'begins 2 typos from the query'];

/**
 * @param {NonNullable<Item['explain']>} explanation
 * @param {number} weight
 * @param {boolean} decays
 */
function relevanceReasons({ exact_cost, strength, exact_name, terms, factors }, weight, decays) {
  const matches = terms.map(({ term, match, text, in: part, field: member = part, cost, exact_cost }) =>
    `${quoted(term)}${text ? ' \u2192 ' + text : ''} (${match}${member ? ' in ' + member : ''}${cost ? ' +' + exact_cost : ''})`);
  const product = Object.values(factors).reduce((a, b) => a * b, 1);
  const named = Object.entries(factors).map(([name, factor]) => ` \u00d7\u00a0${+factor.toFixed(3)}\u00a0${name}`).join('');
  // A decayed weight is reported rounded, so its product would not be what the node compares.
  const score = decays ? `Score: decayed weight of about ${number(weight)}`
    : `Score ${number((weight + 1) * product)}: (weight ${number(weight)} + 1)`;
  return [...exact_name ? ['Exact name'] : [],
    ...terms.length ? [`Cost ${exact_cost}: ${matches.join(', ')}`] : [],
    ...strength && strength !== 'close' ? [`A ${strength} match`] : [], score + named];
}

/**
 * @param {Item} item
 * @param {Collection} collection
 */
export function explanationOf({ explain, tier = 0, pinned, weight = 0 }, { type, half_life }) {
  const match = `Match: ${type === 'items' ? several(tier, 'typo') : WORD_MATCHES[tier]}. `;
  const reasons = pinned ? ['A pin puts it here, whatever its score']
    : explain ? relevanceReasons(explain, weight, Boolean(half_life)) : [`${match}Weight ${number(weight)}`];
  return make('span', { class: 'reasons' }, ...reasons.map(reason => make('span', {}, reason)));
}

/**
 * @param {Item} first
 * @param {Collection} collection
 */
export const orderOf = ({ explain, pinned }, { type }) => (pinned ? 'Sorted by pins, ' : 'Sorted by ') + (
  explain || pinned ? 'exact name, lower cost, higher score, shorter text, then id'
  : type === 'items' ? 'fewer typos, higher weight, shorter text, then id' : 'closer match, higher weight, then byte order');
