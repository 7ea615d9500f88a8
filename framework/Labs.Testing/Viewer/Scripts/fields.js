// Rows that are too long for the window: the fields that matter come first, so that the cut hides only what is the same.
/* exported importantFirst */

// A value that is no longer than this is shown whole.
const ShortValueMax = 32;

/**
 * Splits a record, a list or a dictionary at its outermost commas. The text may end early, because long events are cut.
 * @param {string} text
 * @returns {{ head: string, items: string[], tail: string } | null} Null for a plain value.
 */
function splitFields(text) {
  /** @type {string[]} */
  const items = [];
  let [head, depth, from] = ['', 0, 0];
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[,()[\]{}]/g)) {
    if ('([{'.includes(token) && depth++ === 0) [head, from] = [text.slice(0, index + 1), index + 1];
    const isEnd = depth > 0 && ')]}'.includes(token) && --depth === 0;
    if (!isEnd && !(token === ',' && depth === 1)) continue;
    items.push(text.slice(from, index).trim());
    from = index + 1;
    if (isEnd) return { head, items, tail: text.slice(index) };
  }
  return head ? { head, items: [...items, text.slice(from).trim()], tail: '' } : null;
}

/**
 * Returns the items that an earlier value lacks, each without the parts that it shares with its predecessor.
 * @param {string[]} before
 * @param {string[]} now
 * @returns {string[]}
 */
function changedItems(before, now) {
  /** @type {(item: string) => string | undefined} */
  const nameOf = item => /^(?:"[^"]*"|[\w-]+)[=:]/.exec(item)?.[0];
  return now.filter(item => !before.includes(item)).map(item => {
    const earlier = before.find(other => nameOf(item) && nameOf(other) === nameOf(item));
    const [old, parts] = [splitFields(earlier ?? ''), splitFields(item)];
    if (item.length <= ShortValueMax || !parts || old?.head !== parts.head) return item;
    const changed = changedItems(old.items, parts.items);
    if (!changed.length || changed.length === parts.items.length) return item;
    // A long list already begins with the number of items that it leaves out.
    return `${parts.head}${changed[0].startsWith('...') ? '' : '…, '}${changed.join(', ')}${parts.tail}`;
  });
}

/**
 * Rearranges the text of a message or a saved state. A reply begins with its Booleans and enums, and loses the name of its type.
 * @param {string} before The text of the last event of the same sort.
 * @param {string} now
 * @param {boolean} isReply
 * @returns {{ head: string, important: string, rest: string } | null} Null if no field stands out.
 */
function importantFirst(before, now, isReply) {
  const [old, parts] = [splitFields(before), splitFields(now)];
  if (!parts) return null;
  const flags = isReply ? parts.items.filter(item => /^\w+=(?!null$)[A-Za-z]\w*$/.test(item)) : [];
  const others = parts.items.filter(item => !flags.includes(item));
  const known = old?.head === parts.head ? old.items : others;
  const important = [...flags, ...changedItems(known, others)].join(', ');
  if (!important || (!isReply && important === parts.items.join(', '))) return null;
  const rest = others.filter(item => known.includes(item)).map(item => `, ${item}`).join('') + parts.tail;
  // The name of a kind, such as Answer.Refused, is the most important part of a reply.
  const isKind = parts.head.includes('.');
  return { head: isReply && !isKind ? `…${parts.head.slice(-1)}` : parts.head, important, rest };
}
