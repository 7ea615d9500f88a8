namespace Labs.MapReduceLab.Tests;

/// <summary>Checks, while a MapReduce job runs, that it computes what a single machine would, and records which worker runs which
/// task.</summary>
/// <remarks>
/// <para>The tests can't read a solution's messages or intermediate files. They see only its calls of the <i>application</i> (the map and
/// reduce functions), and its changes to the shared folder. Each is checked as it happens, so that a failure points to the first wrong
/// step. For example, a reduce task with the keys "a" and "b" appears as follows:</para>
/// <list type="number">
/// <item><see cref="CheckAndCountReduce"/> compares the values of "a" with those of a sequential run.</item>
/// <item><see cref="Begin"/> follows at once, and <see cref="End"/> when the call's virtual time has passed.</item>
/// <item>The same happens for "b", with an equal <see cref="RunningTask"/> record.</item>
/// <item>The worker renames its output into place, and <see cref="OnFileChanged"/> compares the file with the expected text.</item>
/// </list>
/// <para>A map task makes exactly one call, and a reduce task without keys makes none. A check inside a call must not throw, because the
/// exception would pass through the student's code.</para>
/// </remarks>
internal sealed class JobWatch
{
    private readonly World _world;
    private readonly SharedFolder _files;
    private readonly JobPlan _plan;
    private readonly SequentialRun _expected;

    // These two fail the run if a task is given out needlessly: after it was reported as done, or before it can have timed out.
    private readonly DoneTaskWatch _doneTasks;
    private readonly FirstAttemptWatch _firstAttempts;

    private readonly List<RunningTask> _running = [];
    private readonly Dictionary<string, int> _mapCallsByFile = [];
    private readonly Dictionary<string, int> _reduceCallsByKey = [];
    private readonly Dictionary<SimulatedNode, RunningTask> _lastTaskOf = [];
    private readonly Dictionary<SimulatedNode, TimeSpan> _lastCallEndOf = [];
    private readonly HashSet<(SimulatedNode Worker, int Incarnation)> _endedWorkers = [];
    private readonly HashSet<string> _begunTasks = [];

    // The keys that a worker has reduced but not yet written to a correct output file. They only help to choose a failure's message.
    private readonly HashSet<(SimulatedNode Worker, int Incarnation, string Key)> _reducedKeys = [];
    private bool _lastChangeWasRemoval;
    private int _tasksPerWorkerMax = 1;

    public JobWatch(World world, SharedFolder files, JobPlan plan)
    {
        (_world, _files, _plan, _expected) = (world, files, plan, new SequentialRun(plan.Functions, plan.Inputs, plan.Reduces));
        files.Changed = OnFileChanged;
        _doneTasks = new DoneTaskWatch(world, files);
        _firstAttempts = new FirstAttemptWatch(world);
        // After every event, let _doneTasks count each worker's requests and replies, from which it infers that a task was reported.
        world.AddInvariant(_doneTasks.UpdateRequestCounts);
    }

    /// <summary>The calls of the application that are under way on running workers.</summary>
    public IEnumerable<RunningTask> Running => _running.Where(task => task.IsAlive);

    /// <summary>The largest number of workers that ran maps at the same time.</summary>
    public int MapsAtOnce { get; private set; }

    /// <summary>The largest number of workers that ran reduces at the same time.</summary>
    public int ReducesAtOnce { get; private set; }

    /// <summary>How many maps may be run again because of one crash.</summary>
    /// <remarks>A crash loses all tasks that the worker is running. The factor 3 is a generous margin, which the text of
    /// <c>Rules.OneWorker</c> promises, so change both together.</remarks>
    public int MapsPerCrash => 3 * _tasksPerWorkerMax;

    /// <summary>Whether a reduce has begun.</summary>
    public bool HasReduced { get; private set; }

    /// <summary>The output files that don't exist yet.</summary>
    public IReadOnlyList<string> Missing => [.. _expected.Outputs.Keys.Where(name => _files.Read(name) is null)];

