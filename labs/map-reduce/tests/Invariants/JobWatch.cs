namespace Labs.MapReduceLab.Tests;

/// <summary>Compares each call of the application and each change of an output file with a sequential run.</summary>
internal sealed class JobWatch
{
    private readonly World _world;
    private readonly SharedFolder _files;
    private readonly JobPlan _plan;
    private readonly SequentialRun _right;
    private readonly DoneTaskWatch _done;
    private readonly FirstAttemptWatch _firstAttempts;
    private readonly List<RunningTask> _running = [];
    private readonly Dictionary<string, int> _maps = [];
    private readonly Dictionary<string, int> _reduces = [];
    private readonly Dictionary<SimulatedNode, RunningTask> _lastOf = [];
    private readonly Dictionary<SimulatedNode, TimeSpan> _lastEnd = [];
    private readonly HashSet<(SimulatedNode Worker, int Life)> _ended = [];
    private readonly HashSet<string> _begun = [];

    // The keys that each worker has reduced since it last wrote their output file.
    private readonly HashSet<(SimulatedNode Worker, int Life, string Key)> _reduced = [];
    private bool _hasRemoved;
    private int _tasksOfOneWorker = 1;

    public JobWatch(World world, SharedFolder files, JobPlan plan)
    {
        (_world, _files, _plan, _right) = (world, files, plan, new SequentialRun(plan.Functions, plan.Inputs, plan.Reduces));
        files.Changed = CheckOutput;
        _done = new DoneTaskWatch(world, files);
        _firstAttempts = new FirstAttemptWatch(world);
        world.AddInvariant(_done.CountCalls);
    }

    /// <summary>The calls of the application that are under way on running workers.</summary>
    public IEnumerable<RunningTask> Running => _running.Where(task => task.IsAlive);

    /// <summary>The largest number of workers that ran maps at the same time.</summary>
    public int MapsAtOnce { get; private set; }

    /// <summary>The largest number of workers that ran reduces at the same time.</summary>
    public int ReducesAtOnce { get; private set; }

    /// <summary>The number of maps that may run again after a crash: three for each task that a worker has run at the same time.</summary>
    public int MapsPerCrash => 3 * _tasksOfOneWorker;

    /// <summary>Whether a reduce has begun.</summary>
    public bool HasReduced { get; private set; }

    /// <summary>The output files that don't exist yet.</summary>
    public IReadOnlyList<string> Missing => [.. _right.Outputs.Keys.Where(name => _files.Read(name) is null)];

    /// <summary>The number of maps of each file.</summary>
    public IReadOnlyDictionary<string, int> Maps => _maps;

    /// <summary>The number of reduces of each key.</summary>
    public IReadOnlyDictionary<string, int> Reduces => _reduces;

    /// <summary>The last time at which a call of the application has ended, or a file has changed.</summary>
    public TimeSpan LastWork { get; private set; }

    /// <summary>The callback for each call of the application that begins.</summary>
    public Action<RunningTask>? Begun { get; set; }

    /// <summary>The callback for each call of the application that is about to end.</summary>
    public Action<RunningTask>? Ending { get; set; }

    /// <summary>Returns the last time at which a call of the application has ended on a worker.</summary>
    public TimeSpan LastWorkOf(SimulatedNode worker) => _lastEnd.GetValueOrDefault(worker);

    /// <summary>Lets <see cref="MapsAtOnce"/> and <see cref="ReducesAtOnce"/> count from now on.</summary>
    public void ForgetPeaks() => (MapsAtOnce, ReducesAtOnce) = (0, 0);

    /// <summary>Returns the name of the reduce that a key belongs to.</summary>
    public string ReduceOf(string key) => $"reduce {Job.PartitionOf(key, _plan.Reduces)}";

    /// <summary>Whether a worker has ended its work since its last start.</summary>
    public bool HasEnded(SimulatedNode worker) => _ended.Contains((worker, worker.Incarnation));

    public void Begin(RunningTask task)
    {
        // A worker that has crashed still runs to the end of the current event.
        if (!task.IsAlive)
            return;
        // A reduce task makes a call for each key.
        if (_world.Tester.IsLogging && _lastOf.GetValueOrDefault(task.Worker) != task)
            _world.Tell($"worker {task.Worker.Id} begins {task.Name}");
        _lastOf[task.Worker] = task;
        _begun.Add(task.Name);
        _running.Add(task);
        _tasksOfOneWorker = Math.Max(_tasksOfOneWorker, Running.Where(other => other.Worker == task.Worker).Distinct().Count());
        int workers = Running.Where(other => other.IsMap == task.IsMap).Select(other => other.Worker).Distinct().Count();
        if (task.IsMap)
            MapsAtOnce = Math.Max(MapsAtOnce, workers);
        else
            (HasReduced, ReducesAtOnce) = (true, Math.Max(ReducesAtOnce, workers));
        _done.Begin(task);
        Begun?.Invoke(task);
        _firstAttempts.Begin(task);
    }

    public void End(RunningTask task)
    {
        Ending?.Invoke(task);
        _running.Remove(task);
        _done.End(task);
        LastWork = _lastEnd[task.Worker] = _world.Now;
    }

    /// <summary>Returns the name of a worker's current task; <see langword="null"/> if it has none.</summary>
    public string? TaskOf(SimulatedNode worker)
    {
        if (!_lastOf.TryGetValue(worker, out var task) || !task.IsAlive)
            return null;
        // A reduce task continues with its next key at the same instant.
        return _running.Contains(task) || _lastEnd.GetValueOrDefault(worker) == _world.Now ? task.Name : null;
    }

