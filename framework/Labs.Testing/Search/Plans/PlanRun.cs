using System.Runtime.InteropServices;
using System.Text;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the steps of one trial of a randomized test (a <i>search</i>), and records them as a <i>plan</i> that can be saved,
/// minimized and replayed.</summary>
/// <remarks>
/// <para>Steps are either <i>drawn</i> (chosen at random while the trial runs) and come through <see cref="RunStep"/>, or are read from a
/// saved plan and come through <see cref="RunReplayed"/>. Drawing may look at the world, but every change must be a step. That is why the
/// recorded steps alone give the same run again.</para>
/// <para>A step happens in one of three ways:</para>
/// <list type="bullet">
/// <item>A <i>main step</i>, such as <c>wait 1 s</c>, follows the previous main step.</item>
/// <item>A <i>step at a point</i>, such as a crash, interrupts a main step. A <i>point</i> is the moment just before a message arrives, or
/// just after a node's effect, such as a save.</item>
/// <item>A <i>substep</i> is called by another step. It is not recorded, because replaying the outer step calls it again.</item>
/// </list>
/// </remarks>
/// <param name="drawAt">Lets the search inject random steps at a point. It is not called in a replay.</param>
/// <param name="checkCoverage">Notes which interesting situations the trial reaches. It gets each point before any step happens there, and
/// null after each main step. It is null if the run doesn't measure coverage.</param>
internal sealed class PlanRun(World world, Action<SearchPoint> drawAt, Action<SearchPoint?>? checkCoverage)
{
    private readonly Kernel _kernel = world.Kernel;

    // The simulated node on which the scenario's own code runs, and a synchronization context for that code.
    private readonly Incarnation _tester = (Incarnation)world.Tester;
    private readonly TurnContext _testerContext = new((Incarnation)world.Tester);

    // How often each point has been reached in the current main step.
    private readonly Dictionary<PointName, int> _pointCountsOfStep = [];

    private readonly HashSet<StepDefinition> _occurredForms = new(ReferenceEqualityComparer.Instance);

    // Not null only during CollectStepTexts. RunStep then adds a step's text to this list instead of running the step.
    private List<string>? _listedSteps;

    // The nesting depth of the running steps: 1 in a recorded step, and more in its substeps. At a point, it begins at 0 again, so that the
    // steps there are recorded.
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

    /// <summary>The hooks through which a large trial (a stress test) repeats main steps, or makes their strings long.</summary>
    public RepeatableSteps Repeatable { get; } = new();

    /// <summary>Describes each kind of step, and whether it has occurred in the plan.</summary>
    public List<StepNote> Notes() => Forms.ConvertAll(form => new StepNote($"{form}", form.Example, _occurredForms.Contains(form)));

    /// <summary>Keeps a large trial from repeating or changing the kinds of step that were defined since <see cref="Forms"/> had
    /// <paramref name="firstForm"/> entries.</summary>
    public void ExcludeFromRepeats(int firstForm) => Repeatable.Exclude(Forms.Skip(firstForm));

    /// <summary>Runs code within a step, without drawing steps or checking coverage at the points that it reaches.</summary>
    public void WithoutDrawing(Action part)
    {
        bool drewAtPoints = _drawsAtPoints;
        _drawsAtPoints = false;
        using var restore = new Scope(() => _drawsAtPoints = drewAtPoints);
        part();
    }

    /// <summary>Ends the plan, even if an exception has left a step unfinished.</summary>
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
        // While a plan is drawn, the hook Around wraps each repeatable step. It may add stress-test steps before or after that step, or
        // throw to end a plan that has done too much work.
        if (_listedSteps is not null)
            _listedSteps.Add(TextWithPoint(call));
        else if (IsInStep)
            DoSubstep(call);
        else if (Repeatable.Around is { } around && IsRepeatable(call))
            around(call, () => DoDrawn(call));
        else
            DoDrawn(call);
    }

    /// <summary>Counts an occurrence of a point in the current main step, and returns its name with the ordinal, as in 'the 2nd save of
    /// raft/1'.</summary>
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
    public void CollectStepTexts(List<string> texts, Action callSteps)
    {
        _listedSteps = texts;
        callSteps();
        _listedSteps = null;
    }

    public void RunReplayed(ParsedStep step)
    {
        _recordedCount++;
        RecordAndDo(step.Call, step.Step.Number, step.Step.Text);
    }

    // No message can carry half of a surrogate pair, so no solution could handle it. The round trip through UTF-8 turns it into U+FFFD.
    private static string ReplaceLoneSurrogates(string text) =>
        text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;

    // Whether a large trial may repeat this step or change its strings. Steps at points never qualify.
    private bool IsRepeatable(StepCall call) => Point is null && Repeatable.Includes(call.Form);

    private void CheckCoverage(SearchPoint? point)
    {
        if (_drawsAtPoints)
            checkCoverage?.Invoke(point);
    }

    private void DoSubstep(StepCall call)
    {
        bool isCalledByMainStep = _depth == 1 && Point is null;
        if (TracesSubsteps && isCalledByMainStep && _kernel.IsTraced)
            world.Tell(call.ToString());
        Perform(call);
    }

    private void DoDrawn(StepCall call)
    {
        // A drawn step may have copied a string that a large trial has lengthened, and that would be too long for a line of the plan.
        call = Repeatable.CutLongTexts(call);
        // This check is for a lab's author. It reports an argument that couldn't be parsed back from a saved plan.
        if (_kernel.Options.ChecksSteps && !call.IsReadable)
            world.UpdateSearch(notes => notes with { HasUnreadableStep = true });
        _recordedCount++;
        // A run keeps its plan only if it has a DeviationFilter. Otherwise only the trace needs the text.
        bool needsText = _kernel.DeviationFilter is not null || _kernel.IsTraced;
        RecordAndDo(call, _recordedCount, needsText ? TextWithPoint(call) : null);
    }

    // The text is null if the run keeps neither its plan nor a trace. The step is recorded before its strings are changed, because a replay
    // comes through here too, and makes the same changes.
    private void RecordAndDo(StepCall call, int number, string? text)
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

        Perform(call);
        if (!IsInStep && Point is null)
            CheckCoverage(point: null);
    }

    private void BeginMainStep(int number)
    {
        (StepNumber, TracesSubsteps) = (number, false);
        MainStepCount++;
        _pointCountsOfStep.Clear();
    }

    private void Perform(StepCall call)
    {
        _depth++;
        call.Perform();
        _depth--;
    }

    private string TextWithPoint(StepCall call) => Point is null ? call.ToString() : $"{Point.Name.AsStepPrefix}: {call}";

    // Adds a step to the run's deviations, the list of its faults, delays and steps, from which the plan is saved. That also traces the
    // step. If the run keeps no such list, the step is only traced (Tell).
    private void Record(int number, string text, StepRole role)
    {
        string traceText = _kernel.IsTraced ? $"step {number}: {text}" : "";
        if (_kernel.DeviationFilter is not { } deviations)
        {
            world.Tell(traceText);
            return;
        }

        deviations.Record(new Deviation(new PlanStep(number, text).Key, traceText, world.Now) { Role = role });
        // LatestEvent is the trace event of the step just recorded. For a main step, make it the cause of the events that follow.
        if (Point is null)
            _kernel.Trace.Causes.BeginSegment(deviations.LatestEvent);
    }
}
