// Sorts and filters the students. All data is already in the page, so this script never creates markup from a student's text.

const table = document.getElementById('students');
const body = table.tBodies[0];
const rows = [...body.rows];
const texts = new Map(rows.map(row => [row, row.textContent.toLowerCase()]));
const names = [...document.querySelectorAll('#scenarios [data-name]')].map(cell => cell.textContent);
const wanted = {};

const cellsOf = row => row.querySelectorAll('td.map > a, td.map > i');

// The condition for each filter to show a row.
const filters = {
  text: (row, value) => texts.get(row).includes(value),
  section: (row, value) => row.dataset.section === value,
  state: (row, value) => row.dataset.state === value,
  share: (row, value) => row.dataset.share.split(' ').includes(value),
  scenario: (row, value) => row.dataset.fails?.split(' ').includes(value),
};

function filter(name, value) {
  if (value === '') delete wanted[name];
  else wanted[name] = value;
  let count = 0;
  for (const row of rows) {
    row.hidden = !Object.entries(wanted).every(([key, selected]) => filters[key](row, selected));
    count += row.hidden ? 0 : 1;
  }
  for (const button of document.querySelectorAll('button[data-filter]'))
    button.setAttribute('aria-pressed', wanted[button.dataset.filter] === button.dataset.value);
  document.getElementById('count').textContent = count === rows.length ? '' : `${count} of ${rows.length} shown`;
}

const valueOf = (row, column) => {
  const text = row.cells[column].textContent;
  // Release 1.9.0 comes before 1.10.0.
  if (/^\d+\.\d+\.\d+$/.test(text)) return text.replace(/\d+/g, number => number.padStart(6, '0'));
  return text !== '' && !isNaN(text) ? Number(text) : text.toLowerCase();
};

// Orders cells by kind: first empty ones, then words, then numbers.
const rank = value => value === '' ? 0 : typeof value === 'string' ? 1 : 2;
const compare = (a, b) => rank(a) - rank(b) || (a < b ? -1 : a > b ? 1 : 0);

function sort(head) {
  const isDown = head.getAttribute('aria-sort') !== 'descending';
  for (const other of table.tHead.rows[0].cells) other.removeAttribute('aria-sort');
  head.setAttribute('aria-sort', isDown ? 'descending' : 'ascending');
  const sorted = [...rows].sort((a, b) => compare(valueOf(a, head.cellIndex), valueOf(b, head.cellIndex)));
  body.append(...(isDown ? sorted.reverse() : sorted));
}

document.addEventListener('click', event => {
  const button = event.target.closest('button[data-filter]');
  const head = event.target.closest('th[data-sort]');
  if (button) filter(button.dataset.filter, button.getAttribute('aria-pressed') === 'true' ? '' : button.dataset.value);
  else if (head) sort(head);
});
document.getElementById('text').addEventListener('input', event => filter('text', event.target.value.trim().toLowerCase()));
document.getElementById('section')?.addEventListener('change', event => filter('section', event.target.value));
table.addEventListener('mouseover', event => {
  const cell = event.target;
  if (cell.parentElement.className === 'map' && !cell.title) cell.title = names[[...cellsOf(cell.parentElement.parentElement)].indexOf(cell)] ?? '';
});
