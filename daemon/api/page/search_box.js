// The search box: the combobox with list autocomplete of the ARIA Authoring Practices. The focus stays
// in the input; arrows move aria-activedescendant.
'use strict';

const input = $('search'), list = $('words'), found = $('found');
let active = -1;      // the marked option
let running = null;   // the search under way

function close() {
  list.hidden = true;
  active = -1;
  input.setAttribute('aria-expanded', 'false');
  input.removeAttribute('aria-activedescendant');
}

function mark(index) {
  const options = list.children;
  if (active >= 0) options[active].setAttribute('aria-selected', 'false');
  active = (index + options.length) % options.length;
  options[active].setAttribute('aria-selected', 'true');
  options[active].scrollIntoView({ block: 'nearest' });
  input.setAttribute('aria-activedescendant', options[active].id);
}

function choose(option) {
  input.value = option.firstChild.textContent;
  close();
  search({ silently: true });
}

function showWords(words, weights) {
  close();
  list.replaceChildren(...words.map((word, i) => {
    const option = make('li', { id: 'word-' + i, role: 'option', 'aria-selected': 'false' },
      make('span', {}, word));
    if (weights[i]) option.append(make('span', { class: 'weight' }, number(weights[i])));
    option.addEventListener('mousedown', event => { event.preventDefault(); choose(option); });
    return option;
  }));
  list.hidden = !words.length;
  input.setAttribute('aria-expanded', String(words.length > 0));
}

// How many words begin just so. Where none does, the list has those that are like it.
function countText(count, words) {
  return count ? several(count, 'word') : words.length ? 'none; closest matches:' : 'none';
}

// `silently`: only says how many there are; the list stays closed.
async function search({ silently = false } = {}) {
  running?.abort();
  pointTo(input.value);
  if (!input.value) {
    close();
    write(found, '');
    return;
  }
  running = new AbortController();
  const { signal } = running;
  const query = encodeURIComponent(input.value);
  try {
    const [{ results, weights }, { count }] = await Promise.all([
      ask('api/v1/search?fold=true&typos=auto&weights=true&q=' + query, signal),
      ask('api/v1/count?q=' + query, signal)]);
    if (!silently) showWords(results, weights);
    write(found, countText(count, results));
  } catch (error) {
    if (error.name === 'AbortError') return;
    close();
    write(found, error.message);
  }
}

input.addEventListener('input', () => search());
input.addEventListener('blur', close);
input.addEventListener('keydown', event => {
  if (event.isComposing) return;
  const open = !list.hidden;
  if (event.key === 'ArrowDown') { if (open) mark(active + 1); else search(); }
  else if (event.key === 'ArrowUp') { if (open) mark(active < 0 ? -1 : active - 1); }
  else if (event.key === 'Escape') { if (open) close(); else { input.value = ''; search(); } }
  else return;
  event.preventDefault();
});
$('search-form').addEventListener('submit', event => {
  event.preventDefault();
  if (active >= 0) choose(list.children[active]); else search();
});
