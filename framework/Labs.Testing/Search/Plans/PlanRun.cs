using System.Runtime.InteropServices;
using System.Text;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Does the steps of a plan, and records them. The plan is either drawn while it runs, or replayed from the schedule.</summary>
/// <remarks>
/// <para>A step happens in one of three ways. A <i>main step</i>, such as <c>wait 1 s</c>, follows the previous one. A <i>step at a
/// point</i>, such as <c>lose it</c>, interrupts a main step just before a message arrives, or just after an effect (<see cref="Reach"/>).
/// A <i>part</i> is a step that another one calls, and is not recorded.</para>
/// <para>Drawing only looks at the world, and every change is a step. So the recorded steps alone give the same run again.</para>
/// </remarks>
/// <param name="drawAt">May do steps at a point of a drawn plan.</param>
/// <param name="listAt">Names the steps that an exhaustive search tries at a point.</param>
/// <param name="checkCoverage">Sees each point before any step happens at it, and null after each main step.</param>
internal sealed class PlanRun(World world, Action<SearchPoint> drawAt, Action<SearchPoint> listAt, Action<SearchPoint?>? checkCoverage)
{
    private const int RecentMax = 3;

    // A lab may draw a text from its history that a large step has made too long for a line of a plan.
    private const int DrawnLettersMax = 1000;

    private readonly Kernel _kernel = world.Kernel;
    private readonly Incarnation _tester = (Incarnation)world.Tester;
    private readonly TurnContext _testerContext = new((Incarnation)world.Tester);
    private readonly Dictionary<PointName, int> _pointCountsOfStep = [];
    private readonly HashSet<StepForm> _occurredForms = new(ReferenceEqualityComparer.Instance);

    // The built-in effects, and the kinds of point that a replay has reached. The names in its plan are checked against them.
    private readonly HashSet<string> _pointKinds = new(SearchInterceptor.Effects, StringComparer.Ordinal);

    // A large trial can repeat a main step, or lengthen its texts. These kinds are exempt, such as the step that repeats others.
    private readonly HashSet<StepForm> _unrepeatedForms = new(ReferenceEqualityComparer.Instance);

    // In a replay, the steps at points that belong to the current main step, and have not happened yet.
    private List<ParsedStep> _dueAtPoints = [];

    // The steps with which an exhaustive search could go on; null in other runs. While they are listed, a call only adds its text.
    private List<string>? _choices;
    private bool _isListing;

    // The hooks of large trials; see AroundSteps and ChangeNext. After a change, drawn texts are cut to DrawnLettersMax.
    private Action<StepCall, Action>? _around;
    private Func<StepCall, StepCall>? _changeNext;
    private bool _hasChangedTexts;

    // The number of steps that are running inside each other. At a point, it begins at 0 again.
    private int _depth;

    // The number of main steps and steps at points so far. A drawn step gets its number in the plan from it.
    private int _recordedCount;
    private bool _drawsAtPoints = true;

    /// <summary>The number that the plan gives to the main step that runs, or ran last.</summary>
    public int StepNumber { get; private set; }

    /// <summary>How many main steps have begun.</summary>
    public int MainStepCount { get; private set; }

    /// <summary>The point that was just reached; null between points.</summary>
    public SearchPoint? Point { get; private set; }

    /// <summary>Whether a step is running.</summary>
    public bool IsInStep => _depth > 0;

    /// <summary>Whether the last step is done, so that the trial's ending runs.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether the trace also shows the parts that the current main step calls. Each main step begins with false.</summary>
    public bool TellsParts { get; set; }

    /// <summary>Whether the schedule gives the plan, so that nothing is drawn.</summary>
    public bool IsReplayed { get; private set; }

    /// <summary>The kinds of step of the search.</summary>
    public List<StepForm> Forms { get; } = [];

    /// <summary>The last three steps that can be repeated, oldest first.</summary>
    public Queue<StepCall> Recent { get; } = [];

    /// <summary>Describes each kind of step, and whether the plan has had one.</summary>
    public List<StepNote> Notes() => Forms.ConvertAll(form => new StepNote($"{form}", form.Example, _occurredForms.Contains(form)));

