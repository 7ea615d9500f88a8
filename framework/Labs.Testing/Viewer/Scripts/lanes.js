// The drawings: the overview of the whole run, and the columns beside the list of events.

function theme() {
  const style = getComputedStyle(document.documentElement);
  const color = name => style.getPropertyValue(name).trim();
  return {
    ink: color('--ink'), soft: color('--soft'), line: color('--line'), paper: color('--paper'), bad: color('--bad'),
    mark: color('--mark'), cut: color('--cut'), epochs: [1, 2, 3, 4, 5, 6, 7, 8].map(n => color(`--epoch-${n}`)),
  };
}

// Returns the color of a term, which is the same everywhere. If a view or ballot isn't a number, its digits decide.
function epochColor(colors, epoch) {
  const number = parseInt(String(epoch).replace(/\D/g, '') || '0', 10);
  return number === 0 ? colors.soft : colors.epochs[(number - 1) % colors.epochs.length];
}

function epochNumber(epoch) {
  return (/\d+/.exec(epoch) || [epoch])[0].slice(0, 4);
}

// Writes a number on a patch of paper, so that it can be read on any line.
function drawLabel(pen, colors, text, left, middle) {
  pen.fillStyle = colors.paper;
  pen.fillRect(left - 1, middle - 5, pen.measureText(text).width + 2, 9);
  pen.fillStyle = colors.ink;
  pen.textAlign = 'left';
  pen.textBaseline = 'middle';
  pen.fillText(text, left, middle);
}

function fit(canvas, width, height) {
  const scale = window.devicePixelRatio || 1;
  const [wide, high] = [Math.round(width * scale), Math.round(height * scale)];
  if (canvas.width !== wide || canvas.height !== high) {
    canvas.width = wide;
    canvas.height = high;
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
  }
  const pen = canvas.getContext('2d');
  pen.setTransform(scale, 0, 0, scale, 0, 0);
  pen.clearRect(0, 0, width, height);
  return pen;
}

class Overview {
  constructor(canvas, run) {
    this.canvas = canvas;
    this.run = run;
    this.nodes = run.nodes;
    this.showWholeRun();
  }

  showWholeRun() {
    this.from = 0;
    this.to = this.run.end || 1;
  }

  reveal(seconds) {
    if (seconds < this.from || seconds > this.to) this.pan(seconds - (this.from + this.to) / 2);
  }

  get left() { return 76; }

  get isZoomed() { return this.from > 0 || this.to < this.run.end; }

  // The header and the overview together take at most a fifth of the window, unless the style gives the overview more.
  get height() {
    const pane = this.canvas.parentElement;
    const room = Math.max(window.innerHeight / 5 - pane.offsetTop, parseFloat(getComputedStyle(pane).minHeight) || 0) - 24;
    return Math.max(2, Math.min(12, Math.floor(room / Math.max(1, this.nodes.length))));
  }

  x(seconds) { return this.left + (seconds - this.from) / (this.to - this.from) * (this.width - this.left - 8); }

  secondsAt(x) { return this.from + (x - this.left) / (this.width - this.left - 8) * (this.to - this.from); }

  zoom(factor, around) {
    const length = Math.min(this.run.end || 1, Math.max(1e-5, (this.to - this.from) * factor));
    const share = (around - this.from) / (this.to - this.from);
    this.from = Math.max(0, Math.min(around - share * length, this.run.end - length));
    this.to = this.from + length;
  }

  pan(seconds) {
    const length = this.to - this.from;
    this.from = Math.max(0, Math.min(this.from + seconds, this.run.end - length));
    this.to = this.from + length;
  }

