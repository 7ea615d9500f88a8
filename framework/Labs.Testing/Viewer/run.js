// A run: the columns of its events, and everything that is derived from them.
'use strict';

const Role = { plain: 0, follows: 1, stands: 2, leads: 3, epoch: 4, log: 5, commit: 6, cut: 7 };

// The scenario does these things itself, so they are not effects of an earlier operation.
const ScenarioKinds = new Set(['invoke', 'deviates', 'start', 'cut', 'join', 'partition', 'heal', 'latency', 'pause', 'resume', 'drift', 'clock']);

class Run {
  constructor(data) {
    Object.assign(this, data);
    const count = this.count = data.at.length;
    this.seconds = new Float64Array(count);
    this.causeOf = new Int32Array(count).fill(-1);
    this.callOf = new Int32Array(count).fill(-1);
    let ticks = 0;
    for (let i = 0; i < count; i++) {
      this.seconds[i] = (ticks += data.at[i]) / 1e7;
      if (data.cause[i] > 0) this.causeOf[i] = Math.max(-1, i - data.cause[i]);
      if (data.call[i] >= 0) this.callOf[i] = Math.max(-1, i - data.call[i]);
    }
    this.readStates();
    this.readNodes();
    this.readCalls();
    this.readOperations();
    this.violation = this.findViolation();
    // An older picture, which is opened for comparison, has no clues.
    this.opening = this.clues?.[0]?.event ?? this.violation;
  }

  kindOf(i) { return this.texts[this.kind[i]]; }
  nodeOf(i) { return this.texts[this.node[i]]; }
  peerOf(i) { return this.texts[this.peer[i]]; }
  typeOf(i) { return this.texts[this.type[i]]; }
  textOf(i) { return this.texts[this.text[i]]; }
  idOf(i) { return this.first + i; }

