using System.Runtime.InteropServices;
using System.Text;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the actions of a randomized test, and records each as a line of text, so that the lines alone can repeat the
/// run.</summary>
/// <remarks>
/// <para>Each action is a <i>step</i>, and the recorded lines are the <i>plan</i>. Only a step's outermost call is recorded: its
/// <i>substeps</i> run again when it is replayed. But a step can be interrupted at a <i>point</i>, such as just before a message arrives or
/// just after a save, and the steps there are recorded too. For example:</para>
/// <code>
/// what runs                  _depth  Point  recorded as
/// a main step: a wait        1       null   1. wait 1 s
///   raft/1 saves: a point    0       set
///     a step at the point    1       set    2. after the 1st save of raft/1: crash raft/1 for 250 ms
///       any substep of it    2       set
/// the wait goes on           1       null
/// </code>
/// <para>A step that is chosen at random (drawn) enters through <see cref="RunStep"/>, and a saved step through <see cref="RunReplayed"/>.
/// Both paths meet in <see cref="RecordAndPerform"/>. The plan must hold exactly what that method is given. So change a step's arguments
/// either before that method, where the change is recorded, or inside it, where a replay makes the same change. Check with
/// <c>PlanSearchTests</c>, <c>LargeTrialTests</c> and <c>SavedPlanTests</c>.</para>
/// </remarks>
/// <param name="drawAt">Lets the test inject random steps at a point. It is not called in a replay.</param>
/// <param name="checkCoverage">Notes which interesting situations the trial reaches. It gets each point before any step happens there, and
/// null after each main step. It is null if the run doesn't measure coverage.</param>
internal sealed class PlanRun(World world, Action<SearchPoint> drawAt, Action<SearchPoint?>? checkCoverage)
{
    private readonly Kernel _kernel = world.Kernel;

    // The test's own code runs as a simulated process of its own, the tester, with this synchronization context.
    private readonly Incarnation _tester = (Incarnation)world.Tester;
    private readonly TurnContext _testerContext = new((Incarnation)world.Tester);

    // How often each point has been reached in the current main step.
    private readonly Dictionary<PointName, int> _pointCountsOfStep = [];

    private readonly HashSet<StepDefinition> _occurredForms = new(ReferenceEqualityComparer.Instance);

    // Not null only during CollectStepTexts. RunStep then adds a step's text to this list instead of running the step.
    private List<string>? _listedSteps;

    // The number of steps that are running inside each other. At a point, it begins at 0 again, so that the steps there are recorded.
    private int _depth;

    // The number of main steps and steps at points so far. A drawn step gets its number in the plan from it.
    private int _recordedCount;

    // False only during WithoutDrawing.
    private bool _drawsAtPoints = true;

    /// <summary>The plan's number for the main step that is running, or ran last. A shrunk or edited plan can have gaps in its
    /// numbers.</summary>
    public int StepNumber { get; private set; }

    public int MainStepCount { get; private set; }

    /// <summary>The point at which a step is currently interrupted; null between points.</summary>
    public SearchPoint? Point { get; private set; }

    public bool IsInStep => _depth > 0;

    /// <summary>Whether the plan is over, and the trial is in its last phase.</summary>
    public bool HasPlanEnded { get; private set; }

    /// <summary>Whether the trace also shows the substeps that the current main step calls directly. Each main step resets it to
    /// false.</summary>
    public bool TracesSubsteps { get; set; }

    /// <summary>Runs the steps that a saved plan has at a point; null if the plan is drawn.</summary>
    public Action<SearchPoint>? ReplayAt { get; set; }

    /// <summary>The kinds of step (<i>forms</i>) that the search has defined, in the order of their definition.</summary>
    public List<StepDefinition> Forms { get; } = [];

    /// <summary>The hooks through which a stress test repeats main steps, or makes their strings long.</summary>
    public RepeatableSteps Repeatable { get; } = new();

    /// <summary>Describes each kind of step, and whether it has occurred in the plan.</summary>
    public List<StepNote> Notes() => Forms.ConvertAll(form => new StepNote($"{form}", form.Example, _occurredForms.Contains(form)));

    /// <summary>Keeps a stress test from repeating or changing the kinds of step that were defined since <see cref="Forms"/> had
    /// <paramref name="firstForm"/> entries.</summary>
    public void ExcludeFromRepeats(int firstForm) => Repeatable.Exclude(Forms.Skip(firstForm));

    /// <summary>Runs part of a step without drawing steps at the points that it reaches, and without checking coverage.</summary>
    /// <remarks>A long step of a stress test passes thousands of points, and faults at those would make the plan too long to
    /// read.</remarks>
    public void WithoutDrawing(Action part)
    {
        bool drewAtPoints = _drawsAtPoints;
        _drawsAtPoints = false;
        using var restore = new Scope(() => _drawsAtPoints = drewAtPoints);
        part();
    }

    /// <summary>Ends the plan.</summary>
    /// <remarks>An exception in a step ends the plan early, and skips the code that lowers the depth. The trial's final checks may still
    /// run, so the depth is reset here.</remarks>
    public void End()
    {
        HasPlanEnded = true;
        _depth = 0;
    }

    /// <summary>Runs steps after the end of the plan, without listing them as steps in the plan or the trace.</summary>
    /// <remarks>It treats them as substeps of an imaginary outer step.</remarks>
    public void RunUnrecorded(Action steps)
    {
        TracesSubsteps = false;
        _depth++;
        steps();
        _depth--;
    }

    /// <summary>Runs a step that the search's code has called, and records it unless it is a substep.</summary>
    public void RunStep(StepCall call)
    {
        if (_listedSteps is not null)
            _listedSteps.Add(TextWithPoint(call));
        else if (IsInStep)
            RunSubstep(call);
        else if (Repeatable.Around is { } around && IsRepeatable(call))
            // The hook may add the steps of a stress test before or after this one, or throw to end a plan that has done too much work.
            around(call, () => RunDrawn(call));
        else
            RunDrawn(call);
    }