  draw(view) {
    const { run, height } = this;
    this.width = this.canvas.parentElement.clientWidth;
    const colors = theme();
    const rows = this.nodes.length;
    const pen = fit(this.canvas, this.width, rows * height + 19);
    pen.font = `${height < 10 ? 9 : 10}px system-ui, sans-serif`;
    pen.textBaseline = 'middle';
    this.nodes.forEach((node, row) => this.drawNode(pen, colors, node, row, height));
    this.drawAxis(pen, colors, rows * height);
    pen.fillStyle = colors.ink;
    for (const hit of view.hits) if (run.seconds[hit] >= this.from) pen.fillRect(this.x(run.seconds[hit]), rows * height, 1, 5);
    // The frame shows the part of the list's rows that lies in the zoomed period, if any.
    const [from, to] = [this.x(Math.max(view.from, this.from)), this.x(Math.min(view.to, this.to))];
    pen.strokeStyle = colors.mark;
    pen.lineWidth = 1.5;
    if (from <= to) pen.strokeRect(from - 2, 0.75, to - from + 4, rows * height - 0.5);
    const at = this.x(run.seconds[run.violation]);
    if (run.hasFailed && at >= this.left) {
      pen.fillStyle = colors.bad;
      pen.fillRect(at - 0.75, 0, 1.5, rows * height);
      pen.beginPath();
      pen.moveTo(at - 5, rows * height + 7);
      pen.lineTo(at + 5, rows * height + 7);
      pen.lineTo(at, rows * height);
      pen.fill();
    }
  }

  drawNode(pen, colors, node, row, height) {
    const { run } = this;
    const top = row * height;
    pen.textAlign = 'right';
    pen.fillStyle = colors.soft;
    if (row % Math.ceil(8 / height) === 0) pen.fillText(run.shortNameOf(node).slice(-13), this.left - 8, Math.max(4, top + height / 2));
    const stretches = run.stretches.get(node);
    pen.save();
    pen.beginPath();
    pen.rect(this.left, top, this.width - this.left, height);
    pen.clip();
    stretches.forEach((stretch, i) => {
      const from = this.x(run.seconds[stretch.from]);
      const to = i + 1 < stretches.length ? this.x(run.seconds[stretches[i + 1].from]) : this.x(run.end);
      if (!stretch.up) {
        pen.fillStyle = colors.line;
        pen.fillRect(from, top + height - 3, Math.max(1, to - from), 1);
        return;
      }
      const share = [0.45, 0.35, 0.6, 0.9][stretch.role];
      pen.fillStyle = epochColor(colors, stretch.epoch);
      pen.globalAlpha = stretch.paused ? 0.35 : 1;
      pen.fillRect(from, top + (height - 1) * (1 - share) + 1, Math.max(1, to - from), (height - 1) * share);
      pen.globalAlpha = 1;
      if (!stretch.cut) return;
      pen.fillStyle = colors.paper;
      for (let x = Math.max(from, this.left); x < Math.min(to, this.width); x += 5) pen.fillRect(x, top, 2, height);
    });
    if (height >= 9) this.drawEpochs(pen, colors, stretches, top + height / 2 + 1);
    pen.restore();
  }

  // Numbers each term that has room for it.
  drawEpochs(pen, colors, stretches, middle) {
    const { run } = this;
    const terms = stretches.filter(({ up, epoch }) => up && epoch).filter(({ epoch }, i, all) => epoch !== all[i - 1]?.epoch);
    terms.forEach(({ from, epoch }, i) => {
      const left = Math.max(this.left, this.x(run.seconds[from]));
      const right = Math.min(this.width, this.x(run.seconds[terms[i + 1]?.from] ?? run.end));
      if (right - left > 50) drawLabel(pen, colors, epochNumber(epoch), left + 20, middle);
    });
  }

  drawAxis(pen, colors, top) {
    const span = this.to - this.from;
    const step = [1, 2, 5, 10].map(n => n * 10 ** Math.floor(Math.log10(span / 5))).find(n => span / n <= 8) || span;
    pen.fillStyle = colors.soft;
    pen.textAlign = 'center';
    for (let at = Math.ceil(this.from / step) * step; at <= this.to; at += step) {
      pen.fillRect(this.x(at), top, 1, 3);
      pen.fillText(`${+at.toFixed(6)} s`, Math.min(this.x(at), this.width - 20), top + 12);
    }
  }
}

