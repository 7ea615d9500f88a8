using System.Runtime.InteropServices;
using System.Text;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Does and records the steps of a plan. They come from the search that draws, or from a <see cref="PlanReplay"/>.</summary>
/// <remarks>
/// <para>A step happens in one of three ways. A <i>main step</i>, such as <c>wait 1 s</c>, follows the previous one. A <i>step at a
/// point</i>, such as <c>lose it</c>, interrupts a main step just before a message arrives, or just after an effect (<see cref="Reach"/>).
/// A <i>part</i> is a step that another one calls, and is not recorded.</para>
/// <para>Drawing only looks at the world, and every change is a step. So the recorded steps alone give the same run again.</para>
/// </remarks>
/// <param name="drawAt">May do steps at a point of a drawn plan.</param>
/// <param name="checkCoverage">Sees each point before any step happens at it, and null after each main step.</param>
internal sealed class PlanRun(World world, Action<SearchPoint> drawAt, Action<SearchPoint?>? checkCoverage)
{
    private readonly Kernel _kernel = world.Kernel;
    private readonly Incarnation _tester = (Incarnation)world.Tester;
    private readonly TurnContext _testerContext = new((Incarnation)world.Tester);
    private readonly Dictionary<PointName, int> _pointCountsOfStep = [];
    private readonly HashSet<StepForm> _occurredForms = new(ReferenceEqualityComparer.Instance);

    // While this is not null, a call only adds its text here, and does nothing.
    private List<string>? _listedSteps;

    // The number of steps that are running inside each other. At a point, it begins at 0 again.
    private int _depth;

    // The number of main steps and steps at points so far. A drawn step gets its number in the plan from it.
    private int _recordedCount;
    private bool _drawsAtPoints = true;

    /// <summary>The number that the plan gives to the main step that runs, or ran last.</summary>
    public int StepNumber { get; private set; }

    public int MainStepCount { get; private set; }

    /// <summary>The point that was just reached; null between points.</summary>
    public SearchPoint? Point { get; private set; }

    public bool IsInStep => _depth > 0;

    /// <summary>Whether the last step is done, so that the trial's ending runs.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether the trace also shows the parts that the current main step calls. Each main step begins with false.</summary>
    public bool TellsParts { get; set; }

    /// <summary>Does the steps that a saved plan has at a point; null if the plan is drawn.</summary>
    public Action<SearchPoint>? ReplayAt { get; set; }

    public List<StepForm> Forms { get; } = [];

    public RepeatableSteps Repeatable { get; } = new();

    /// <summary>Describes each kind of step, and whether the plan has had one.</summary>
    public List<StepNote> Notes() => Forms.ConvertAll(form => new StepNote($"{form}", form.Example, _occurredForms.Contains(form)));

    /// <summary>Keeps the kinds of step from this index of <see cref="Forms"/> on from being repeated or changed.</summary>
    public void ExcludeFromRepeats(int firstForm) => Repeatable.Exclude(Forms.Skip(firstForm));

    /// <summary>Does a part of a step at whose points nothing is drawn, and coverage is not checked.</summary>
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

    /// <summary>Does steps after the end of the plan, as the parts of a step that appears neither in the plan nor in the trace.</summary>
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
        if (_listedSteps is not null)
            _listedSteps.Add(TextWithPoint(call));
        else if (IsInStep)
            DoPart(call);
        else if (Repeatable.Around is { } around && IsRepeatable(call))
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
            if (ReplayAt is not null)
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

    /// <summary>Collects the texts of the steps that an action calls, without doing them.</summary>
    public void ListInto(List<string> texts, Action callSteps)
    {
        _listedSteps = texts;
        callSteps();
        _listedSteps = null;
    }

    public void DoReplayed(ParsedStep step)
    {
        _recordedCount++;
        RecordAndDo(step.Call, step.Step.Number, step.Step.Text);
    }

    // No message can carry half of a surrogate pair, so no solution could handle it. It becomes U+FFFD.
    private static string AsUnicode(string text) =>
        text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;

    private bool IsRepeatable(StepCall call) => Point is null && Repeatable.Includes(call.Form);

    private void CheckCoverage(SearchPoint? point)
    {
        if (_drawsAtPoints)
            checkCoverage?.Invoke(point);
    }

    private void DoPart(StepCall call)
    {
        bool isCalledByMainStep = _depth == 1 && Point is null;
        if (TellsParts && isCalledByMainStep && _kernel.IsTraced)
            world.Tell(call.ToString());
        Perform(call);
    }

    private void DoDrawn(StepCall call)
    {
        call = Repeatable.CutLongTexts(call);
        if (_kernel.Options.ChecksSteps && !call.IsReadable)
            world.UpdateSearch(notes => notes with { HasUnreadableStep = true });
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
            call = Repeatable.ChangeAndRemember(call);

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