    /// <summary>How often the map function has been called for each file. Files without a call have no entry.</summary>
    public IReadOnlyDictionary<string, int> Maps => _mapCallsByFile;

    /// <summary>How often the reduce function has been called for each key. Keys without a call have no entry.</summary>
    public IReadOnlyDictionary<string, int> Reduces => _reduceCallsByKey;

    /// <summary>The last time at which a call of the application has ended, or a file has changed.</summary>
    public TimeSpan LastWorkTime { get; private set; }

    /// <summary>The callback for each call of the application that begins, which may inject a fault into the calling worker.</summary>
    public Action<RunningTask>? OnCallBegin { get; set; }

    /// <summary>The callback for each call of the application that ends, run before <see cref="LastWorkTime"/> is updated.</summary>
    public Action<RunningTask>? OnCallEnd { get; set; }

    /// <summary>Returns the last time at which a call of the application has ended on a worker.</summary>
    public TimeSpan LastCallEndOf(SimulatedNode worker) => _lastCallEndOf.GetValueOrDefault(worker);

    /// <summary>Resets <see cref="MapsAtOnce"/> and <see cref="ReducesAtOnce"/>, so that they measure only from now on.</summary>
    public void ResetPeaks() => (MapsAtOnce, ReducesAtOnce) = (0, 0);

    /// <summary>Returns the name of the reduce that a key belongs to.</summary>
    /// <remarks>This name, and the one in <see cref="DescribeMissing"/>, must match the task's name in
    /// <see cref="TimedApplication"/>.</remarks>
    public string ReduceOf(string key) => $"reduce {Job.PartitionOf(key, _plan.Reduces)}";

    /// <summary>Whether a worker's <c>RunAsync</c> has completed since the worker last started.</summary>
    public bool HasWorkerEnded(SimulatedNode worker) => _endedWorkers.Contains((worker, worker.Incarnation));

    /// <summary>Records that a call of the application begins, and checks that its task wasn't given out needlessly.</summary>
    public void Begin(RunningTask task)
    {
        // The code of a crashed worker still runs to the end of the current event. A call that it makes there has been checked and counted,
        // but must not appear as running.
        if (!task.IsAlive)
            return;
        // Log a reduce task once, and not for each of its keys.
        if (_world.Tester.IsLogging && _lastTaskOf.GetValueOrDefault(task.Worker) != task)
            _world.Tell($"worker {task.Worker.Id} begins {task.Name}");
        _lastTaskOf[task.Worker] = task;
        _begunTasks.Add(task.Name);
        _running.Add(task);
        _tasksPerWorkerMax = Math.Max(_tasksPerWorkerMax, Running.Where(other => other.Worker == task.Worker).Distinct().Count());
        int workers = Running.Where(other => other.IsMap == task.IsMap).Select(other => other.Worker).Distinct().Count();
        if (task.IsMap)
            MapsAtOnce = Math.Max(MapsAtOnce, workers);
        else
            (HasReduced, ReducesAtOnce) = (true, Math.Max(ReducesAtOnce, workers));
        // The callback may crash the worker. _doneTasks comes before it, because it reads the request counts only of a running worker.
        _doneTasks.Begin(task);
        OnCallBegin?.Invoke(task);
        _firstAttempts.Begin(task);
    }

    /// <summary>Records that a call of the application has ended.</summary>
    /// <remarks>A call that a crash interrupts never ends. It stays in the list, and <see cref="Running"/> filters it out.</remarks>
    public void End(RunningTask task)
    {
        OnCallEnd?.Invoke(task);
        _running.Remove(task);
        _doneTasks.End(task);
        LastWorkTime = _lastCallEndOf[task.Worker] = _world.Now;
    }