class Lanes {
  constructor(canvas, run, nodes) {
    this.canvas = canvas;
    this.run = run;
    this.nodes = nodes;
    // A few lanes out of many need their whole names. In a narrow window, these stand upright instead.
    const laneMin = nodes.length < run.nodes.length && window.innerWidth > 1000 ? 58 : 22;
    // The text of the events needs most of the window.
    const width = Math.min(460, window.innerWidth / 3, Math.max(window.innerWidth / 6.8, laneMin * nodes.length));
    this.lane = Math.max(7, Math.min(58, width / Math.max(1, nodes.length)));
    this.width = nodes.length * this.lane;
    this.column = new Map(nodes.map((node, i) => [node, (i + 0.5) * this.lane]));
  }

  draw(list) {
    const { run } = this;
    const colors = this.colors = theme();
    const pen = this.pen = fit(this.canvas, this.width, list.height);
    const y = this.y = row => (row + 0.5) * list.rowHeight - list.top;
    const [first, last] = [list.firstRow, list.lastRow];
    for (let row = first; row <= last; row++) {
      const event = list.eventAt(row);
      if (event < 0) continue;
      for (const node of this.nodes) this.drawStretch(node, event, y(row), list.rowHeight);
    }
    this.drawOperations(list);
    this.drawArrows(list);
    for (let row = first; row <= last; row++) if (list.rows[row] >= 0) this.drawEvent(list.rows[row], y(row), list);
    this.drawEpochs(list);
  }

  // Numbers each term in the first whole row that has it. The event that began it may be folded, filtered or scrolled away.
  drawEpochs(list) {
    const { pen, colors, run, lane } = this;
    const [first, last] = [Math.ceil(list.top / list.rowHeight), list.lastRow];
    pen.font = 'bold 9px system-ui, sans-serif';
    this.nodes.forEach((node, place) => {
      let above = '';
      for (let row = first; row <= last; row++) {
        const stretch = run.stretchAt(node, list.eventAt(row));
        const epoch = stretch?.up ? stretch.epoch : '';
        const isNew = epoch && epoch !== above;
        above = epoch;
        if (!isNew) continue;
        const text = epochNumber(epoch);
        const { width } = pen.measureText(text);
        // In a narrow lane, the number covers the line. If it is even wider than the lane, every other one is lower.
        const left = this.column.get(node) + Math.min(7, lane / 2 - width - 1);
        const isLower = width + 2 > lane && place % 2 === 1;
        drawLabel(pen, colors, text, Math.max(0, left), this.y(row) + (isLower ? 6 : -5));
      }
    });
  }

  drawStretch(node, event, y, height) {
    const { pen, colors, run } = this;
    const stretch = run.stretchAt(node, event);
    const x = this.column.get(node);
    if (!stretch || !stretch.up) return;
    const color = epochColor(colors, stretch.epoch);
    if (stretch.cut) {
      pen.fillStyle = colors.cut;
      pen.fillRect(x - this.lane / 2 + 2, y - height / 2, this.lane - 4, height);
      pen.fillStyle = colors.soft;
      for (const edge of [x - this.lane / 2 + 2, x + this.lane / 2 - 3])
        for (let at = 0; at < height; at += height / 4) pen.fillRect(edge, y - height / 2 + at, 1, 1.5);
    }
    const width = [2, 2, 5, 9][stretch.role];
    pen.fillStyle = color;
    pen.globalAlpha = stretch.role === Role.leads ? 0.55 : 0.75;
    if (stretch.paused) for (let at = 0; at < height; at += 5) pen.fillRect(x - width / 2, y - height / 2 + at, width, 2);
    else pen.fillRect(x - width / 2, y - height / 2, width, height);
    pen.globalAlpha = 1;
  }

  drawOperations(list) {
    const { pen, colors, run } = this;
    pen.font = 'bold 9px system-ui, sans-serif';
    for (const operation of run.operations) {
      const from = list.rowOf[operation.from];
      const to = operation.to < 0 ? list.rows.length : list.rowOf[operation.to];
      if (from < 0 || to < list.firstRow || from > list.lastRow) continue;
      const x = this.column.get(run.node[operation.from]);
      pen.fillStyle = operation.isWrong ? colors.bad : colors.soft;
      pen.globalAlpha = operation.isWrong ? 1 : 0.4;
      pen.fillRect(x - 3, this.y(from), 6, Math.max(3, this.y(to) - this.y(from)));
      pen.globalAlpha = 1;
      if (!operation.place) continue;
      drawLabel(pen, colors, operation.place, x + 7, this.y(from));
    }
  }