    /// <summary>Keeps the kinds of step from this index of <see cref="Forms"/> on from being repeated or changed.</summary>
    public void ExcludeFromRepeats(int firstForm) => _unrepeatedForms.UnionWith(Forms.Skip(firstForm));

    /// <summary>Gives each repeatable step that is drawn in a scope to a hook, which may draw other steps around it.</summary>
    /// <param name="around">Gets the step, and the action that does it.</param>
    public Scope AroundSteps(Action<StepCall, Action> around)
    {
        var before = _around;
        _around = around;
        return new Scope(() => _around = before);
    }

    /// <summary>Changes the next repeatable step that has texts, and only that one.</summary>
    public void ChangeNext(Func<StepCall, StepCall> change) => _changeNext = change;

    /// <summary>Does a part of a step at whose points nothing is drawn, and no situation is looked for.</summary>
    public void WithoutDrawing(Action part)
    {
        bool before = _drawsAtPoints;
        _drawsAtPoints = false;
        using var restore = new Scope(() => _drawsAtPoints = before);
        part();
    }

    /// <summary>Ends the plan, even in the middle of a step.</summary>
    public void End()
    {
        HasEnded = true;
        _depth = 0;
    }

    /// <summary>Does steps after the end of the plan, as the parts of a step that is neither recorded nor told.</summary>
    public void Unrecorded(Action steps)
    {
        TellsParts = false;
        _depth++;
        steps();
        _depth--;
    }

    /// <summary>Does a step that the search calls. It is recorded, unless it is a part of another step.</summary>
    public void Call(StepCall call)
    {
        if (_isListing)
            _choices!.Add(TextWithPoint(call));
        else if (IsInStep)
            DoPart(call);
        else if (_around is { } around && IsRepeatable(call))
            around(call, () => DoDrawn(call));
        else
            DoDrawn(call);
    }

    /// <summary>Numbers a point among the equal ones of the current main step, as in 'the 2nd save of raft/1'.</summary>
    public PointName Count(PointName name) =>
        name with { Ordinal = ++CollectionsMarshal.GetValueRefOrAddDefault(_pointCountsOfStep, name, out _) };

    /// <summary>Does the steps at a point, and returns whether there were any.</summary>
    /// <remarks>They run as the scenario's code, and not as parts of the interrupted step. They may reach further points.</remarks>
    public bool Reach(SearchPoint point)
    {
        var (outerPoint, outerDepth, recordedBefore) = (Point, _depth, _recordedCount);
        (Point, _depth) = (point, 0);
        var interruptedCode = _kernel.EventLoop.Enter(_tester, _testerContext);
        try
        {
            CheckCoverage(point);
            if (IsReplayed)
                ReplayAt(point);
            else if (_drawsAtPoints)
                drawAt(point);
        }
        catch (Exception error)
        {
            // A node's code may be on the stack, and must not see the exception.
            world.SuiteCode.EndRunBy(error);
        }

        _kernel.EventLoop.Leave(interruptedCode);
        (Point, _depth) = (outerPoint, outerDepth);
        return _recordedCount > recordedBefore;
    }

    /// <summary>Does the steps of the schedule.</summary>
    /// <param name="listStarts">Calls each step with which an exhaustive search can begin.</param>
    /// <exception cref="InconclusiveException">A step is wrong.</exception>
    public void Replay(Schedule schedule, Action listStarts)
    {
        IsReplayed = true;
        var parser = new PlanParser(world, Forms);
        var steps = parser.Parse(schedule);
        if (schedule.ListsChoices || schedule.Keys!.Contains(PlanStep.ListChoices))
        {
            _choices = [];
            world.Search = (world.Search ?? new()) with { Choices = _choices };
            if (steps.Count == 0)
                ListChoices(listStarts);
        }

        // A plan lists each main step, and then the steps at its points.
        var left = new Queue<ParsedStep>(steps);
        while (left.TryDequeue(out var step))
        {
            if (step.Point is not null)
                continue;
            _dueAtPoints = [.. left.TakeWhile(next => next.Point is not null)];
            DoReplayed(step);
        }

        steps.ForEach(step => parser.CheckNames(step, _pointKinds));
    }