    /// <summary>Returns the name of a worker's current task; <see langword="null"/> if it has none.</summary>
    public string? TaskOf(SimulatedNode worker)
    {
        if (!_lastTaskOf.TryGetValue(worker, out var task) || !task.IsAlive)
            return null;
        // A reduce goes from one key to the next at the same instant. Don't show the worker as idle in between.
        return _running.Contains(task) || _lastCallEndOf.GetValueOrDefault(worker) == _world.Now ? task.Name : null;
    }

    /// <summary>Records that a worker's <c>RunAsync</c> has completed, and checks that all output files exist by then.</summary>
    public void RecordWorkerEnd(SimulatedNode worker)
    {
        _endedWorkers.Add((worker, worker.Incarnation));
        if (Missing is [var first, ..])
            throw Rules.EndAfterJob.Fail(_world, $"worker {worker.Id} has ended, but {DescribeMissing(first)}");
    }

    /// <summary>Checks that the output is complete when the coordinator says that the job is done.</summary>
    public void CheckOutputComplete()
    {
        if (Missing is [var first, ..])
            throw Rules.DoneWhenWritten.Fail(_world, $"the coordinator says that the job is done, but {DescribeMissing(first)}");
    }

    /// <summary>Checks the arguments of a call of the map function, and counts the call. A wrong call fails the run and returns
    /// false.</summary>
    public bool CheckAndCountMap(SimulatedNode worker, string file, string text)
    {
        if (!_plan.Inputs.TryGetValue(file, out string? expected))
            return FailCall(Rules.RightCalls, worker, $"maps the file '{file}', which is not an input of the job");
        if (text != expected)
        {
            return FailCall(
                Rules.RightCalls, worker, $"maps '{file}' with a text that differs from the file: {TraceText.Difference(text, expected)}");
        }

        _mapCallsByFile[file] = _mapCallsByFile.GetValueOrDefault(file) + 1;
        return true;
    }

    /// <summary>Checks the arguments of a call of the reduce function, and counts the call. A wrong call fails the run and returns
    /// false.</summary>
    public bool CheckAndCountReduce(SimulatedNode worker, string key, IReadOnlyList<string> values)
    {
        var expected = _expected.ValuesOf(key);
        // Excerpt quotes a text, and shortens a long one to the part around the given index.
        if (expected.Count == 0)
            return FailCall(Rules.RightCalls, worker, $"reduces {TraceText.Excerpt(key, 0)}, which no map has returned");
        // The values may come in any order. ValuesOf returns them sorted with the same comparer.
        if (values.Order(StringComparer.Ordinal).SequenceEqual(expected))
        {
            _reduceCallsByKey[key] = _reduceCallsByKey.GetValueOrDefault(key) + 1;
            _reducedKeys.Add((worker, worker.Incarnation, key));
            return true;
        }

        // The values are wrong, and the rest only chooses the most helpful message. Surplus values that no map returned suggest that a
        // value was split into pieces. Other surplus values are usually duplicates.
        if (values.Count > expected.Count && values.FirstOrDefault(value => !expected.Contains(value)) is { } unknownValue)
        {
            return FailCall(
                Rules.RightCalls,
                worker,
                $"reduces \"{key}\" with the value {TraceText.Excerpt(unknownValue, 0)}, which no map has returned for it");
        }

        if (values.Count != expected.Count)
        {
            // WithHints points the student to another section of FAILURES.md.
            var rule = values.Count < expected.Count ? Rules.AllValues : Rules.AllValues.WithHints("too-many-values");
            string noun = values.Count == 1 ? "value" : "values";
            return FailCall(rule, worker, $"reduces \"{key}\" with {values.Count} {noun}, but the maps returned {expected.Count}");
        }

        // Contrast the first wrong value with the first missing one. Only the wrong one can be null, since it comes from the student.
        string difference = TraceText.Difference(Without(values, expected)[0] ?? "", Without(expected, values)[0]);
        return FailCall(Rules.RightCalls, worker, $"reduces \"{key}\" with values that differ from the maps' output: {difference}");
    }