    /// <summary>Counts an occurrence of a point in the current main step, and returns its name with the ordinal, as in 'the 2nd save of
    /// raft/1'.</summary>
    /// <remarks>Call it once for each occurrence. A replay finds its points by these names, so a miscount moves a saved fault to another
    /// moment.</remarks>
    /// <param name="name">The point's name, with the ordinal 0.</param>
    public PointName CountPoint(PointName name) =>
        name with { Ordinal = ++CollectionsMarshal.GetValueRefOrAddDefault(_pointCountsOfStep, name, out _) };

    /// <summary>Interrupts the current step to run the drawn or replayed steps at a point, and returns whether there were any.</summary>
    /// <remarks>They run as the scenario's code, even if a node's code has reached the point. They may reach further points, so this method
    /// must be reentrant.</remarks>
    public bool RunStepsAt(SearchPoint point)
    {
        var (outerPoint, outerDepth, recordedBefore) = (Point, _depth, _recordedCount);
        (Point, _depth) = (point, 0);
        // Until Leave, the simulator attributes the running code to the tester.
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
            world.SuiteCode.EndRunWithError(error);
        }

        _kernel.EventLoop.Leave(interruptedCode);
        (Point, _depth) = (outerPoint, outerDepth);
        return _recordedCount > recordedBefore;
    }

    /// <summary>Collects the texts of the steps that an action calls, without running them.</summary>
    /// <remarks>During a replay, an exhaustive search learns in this way which steps it could append to the plan.</remarks>
    public void CollectStepTexts(List<string> texts, Action callSteps)
    {
        _listedSteps = texts;
        callSteps();
        _listedSteps = null;
    }

    /// <summary>Runs a main step or a step at a point from a saved plan, and records it again with its saved number and text.</summary>
    public void RunReplayed(ParsedStep step)
    {
        _recordedCount++;
        RecordAndPerform(step.Call, step.Step.Number, step.Step.Text);
    }

    // No message can carry half of a surrogate pair, so no solution could handle it. The round trip through UTF-8 turns it into U+FFFD.
    private static string ReplaceLoneSurrogates(string text) =>
        text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;

    // Whether a stress test may repeat this step or change its strings. Steps at points never qualify.
    private bool IsRepeatable(StepCall call) => Point is null && Repeatable.Includes(call.Form);

    private void CheckCoverage(SearchPoint? point)
    {
        if (_drawsAtPoints)
            checkCoverage?.Invoke(point);
    }

    private void RunSubstep(StepCall call)
    {
        bool isCalledByMainStep = _depth == 1 && Point is null;
        if (TracesSubsteps && isCalledByMainStep && _kernel.IsTraced)
            world.Tell(call.ToString());
        PerformBody(call);
    }

    private void RunDrawn(StepCall call)
    {
        // A drawn step may have copied a string that a stress test has lengthened. Shorten it before it is recorded, so that it fits on a
        // line of the plan.
        call = Repeatable.CutLongTexts(call);
        // This check is for a lab's author. It reports an argument that couldn't be parsed back from a saved plan.
        if (_kernel.Options.ChecksSteps && !call.IsReadable)
            world.UpdateSearch(notes => notes with { HasUnreadableStep = true });
        _recordedCount++;
        // Most runs need no text. It is formatted only for the trace, or if the run keeps its plan (see Record).
        bool needsText = _kernel.DeviationFilter is not null || _kernel.IsTraced;
        RecordAndPerform(call, _recordedCount, needsText ? TextWithPoint(call) : null);
    }

    // The text is null if the run keeps neither its plan nor a trace. The step is recorded before its strings are changed, so the plan
    // keeps the short originals. A replay makes the same changes here.
    private void RecordAndPerform(StepCall call, int number, string? text)
    {
        if (Point is null)
            BeginMainStep(number);
        if (text is not null)
            Record(number, text, call.Form.Role);
        _occurredForms.Add(call.Form);

        if (call.HasTexts)
            call = call.WithTexts(static (text, _) => ReplaceLoneSurrogates(text));
        // Apply any pending change, such as making the strings long, and remember the step for a later "repeat the last step".
        if (IsRepeatable(call))
            call = Repeatable.ChangeAndRemember(call);

        PerformBody(call);
        if (!IsInStep && Point is null)
            CheckCoverage(point: null);
    }

    private void BeginMainStep(int number)
    {
        (StepNumber, TracesSubsteps) = (number, false);
        MainStepCount++;
        _pointCountsOfStep.Clear();
    }

    private void PerformBody(StepCall call)
    {
        _depth++;
        call.Perform();
        _depth--;
    }

    private string TextWithPoint(StepCall call) => Point is null ? call.ToString() : $"{Point.Name.AsStepPrefix}: {call}";

    // Stores a step where the plan is later saved from: in the DeviationFilter, which lists all that shrinking may leave out of a run. The
    // stored key is "step NUMBER TEXT". Storing also adds a line to the trace. A run without that list gets only the line.
    private void Record(int number, string text, StepRole role)
    {
        string traceText = _kernel.IsTraced ? $"step {number}: {text}" : "";
        if (_kernel.DeviationFilter is not { } deviations)
        {
            world.Tell(traceText);
            return;
        }

        deviations.Record(new Deviation(new PlanStep(number, text).Key, traceText, world.Now) { Role = role });
        // Make the trace show a main step as the cause of the events that follow it.
        if (Point is null)
            _kernel.Trace.Causes.BeginSegment(deviations.LatestEvent);
    }
}
