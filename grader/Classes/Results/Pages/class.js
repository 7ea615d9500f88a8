// Sorts and filters the students. All data is already in the page, so this script never creates markup from a student's text.

const table = document.getElementById('students');
const body = table.tBodies[0];
const rows = [...body.rows];
const heads = [...table.tHead.rows[0].cells];
const names = [...document.querySelectorAll('#scenarios [data-name]')].map(cell => cell.textContent);
const fields = { text: document.getElementById('text'), section: document.getElementById('section') };

// The filters' values by name, and the order. The browser's history keeps them, so that Back returns to the same table.
const view = history.state ?? { wanted: {}, order: null };

// Drops case and accents. Unicode doesn't split these letters into a plain letter and a mark.
const plainLetters = { ł: 'l', ø: 'o', đ: 'd', ð: 'd', ħ: 'h', ı: 'i', ß: 'ss', æ: 'ae', œ: 'oe' };
const plain = text => text.toLowerCase().normalize('NFD').replace(/[\u0300-\u036f]|[łøđðħıßæœ]/g, letter => plainLetters[letter] ?? '');
const texts = new Map(rows.map(row => [row, plain([...row.cells].map(cell => cell.textContent).join('\n'))]));

const cellsOf = row => row.querySelectorAll('td.map > a, td.map > i');

// The condition for each filter to show a row.
const filters = {
  text: (row, value) => texts.get(row).includes(value),
  section: (row, value) => row.dataset.section === value,
  state: (row, value) => row.dataset.state === value,
  share: (row, value) => row.dataset.share === value,
  scenario: (row, value) => row.dataset.fails?.split(' ').includes(value),
};

function showWanted() {
  const wanted = Object.entries(view.wanted).filter(([, value]) => value !== '')
    .map(([name, value]) => [filters[name], name === 'text' ? plain(value.trim()) : value]);
  let count = 0;
  for (const row of rows) {
    row.hidden = !wanted.every(([accepts, value]) => accepts(row, value));
    count += row.hidden ? 0 : 1;
  }
  for (const button of document.querySelectorAll('button[data-filter]'))
    button.setAttribute('aria-pressed', view.wanted[button.dataset.filter] === button.dataset.value);
  document.getElementById('count').textContent = count === rows.length ? '' : `${count} of ${rows.length} shown`;
}

function filter(name, value) {
  view.wanted[name] = value;
  showWanted();
}

// Émile comes before Zoë, Team 2 before Team 10, and release 1.9.0 before 1.10.0.
const collator = new Intl.Collator('en', { numeric: true });

// In a column of numbers, a word such as "excused" is less than any number.
const numberIn = text => isNaN(text) ? -1 : Number(text);

function sort(column, isDown) {
  view.order = [column, isDown];
  for (const head of heads) head.removeAttribute('aria-sort');
  heads[column].setAttribute('aria-sort', isDown ? 'descending' : 'ascending');
  const hasNumbers = heads[column].classList.contains('n');
  const compare = (a, b) => (hasNumbers && numberIn(a) - numberIn(b)) || collator.compare(a, b);
  // Empty cells come last in both directions.
  const sorted = rows.map(row => [row.cells[column].textContent, row])
    .sort(([a], [b]) => (a === '') - (b === '') || (isDown ? compare(b, a) : compare(a, b)));
  body.append(...sorted.map(([, row]) => row));
}

document.addEventListener('click', event => {
  const button = event.target.closest('button[data-filter]');
  const head = event.target.closest('th[data-sort]');
  if (button) filter(button.dataset.filter, button.getAttribute('aria-pressed') === 'true' ? '' : button.dataset.value);
  // The first click puts the highest number first, or sorts a text from A to Z.
  else if (head) sort(head.cellIndex, view.order?.[0] === head.cellIndex ? !view.order[1] : head.classList.contains('n'));
  else if (event.target.closest('a')) history.replaceState(view, '');
});
for (const [name, field] of Object.entries(fields)) field?.addEventListener('input', () => filter(name, field.value));
table.addEventListener('mouseover', event => {
  const cell = event.target;
  if (cell.parentElement.className === 'map' && !cell.title) cell.title = names[[...cellsOf(cell.parentElement.parentElement)].indexOf(cell)] ?? '';
});

// The stored view is used only once, because a later batch may rewrite this page with other columns and filters.
if (history.state) {
  history.replaceState(null, '');
  for (const [name, field] of Object.entries(fields)) if (field) field.value = view.wanted[name] ?? '';
  showWanted();
  if (heads[view.order?.[0]]) sort(...view.order);
}
