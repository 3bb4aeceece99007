// Drops a collection, once its name is typed.
import { failure, pathOf, send } from './api.js';
import { $, field, onSubmit, report, write } from './dom.js';
import { forgetDrafts } from './draft.js';
import { place } from './views.js';

/** @param {(name: string) => void} onDropped */
export function watchDropForm(onDropped) {
  document.addEventListener('moved', () => {
    field('drop-name').value = '';
    $('drop-collection').toggleAttribute('open', false);
    write($('drop-label'), `Type ${place.collection} to confirm`);
    report($('drop-status'), '');
  });
  onSubmit('drop-form', async () => {
    const name = place.collection;
    if (!name || field('drop-name').value.trim() !== name) return report($('drop-status'), new Error(`nothing was dropped; type ${name} first`));
    report($('drop-status'), 'Dropping\u2026');
    const outcome = await send(pathOf(name), { method: 'DELETE' }).catch(error => failure('cannot drop ' + name, error));
    if (outcome instanceof Error) return report($('drop-status'), outcome);
    forgetDrafts(name);
    onDropped(name);
  });
}