  drawArrows(list) {
    const { run } = this;
    const last = Math.min(run.count - 1, list.eventAt(list.lastRow) + run.arrivalDistanceMax);
    for (let to = Math.max(0, list.eventAt(list.firstRow - 1)); to <= last; to++) {
      const i = run.origin[to];
      if (i < 0) continue;
      const [from, end] = [list.rowOf[i], list.rowOf[to]];
      if (from < 0 || end < 0 || from === end || end < list.firstRow || from > list.lastRow) continue;
      const isPath = list.isPath(i) && list.isPath(to);
      if (list.rows[from] < 0 && list.rows[end] < 0 && !isPath) continue;
      this.drawArrow(this.column.get(run.node[i]), this.y(from), this.column.get(run.node[to]), this.y(end), isPath, run.isResponse(i));
    }
  }

  drawArrow(fromX, fromY, toX, toY, isPath, isReply) {
    const { pen, colors } = this;
    if (fromX === undefined || toX === undefined) return;
    pen.globalAlpha = isPath ? 1 : 0.28;
    pen.strokeStyle = pen.fillStyle = isPath ? colors.mark : colors.ink;
    pen.lineWidth = isPath ? 2 : 1;
    pen.setLineDash(isReply ? [4, 3] : []);
    pen.beginPath();
    pen.moveTo(fromX, fromY);
    pen.lineTo(toX, toY);
    pen.stroke();
    pen.setLineDash([]);
    const angle = Math.atan2(toY - fromY, toX - fromX);
    const size = isPath ? 8 : 6;
    pen.beginPath();
    pen.moveTo(toX, toY);
    pen.lineTo(toX - size * Math.cos(angle - 0.4), toY - size * Math.sin(angle - 0.4));
    pen.lineTo(toX - size * Math.cos(angle + 0.4), toY - size * Math.sin(angle + 0.4));
    pen.fill();
    pen.globalAlpha = 1;
  }

  drawEvent(event, y, list) {
    const { pen, colors, run } = this;
    const x = this.column.get(run.node[event]);
    if (x === undefined) return;
    const { mark } = run.lookOf(event);
    pen.strokeStyle = pen.fillStyle = list.isPath(event) ? colors.mark : colors.ink;
    pen.lineWidth = 1.5;
    const isBad = mark === 'cross';
    if (isBad) pen.strokeStyle = colors.bad;
    if (isBad || run.fate[event]) {
      const size = isBad ? 5 : 3.5;
      const toward = isBad ? 0 : Math.sign((this.column.get(run.peer[event]) || x) - x) * Math.min(14, this.lane / 2);
      if (toward) this.stroke([x, y], [x + toward, y]);
      if (!isBad) pen.strokeStyle = colors.bad;
      this.stroke([x + toward - size, y - size], [x + toward + size, y + size]);
      this.stroke([x + toward + size, y - size], [x + toward - size, y + size]);
      return;
    }
    pen.beginPath();
    if (mark === 'square') pen.rect(x - 3, y - 3, 6, 6);
    else if (mark === 'ring') pen.arc(x, y, 4.5, 0, 7);
    else if (mark === 'dash') pen.rect(x - 4, y - 1, 8, 2);
    else pen.arc(x, y, mark === 'disc' ? 3.5 : 2.5, 0, 7);
    if (mark === 'ring' || mark === 'square') {
      pen.fillStyle = colors.paper;
      pen.fill();
      pen.stroke();
    } else {
      pen.fill();
    }
  }

  stroke([fromX, fromY], [toX, toY]) {
    this.pen.beginPath();
    this.pen.moveTo(fromX, fromY);
    this.pen.lineTo(toX, toY);
    this.pen.stroke();
  }
}