  // The only node of a group needs no number.
  shortNameOf(node) {
    const [group] = this.texts[node].split('/');
    return this.nodes.filter(other => this.texts[other].startsWith(`${group}/`)).length === 1 ? group : this.texts[node];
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

  // Divides each node's time into stretches in which its column looks the same.
  readNodes() {
    this.nodes = [];
    this.stretches = new Map();
    const present = new Map();
    for (let i = 0; i < this.count; i++) {
      const node = this.node[i];
      const name = this.texts[node];
      if (name === 'world' || name === 'tester') continue;
      let now = present.get(node);
      if (!now) {
        this.nodes.push(node);
        this.stretches.set(node, []);
        now = { from: i, up: true, paused: false, cut: '', epoch: '', epochName: '', role: Role.plain, duty: '' };
      }
      const next = { ...now, from: i };
      const kind = this.kindOf(i);
      if (kind === 'crash') Object.assign(next, { up: false, paused: false });
      if (kind === 'start') next.up = true;
      if (kind === 'pause') next.paused = true;
      if (kind === 'resume') next.paused = false;
      for (const value of this.changes.get(i) || []) {
        if (value.role === Role.cut) next.cut = value.text;
        if (value.role === Role.epoch) Object.assign(next, { epoch: value.text, epochName: value.name });
        if (value.role >= Role.follows && value.role <= Role.leads) Object.assign(next, { role: value.role, duty: value.text });
      }
      if (present.has(node) && next.up === now.up && next.paused === now.paused && next.cut === now.cut
        && next.epoch === now.epoch && next.role === now.role) continue;
      this.stretches.get(node).push(next);
      present.set(node, next);
    }
    this.nodes = this.nodes.filter(node => !this.isReplaced(node));
    const order = name => /^client/.test(name) ? 1 : 0;
    this.nodes.sort((a, b) => order(this.texts[a]) - order(this.texts[b]));
  }

  // Whether a node was shut down for good before the next group of the same kind began, such as paxos2 after paxos.
  isReplaced(node) {
    const groupOf = other => /^([a-z]+)(\d*)\//.exec(this.texts[other]) || [];
    const [, name, number] = groupOf(node);
    const stretches = this.stretches.get(node);
    const end = stretches[stretches.findLastIndex(stretch => stretch.up) + 1];
    return Boolean(name && end) && [...this.stretches].some(([other, [first]]) => {
      const [, otherName, otherNumber] = groupOf(other);
      return otherName === name && Number(otherNumber) > Number(number) && first.from > end.from;
    });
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

  // Finds out where each message arrived, or why it was lost.
  readCalls() {
    this.arrival = new Int32Array(this.count).fill(-1);
    // A message can arrive twice, and then this is where each copy came from.
    this.origin = new Int32Array(this.count).fill(-1);
    this.arrivalDistanceMax = 0;
    this.fate = new Map();
    this.isFolded = Uint8Array.from(this.repeated);
    this.isHidden = new Uint8Array(this.count);
    for (let i = 0; i < this.count; i++) {
      const kind = this.kindOf(i);
      const cause = this.causeOf[i];
      if (cause >= 0 && (kind === 'receive' || kind === 'answer' || kind === 'late')) {
        if (this.arrival[cause] < 0) this.arrival[cause] = i;
        this.origin[i] = cause;
        this.arrivalDistanceMax = Math.max(this.arrivalDistanceMax, i - cause);
      }
      if (kind === 'lost' && cause >= 0) {
        this.fate.set(cause, this.textOf(i));
        if (this.seconds[cause] === this.seconds[i]) this.isHidden[i] = 1;
      }
      if (kind === 'deviates') this.isHidden[i] = 1;
    }
  }

  readOperations() {
    this.operations = new Map();
    for (let i = 0; i < this.count; i++) {
      const kind = this.kindOf(i);
      // Operations that begin at once don't cause each other.
      if ((kind === 'invoke' || kind === 'deviates') && this.kindOf(this.causeOf[i]) === 'invoke') this.causeOf[i] = this.causeOf[this.causeOf[i]];
      if (kind === 'invoke') this.operations.set(i, { from: i, to: -1, node: this.node[i], key: this.typeOf(i), place: '', isConflict: false });
      const operation = this.operations.get(this.callOf[i]);
      if (!operation) continue;
      if (kind === 'return') operation.to = i;
      if (kind === 'order') operation.place = this.textOf(i).split(' ')[0];
      if (kind === 'conflict') operation.isConflict = true;
    }
  }

  // Returns the event at which the page opens. This is the wrong state that a probe showed before the failure, or the wrong result of a
  // client, which the suite may check much later, or else the failure. A failure without a cause, such as a timeout, gets the suite's last
  // note as its cause.
  findViolation() {
    const last = kind => {
      for (let i = this.count - 1; i >= 0; i--) if (this.kindOf(i) === kind) return i;
      return -1;
    };
    const [explanation, failure, conflict, story] = [last('explanation'), last('failure'), last('conflict'), last('story')];
    // The reason begins with the wrong state, unless the failure explains itself, as an exception does.
    if (explanation >= 0 && failure >= 0 && this.after) return explanation;
    if (failure >= 0 && conflict >= 0 && this.kindOf(this.causeOf[conflict]) === 'return') return this.causeOf[conflict];
    if (failure >= 0 && this.causeOf[failure] < 0) this.causeOf[failure] = story;
    return failure >= 0 ? failure : this.count - 1;
  }

  get hasFailed() { return this.verdict !== 'passed' && this.verdict !== 'inconclusive'; }

  get isLate() { return this.verdict === 'liveness'; }

  // Whether a single event of a server or client broke the run. A timeout and a budget have no such event.
  get isBrokenByEvent() {
    return this.hasFailed && !this.isLate && this.verdict !== 'budget' && this.stretches.has(this.node[this.breaking]);
  }

  // The operations that the failure is about: those with wrong results, or after a timeout the one that the scenario waited for. If it
  // waited for something else, they are all operations without an answer.
  get accused() {
    const all = [...this.operations.values()];
    const wrong = all.filter(one => one.isConflict);
    if (wrong.length || !this.isLate) return wrong;
    const isAbandoned = one => this.stretches.get(one.node).some(stretch => stretch.from > one.from && !stretch.up);
    const waiting = all.filter(one => one.to < 0 && !isAbandoned(one));
    const awaited = this.operations.get(this.causeOf[this.violation]);
    return waiting.includes(awaited) ? [awaited] : waiting;
  }

  // Returns the last message of each link that was silent for the last half second, the longest silence first.
  silentLinks() {
    const last = new Map();
    for (let i = 0; i < this.count; i++)
      if (this.kindOf(i) === 'send' && this.nodes.includes(this.node[i])) last.set(`${this.node[i]} ${this.peer[i]}`, i);
    return [...last.values()].filter(i => this.end - this.seconds[i] > 0.5).sort((a, b) => a - b);
  }

  // The event on a server or client that caused the failure.
  get breaking() {
    let at = this.violation;
    while (at >= 0 && !this.stretches.has(this.node[at])) at = this.causeOf[at];
    return at < 0 ? this.violation : at;
  }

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
    let repeated = this.isFolded[i] ? this.callOf[i] : -1;
    for (let at = this.causeOf[i]; at >= 0 && chain.length < 1000; at = this.causeOf[at]) {
      if (this.isFolded[at] && repeated >= 0 && this.callOf[at] !== repeated) continue;
      repeated = this.isFolded[at] ? this.callOf[at] : -1;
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
  effectsOf(i, end = this.count - 1, isOther = () => false) {
    const isEffect = new Uint8Array(this.count);
    const effects = [];
    isEffect[i] = 1;
    for (let at = i + 1; at <= end; at++) {
      if (this.causeOf[at] < 0 || !isEffect[this.causeOf[at]] || isOther(at)) continue;
      isEffect[at] = 1;
      effects.push(at);
    }
    return effects;
  }

  // Returns the steps of an operation: its effects, the causes of its return, and the crashes in between.
  stepsOf({ from, to }) {
    const end = to < 0 ? this.count - 1 : to;
    const isOther = i => ScenarioKinds.has(this.kindOf(i));
    const steps = new Set([from, end, ...this.effectsOf(from, end, isOther), ...this.causesOf(end).filter(i => i > from)]);
    for (let i = from; i < end; i++) if (this.kindOf(i) === 'crash') steps.add(i);
    return [...steps].filter(i => !this.isHidden[i]).sort((a, b) => a - b);
  }

  // Returns the last events before i at which a node started, crashed, or changed any state except its log and its links.
  turningPoints(node, i, max, known) {
    const points = [];
    for (let at = i - 1; at >= 0 && points.length < max; at--) {
      if (this.node[at] !== node || known[at]) continue;
      const kind = this.kindOf(at);
      const isTurn = (this.changes.get(at) || []).some(value => ![Role.log, Role.commit, Role.cut].includes(value.role) && value.name !== 'applied');
      if (isTurn || kind === 'crash' || (kind === 'start' && this.textOf(at))) points.push(at);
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

function timeText(seconds) {
  const microseconds = Math.round(seconds * 1e6);
  const [whole, fraction] = [Math.floor(microseconds / 1e6), String(microseconds % 1e6).padStart(6, '0')];
  return `${whole}.${fraction.slice(0, 3)} ${fraction.slice(3)}`;
}

function spanText(seconds) {
  if (seconds >= 1) return `${+seconds.toFixed(seconds < 10 ? 2 : 1)} s`;
  if (seconds >= 0.9995e-3) return `${+(seconds * 1e3).toFixed(seconds < 1e-2 ? 1 : 0)} ms`;
  return seconds < 5e-7 ? '' : `${Math.round(seconds * 1e6)} µs`;
}
