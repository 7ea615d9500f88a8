// Sorts and filters the students. All data is already in the page, so this script never creates markup from a student's text.

const table = document.getElementById('students');
const body = table.tBodies[0];
const rows = [...body.rows];
const heads = [...table.tHead.rows[0].cells];
const scenarios = [...document.querySelectorAll('#scenarios button')]
  .map(button => ({ name: button.dataset.value, title: button.textContent }));
const buttons = [...document.querySelectorAll('button[data-filter]')];
const chosen = document.getElementById('chosen');
const fields = { text: document.getElementById('text'), section: document.getElementById('section') };

// The filters' values by name, and the order. The browser's history keeps them, so that a reload, Back and Forward show the same table.
const view = { wanted: {}, order: null };
const remember = () => history.replaceState(view, '');

// Drops case and accents, and makes all apostrophes alike. Unicode doesn't split these letters into a plain letter and a mark.
const plainLetters = { ł: 'l', ø: 'o', đ: 'd', ð: 'd', ħ: 'h', ı: 'i', ß: 'ss', æ: 'ae', œ: 'oe' };
const plain = text => text.toLowerCase().normalize('NFD').replace(/[‘’ʼʻ`´]/g, "'")
  .replace(/[\u0300-\u036f]|[łøđðħıßæœ]/g, letter => plainLetters[letter] ?? '');
const texts = new Map(rows.map(row => [row, plain([...[...row.cells].map(cell => cell.textContent), row.dataset.ids].join('\n'))]));
const names = new Map(rows.map(row => [row, plain(row.dataset.names)]));

// Only the words of a name may come in any order. Otherwise 'team 2' would find every team with 2 points.
const hasName = (row, text) => text.match(/[^\s,]+/g)?.every(word => names.get(row).includes(word));

const cellsOf = row => row.querySelectorAll('td.map > a, td.map > i');

// The condition for each filter to show a row.
const filters = {
  text: (row, value) => texts.get(row).includes(value) || hasName(row, value),
  section: (row, value) => row.dataset.section === value,
  state: (row, value) => row.dataset.state === value,
  share: (row, value) => row.dataset.share === value,
  scenario: (row, value) => row.dataset.fails?.split(' ').includes(`${scenarios.findIndex(one => one.name === value)}`),
};

function showWanted() {
  const wanted = Object.entries(view.wanted).filter(([, value]) => value !== '')
    .map(([name, value]) => [filters[name], name === 'text' ? plain(value.trim()) : value]);
  let count = 0;
  for (const row of rows) {
    row.hidden = !wanted.every(([accepts, value]) => accepts(row, value));
    count += row.hidden ? 0 : 1;
  }
  const scenario = scenarios.find(one => one.name === view.wanted.scenario);
  chosen.hidden = !scenario;
  chosen.dataset.value = scenario?.name ?? '';
  chosen.textContent = scenario ? `Fails: ${scenario.title}` : '';
  for (const button of buttons) button.setAttribute('aria-pressed', view.wanted[button.dataset.filter] === button.dataset.value);
  document.getElementById('count').textContent = count === rows.length ? '' : `${count} of ${rows.length} shown`;
}

function filter(name, value) {
  view.wanted[name] = value;
  showWanted();
  remember();
}

// Émile comes before Zoë, Team 2 before Team 10, and release 1.9.0 before 1.10.0.
const collator = new Intl.Collator('en', { numeric: true });

// In a column of numbers, a word such as "excused" is less than any number.
const numberIn = text => isNaN(text) ? -1 : Number(text);

function sort(column, isDown) {
  view.order = { heading: heads[column].textContent, isDown };
  for (const head of heads) head.removeAttribute('aria-sort');
  heads[column].setAttribute('aria-sort', isDown ? 'descending' : 'ascending');
  const hasNumbers = heads[column].classList.contains('n');
  const compare = (a, b) => (hasNumbers && numberIn(a) - numberIn(b)) || collator.compare(a, b);
  // Empty cells come last in both directions.
  const sorted = rows.map(row => [row.cells[column].textContent, row])
    .sort(([a], [b]) => (a === '') - (b === '') || (isDown ? compare(b, a) : compare(a, b)));
  body.append(...sorted.map(([, row]) => row));
  remember();
}

document.addEventListener('click', event => {
  const inScenarios = event.target.closest('#scenarios tbody tr')?.querySelector('button');
  const button = event.target.closest('button[data-filter]');
  const head = event.target.closest('th[data-sort]');
  if (inScenarios) {
    filter('scenario', inScenarios.dataset.value);
    chosen.focus({ preventScroll: true });
    document.getElementById('tools').scrollIntoView();
  }
  else if (button) filter(button.dataset.filter, button.getAttribute('aria-pressed') === 'true' ? '' : button.dataset.value);
  // The first click puts the highest number first, or sorts a text from A to Z.
  else if (head) sort(head.cellIndex, head.hasAttribute('aria-sort') ? !view.order.isDown : head.classList.contains('n'));
});
// A link within the page makes another entry in the history, which needs the view too.
window.addEventListener('popstate', remember);
for (const [name, field] of Object.entries(fields)) field?.addEventListener('input', () => filter(name, field.value));
table.addEventListener('mouseover', event => {
  const cell = event.target;
  if (cell.parentElement.className === 'map' && !cell.title)
    cell.title = scenarios[[...cellsOf(cell.parentElement.parentElement)].indexOf(cell)]?.title ?? '';
});

// A later batch may have rewritten this page with other columns and filters. A filter without a control could never be removed.
const isOffered = (name, value) => name === 'text' || (name === 'section'
  ? [...fields.section?.options ?? []].some(option => option.value === value)
  : buttons.some(button => button.dataset.filter === name && button.dataset.value === value));

if (history.state) {
  const { wanted, order } = history.state;
  view.wanted = Object.fromEntries(Object.entries(wanted).filter(([name, value]) => isOffered(name, value)));
  for (const [name, field] of Object.entries(fields)) if (field) field.value = view.wanted[name] ?? '';
  showWanted();
  const sorted = heads.find(head => head.textContent === order?.heading);
  if (sorted) sort(sorted.cellIndex, order.isDown);
}