    /// <summary>Checks that the output is complete when a worker ends its work.</summary>
    public void Ended(SimulatedNode worker)
    {
        _ended.Add((worker, worker.Incarnation));
        if (Missing is [var first, ..])
            throw Rules.EndAfterJob.Fail(_world, $"worker {worker.Id} has ended, but {Loss(first)}");
    }

    /// <summary>Checks that the output is complete when the coordinator says that the job is done.</summary>
    public void CheckDone()
    {
        if (Missing is [var first, ..])
            throw Rules.DoneWhenWritten.Fail(_world, $"the coordinator says that the job is done, but {Loss(first)}");
    }

    /// <summary>Compares a call of the map function with the job. A wrong call ends the run.</summary>
    public bool IsRightMap(SimulatedNode worker, string file, string text)
    {
        if (!_plan.Inputs.TryGetValue(file, out string? right))
            return Refuse(Rules.RightCalls, worker, $"maps the file '{file}', which is not an input of the job");
        if (text != right)
        {
            return Refuse(
                Rules.RightCalls, worker, $"maps '{file}' with a text that differs from the file: {TraceText.Difference(text, right)}");
        }

        _maps[file] = _maps.GetValueOrDefault(file) + 1;
        return true;
    }

    /// <summary>Compares a call of the reduce function with a sequential run. A wrong call ends the run.</summary>
    public bool IsRightReduce(SimulatedNode worker, string key, IReadOnlyList<string> values)
    {
        var right = _right.ValuesOf(key);
        if (right.Count == 0)
            return Refuse(Rules.RightCalls, worker, $"reduces {TraceText.Excerpt(key, 0)}, which no map has returned");
        if (values.Order(StringComparer.Ordinal).SequenceEqual(right))
        {
            _reduces[key] = _reduces.GetValueOrDefault(key) + 1;
            _reduced.Add((worker, worker.Incarnation, key));
            return true;
        }

        // Too many values are mostly values that were counted twice. But a value can also have been cut into several.
        if (values.Count > right.Count && values.FirstOrDefault(value => !right.Contains(value)) is { } part)
        {
            return Refuse(
                Rules.RightCalls,
                worker,
                $"reduces \"{key}\" with the value {TraceText.Excerpt(part, 0)}, which no map has returned for it");
        }

        if (values.Count != right.Count)
        {
            var rule = values.Count < right.Count ? Rules.AllValues : Rules.AllValues.WithHints("too-many-values");
            string noun = values.Count == 1 ? "value" : "values";
            return Refuse(rule, worker, $"reduces \"{key}\" with {values.Count} {noun}, but the maps returned {right.Count}");
        }

        // The values may come in any order, so the message contrasts only the first wrong one with the first missing one.
        string difference = TraceText.Difference(Without(values, right)[0] ?? "", Without(right, values)[0]);
        return Refuse(Rules.RightCalls, worker, $"reduces \"{key}\" with values that differ from the maps' output: {difference}");
    }

    // Returns sorted values, without one copy for each of the removed ones.
    private static List<string> Without(IEnumerable<string> values, IEnumerable<string> removed)
    {
        var rest = values.Order(StringComparer.Ordinal).ToList();
        foreach (string value in removed)
            rest.Remove(value);
        return rest;
    }

    // Says what is known of the task that writes a missing file. The suite sees only its calls, and a task without keys makes none.
    private string Loss(string output)
    {
        if (_right.Outputs[output].Length == 0)
            return $"{output} is missing";
        string task = $"reduce {Enumerable.Range(0, _plan.Reduces).First(number => Job.OutputOf(number) == output)}";
        return _begun.Contains(task)
            ? $"{output} is missing: {task} has begun, but no worker has created a file with that name"
            : $"{output} is missing: no worker has called the reduce function for {task}";
    }

    private void CheckOutput(SimulatedNode worker, string name)
    {
        LastWork = _world.Now;
        // A rename first removes the old name. A file that is written in place may simply not be finished.
        bool isRenamed = _hasRemoved;
        _hasRemoved = _files.Read(name) is null;
        _done.Changed(worker, isRenamed, isOutput: _right.Outputs.ContainsKey(name));
        if (!_right.Outputs.TryGetValue(name, out string? right))
            return;
        var keys = right.Split('\n')[..^1].Select(line => (worker, worker.Incarnation, Key: line.Split(' ')[0]));
        if (_files.Read(name) == right)
        {
            _reduced.ExceptWith(keys);
            return;
        }

        if (_files.Read(name) is not { } text)
            throw Unsafe(Rules.RightOutput, worker, $"renames {name}, which is a finished output file");
        if (isRenamed && right.StartsWith(text, StringComparison.Ordinal)
            && keys.FirstOrDefault(key => !_reduced.Contains(key)).Key is { } skipped)
        {
            throw Unsafe(
                Rules.AllValues,
                worker,
                $"writes {name} with {Lines(text)} of its {Lines(right)} lines, and has not reduced \"{skipped}\"");
        }

        if (right.StartsWith(text, StringComparison.Ordinal))
            throw Unsafe(Rules.WholeFiles, worker, $"shows {name} with {Lines(text)} of its {Lines(right)} lines");
        throw Unsafe(Rules.RightOutput, worker, $"writes a wrong {name}: {TraceText.Difference(text, right)}");
    }

    // Throws no exception, because it would pass through the student's code.
    private bool Refuse(Rule rule, SimulatedNode worker, string what)
    {
        _ = Unsafe(rule, worker, what);
        return false;
    }

    private static int Lines(string text) => text.Count(letter => letter == '\n');

    private FailureException Unsafe(Rule rule, SimulatedNode worker, string what)
    {
        worker.CiteTask();
        return rule.Fail(_world, $"worker {worker.Id} {what}");
    }
}