    // No message can carry half of a surrogate pair, so no solution could handle it. It becomes U+FFFD.
    private static string AsUnicode(string text) =>
        text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;

    private bool IsRepeatable(StepCall call) => Point is null && !_unrepeatedForms.Contains(call.Form);

    private void CheckCoverage(SearchPoint? point)
    {
        if (_drawsAtPoints)
            checkCoverage?.Invoke(point);
    }

    private void ReplayAt(SearchPoint point)
    {
        _pointKinds.Add(point.What);
        // An exhaustive search adds a step only after the plan's steps at the points of this main step have all happened.
        if (_dueAtPoints.Count == 0 && _choices is not null && !point.IsIdle)
        {
            ListChoices(() => listAt(point));
            return;
        }

        // A step may reach further points, which change the list.
        while (_dueAtPoints.Count > 0 && _dueAtPoints.FindIndex(step => point.IsNamed(step.Point!.Value)) is >= 0 and var index)
        {
            var step = _dueAtPoints[index];
            _dueAtPoints.RemoveAt(index);
            DoReplayed(step);
        }
    }

    private void ListChoices(Action list)
    {
        _isListing = true;
        list();
        _isListing = false;
    }

    private void DoPart(StepCall call)
    {
        bool isCalledByMainStep = _depth == 1 && Point is null;
        if (TellsParts && isCalledByMainStep && _kernel.IsTraced)
            world.Tell(call.ToString());
        Perform(call);
    }

    private void DoReplayed(ParsedStep step)
    {
        _recordedCount++;
        RecordAndDo(step.Call, step.Step.Number, step.Step.Text);
    }

    private void DoDrawn(StepCall call)
    {
        if (_hasChangedTexts)
            call = call.WithTexts((text, _) => text.Length > DrawnLettersMax ? text[..DrawnLettersMax] : text);
        if (_kernel.Options.ChecksSteps && !call.IsReadable)
            world.Search = (world.Search ?? new()) with { HasUnreadableStep = true };
        _recordedCount++;
        bool needsText = _kernel.Deviations is not null || _kernel.IsTraced;
        RecordAndDo(call, _recordedCount, needsText ? TextWithPoint(call) : null);
    }

    // The text is null if the run keeps neither its plan nor a trace.
    private void RecordAndDo(StepCall call, int number, string? text)
    {
        if (Point is null)
            BeginMainStep(number);
        if (text is not null)
            Record(number, text, call.Form.Role);
        _occurredForms.Add(call.Form);

        if (call.HasTexts)
            call = call.WithTexts(static (text, _) => AsUnicode(text));
        if (IsRepeatable(call))
        {
            call = ApplyPendingChange(call);
            Recent.Enqueue(call);
            if (Recent.Count > RecentMax)
                Recent.Dequeue();
        }

        Perform(call);
        if (!IsInStep && Point is null)
            CheckCoverage(null);
    }

    private void BeginMainStep(int number)
    {
        (StepNumber, TellsParts) = (number, false);
        MainStepCount++;
        _pointCountsOfStep.Clear();
    }

    private StepCall ApplyPendingChange(StepCall call)
    {
        if (_changeNext is not { } change || !call.HasTexts)
            return call;
        var changed = change(call);
        _changeNext = null;
        _hasChangedTexts = true;
        return changed;
    }

    private void Perform(StepCall call)
    {
        _depth++;
        call.Perform();
        _depth--;
    }

    private string TextWithPoint(StepCall call) => Point is null ? call.ToString() : $"{Point.Name.AsTime}: {call}";

    // Adds a step to the run's deviations, from which its plan is saved. If the run keeps none, the step is only told in the trace.
    private void Record(int number, string text, StepRole role)
    {
        string told = _kernel.IsTraced ? $"step {number}: {text}" : "";
        if (_kernel.Deviations is not { } deviations)
        {
            world.Tell(told);
            return;
        }

        deviations.Note(new Deviation(new PlanStep(number, text).Key, told, world.Now) { Role = role });
        if (Point is null)
            _kernel.Trace.Causes.BeginSegment(deviations.LatestEvent);
    }
}