    // Returns the multiset difference, sorted: each removed value cancels one equal value.
    private static List<string> Without(IEnumerable<string> values, IEnumerable<string> removed)
    {
        var rest = values.Order(StringComparer.Ordinal).ToList();
        foreach (string value in removed)
            rest.Remove(value);
        return rest;
    }

    // Describes a missing output file, and whether its reduce has begun. That is unknown for a reduce without keys, which makes no calls.
    private string DescribeMissing(string output)
    {
        if (_expected.Outputs[output].Length == 0)
            return $"{output} is missing";
        string task = $"reduce {Enumerable.Range(0, _plan.Reduces).First(number => Job.OutputOf(number) == output)}";
        return _begunTasks.Contains(task)
            ? $"{output} is missing: {task} has begun, but no worker has created a file with that name"
            : $"{output} is missing: no worker has called the reduce function for {task}";
    }

    // Runs after every change to any file. An output file must have exactly the expected text from the moment it exists. A write isn't
    // atomic, and is also reported when the file has only its first lines. So a solution must rename its output into place.
    private void OnFileChanged(SimulatedNode worker, string name)
    {
        LastWorkTime = _world.Now;
        // A rename is reported as two changes: the removal of the old name (Read returns null), and then the write of the new one. The
        // folder has no operation that just deletes a file, so every removal begins a rename.
        bool isRenamed = _lastChangeWasRemoval;
        _lastChangeWasRemoval = _files.Read(name) is null;
        _doneTasks.Changed(worker, isRenamed, isOutput: _expected.Outputs.ContainsKey(name));
        if (!_expected.Outputs.TryGetValue(name, out string? expected))
            return;
        // Each output line is a key, a space and a result, and ends with a newline.
        var keys = expected.Split('\n')[..^1].Select(line => (worker, worker.Incarnation, Key: line.Split(' ')[0]));
        if (_files.Read(name) == expected)
        {
            _reducedKeys.ExceptWith(keys);
            return;
        }

        // The file is wrong, and the rest only decides which rule to blame:
        // - If the file is gone, a worker has renamed it away.
        // - If a correct prefix was renamed into place, and the worker never reduced one of the keys, it lacked that key's values.
        // - Any other correct prefix usually means that the file is visible while it is still being written.
        if (_files.Read(name) is not { } text)
            throw Unsafe(Rules.RightOutput, worker, $"renames {name}, which is a finished output file");
        // If the worker has reduced all keys, FirstOrDefault returns a default tuple, whose null Key fails the pattern.
        if (isRenamed && expected.StartsWith(text, StringComparison.Ordinal)
            && keys.FirstOrDefault(key => !_reducedKeys.Contains(key)).Key is { } skipped)
        {
            throw Unsafe(
                Rules.AllValues,
                worker,
                $"writes {name} with {Lines(text)} of its {Lines(expected)} lines, and has not reduced \"{skipped}\"");
        }

        if (expected.StartsWith(text, StringComparison.Ordinal))
            throw Unsafe(Rules.WholeFiles, worker, $"shows {name} with {Lines(text)} of its {Lines(expected)} lines");
        throw Unsafe(Rules.RightOutput, worker, $"writes a wrong {name}: {TraceText.Difference(text, expected)}");
    }

    // Fails the run from inside a call of the application: discards the exception, and returns false for the caller to pass on.
    private bool FailCall(Rule rule, SimulatedNode worker, string what)
    {
        _ = Unsafe(rule, worker, what);
        return false;
    }

    private static int Lines(string text) => text.Count(character => character == '\n');

    // Fails the run for a broken safety rule, and returns the exception, which the caller may throw. CiteTask makes the report show how the
    // worker got its task, and what it has done since.
    private FailureException Unsafe(Rule rule, SimulatedNode worker, string what)
    {
        worker.CiteTask();
        return rule.Fail(_world, $"worker {worker.Id} {what}");
    }
}
