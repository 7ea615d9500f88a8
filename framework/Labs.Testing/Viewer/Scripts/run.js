// A run: the columns of its events, and look-ups in them. EventColumns.cs computes the columns.

class Run {
  constructor(data) {
    // An older picture, which is opened for comparison, lacks these parts.
    Object.assign(this, { evidence: [], conditions: [], looks: [], arrives: [], fate: [], delayed: [], hidden: [] }, data);
    const count = this.count = data.at.length;
    this.seconds = new Float64Array(count);
    this.causeOf = new Int32Array(count).fill(-1);
    this.callOf = new Int32Array(count).fill(-1);
    // For a message, its first arrival; for each arrival, the event that sent the message.
    this.arrival = new Int32Array(count).fill(-1);
    this.origin = new Int32Array(count).fill(-1);
    this.arrivalDistanceMax = 0;
    let ticks = 0;
    for (let i = 0; i < count; i++) {
      this.seconds[i] = (ticks += data.at[i]) / 1e7;
      if (data.cause[i] > 0) this.causeOf[i] = Math.max(-1, i - data.cause[i]);
      if (data.call[i] >= 0) this.callOf[i] = Math.max(-1, i - data.call[i]);
      if (!this.arrives[i] || this.causeOf[i] < 0) continue;
      const sent = this.origin[i] = this.causeOf[i];
      if (this.arrival[sent] < 0) this.arrival[sent] = i;
      this.arrivalDistanceMax = Math.max(this.arrivalDistanceMax, i - sent);
    }
    this.stretches = new Map(this.conditions);
    this.lookByKind = new Map(this.looks.map(look => [look.kind, look]));
    this.opening ??= this.violation;
    this.readStates();
  }

  lookOf(i) { return this.lookByKind.get(this.kindOf(i)) ?? { hasLabel: true, arrow: '·' }; }
  isResponse(i) { return this.peer[i] > 0 && this.callOf[i] >= 0 && this.callOf[i] !== i && this.origin[i] !== this.callOf[i]; }
  fateOf(i) { return this.texts[this.fate[i] ?? 0]; }
  kindOf(i) { return this.texts[this.kind[i]]; }
  nodeOf(i) { return this.texts[this.node[i]]; }
  peerOf(i) { return this.texts[this.peer[i]]; }
  typeOf(i) { return this.texts[this.type[i]]; }
  textOf(i) { return this.texts[this.text[i]]; }
  idOf(i) { return this.first + i; }

  // The only node of a group needs no number.
  shortNameOf(node) {
    const [group] = this.texts[node].split(/[/ ]/);
    return this.nodes.filter(other => this.texts[other].split(/[/ ]/)[0] === group).length === 1 ? group : this.texts[node];
  }

  readStates() {
    this.changes = new Map();
    const state = this.state;
    for (let at = 0; at < state.length;) {
      const event = state[at++];
      const values = [];
      for (let left = state[at++]; left > 0; left--, at += 3)
        values.push({ name: this.texts[state[at]], text: this.texts[state[at + 1]], role: state[at + 2] });
      this.changes.set(event, values);
    }
  }

  stretchAt(node, i) {
    const stretches = this.stretches.get(node) || [];
    let low = 0, high = stretches.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (stretches[middle].from <= i) low = middle + 1; else high = middle;
    }
    return stretches[low - 1];
  }

  // Returns a node's name, and whether the node is down or paused after an event.
  labelOf(node, i) {
    const { up, paused } = this.stretchAt(node, i) || { up: true };
    return `${this.texts[node]}${!up ? ' (down)' : paused ? ' (paused)' : ''}`;
  }

  // If an event's result has a row of its own, the state and the fields change only in that row.
  sideOf(i) {
    const isResult = at => this.causeOf[at] === i && this.node[at] === this.node[i] && this.seconds[at] === this.seconds[i];
    return !this.changes.has(i) && [...this.changes.keys()].some(isResult) ? 'before' : 'after';
  }

  get hasFailed() { return this.verdict !== 'passed' && this.verdict !== 'inconclusive'; }

  // Returns a node's state after an event: the value of each part, the event that set it, and the previous value.
  stateOf(node, i) {
    const state = new Map();
    for (const [at, values] of this.changes) {
      if (at > i) break;
      if (this.node[at] !== node) continue;
      // This runs for each change since the start, so it creates no object for most of them.
      for (const { name, text, role } of values) {
        const known = state.get(name);
        if (known) [known.before, known.text, known.role, known.since] = [known.text, text, role, at];
        else state.set(name, { name, text, role, since: at, before: '' });
      }
    }
    return state;
  }

  // Returns the chain of causes, latest first. It has only the latest of several calls in a row that repeat each other.
  causesOf(i) {
    const chain = [];
    let repeated = this.repeated[i] ? this.callOf[i] : -1;
    for (let at = this.causeOf[i]; at >= 0 && chain.length < 1000; at = this.causeOf[at]) {
      if (this.repeated[at] && repeated >= 0 && this.callOf[at] !== repeated) continue;
      repeated = this.repeated[at] ? this.callOf[at] : -1;
      chain.push(at);
    }
    return chain;
  }

  // Returns the last event before i that has the same node, kind, peer and type; -1 if there is none.
  lastLike(i) {
    const { node, kind, peer, type } = this;
    let at = i - 1;
    while (at >= 0 && (node[at] !== node[i] || kind[at] !== kind[i] || peer[at] !== peer[i] || type[at] !== type[i])) at--;
    return at;
  }

  // Returns the effects of an event, up to another event.
  effectsOf(i, end = this.count - 1) {
    const isEffect = new Uint8Array(this.count);
    const effects = [];
    isEffect[i] = 1;
    for (let at = i + 1; at <= end; at++) {
      if (this.causeOf[at] < 0 || !isEffect[this.causeOf[at]]) continue;
      isEffect[at] = 1;
      effects.push(at);
    }
    return effects;
  }

  // Returns a node's last turning points before i, except the known ones. Its last crash and restart are included however old they are.
  turningPoints(node, i, max, known) {
    const points = [];
    const wanted = new Set(['crash', 'start']);
    for (let at = i - 1; at >= 0; at--) {
      if (this.node[at] !== node || !this.turns[at]) continue;
      const isWanted = wanted.delete(this.kindOf(at)) || points.length < max;
      if (isWanted && !known.has(at)) points.push(at);
    }
    return points;
  }

  get end() { return this.count ? this.seconds[this.count - 1] : 0; }
}

async function unpack(text) {
  const bytes = Uint8Array.from(atob(text.trim()), letter => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}

function spanText(seconds) {
  if (seconds >= 1) return `${+seconds.toFixed(seconds < 10 ? 2 : 1)} s`;
  if (seconds >= 0.9995e-3) return `${+(seconds * 1e3).toFixed(seconds < 1e-2 ? 1 : 0)} ms`;
  return seconds < 5e-7 ? '' : `${Math.round(seconds * 1e6)} µs`;
}
