using System.Runtime.InteropServices;
using System.Text;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Does the steps of a plan, and records them. The plan is either drawn while it runs, or given by the schedule.</summary>
/// <remarks>Drawing only looks at the world, and every change is a step. So the recorded steps alone give the same run again.</remarks>
/// <param name="world">The world.</param>
/// <param name="drawAt">May do steps at a point of a drawn plan.</param>
/// <param name="listAt">Names the steps that an exhaustive search tries at a point.</param>
/// <param name="look">Sees each point before any step happens at it, and null after each step.</param>
internal sealed class PlanRun(World world, Action<SearchPoint> drawAt, Action<SearchPoint> listAt, Action<SearchPoint?>? look)
{
    private const int RecentMax = 3;

    // A lab may draw a text from its history that a large step has made too long for a line of a plan.
    private const int DrawnLettersMax = 1000;

    private readonly Kernel _kernel = world.Kernel;
    private readonly Incarnation _tester = (Incarnation)world.Tester;
    private readonly TurnContext _context = new((Incarnation)world.Tester);
    private readonly HashSet<string> _pointKinds = new(SearchInterceptor.Effects, StringComparer.Ordinal);
    private readonly Dictionary<PointName, int> _counts = [];
    private readonly HashSet<StepForm> _occurred = new(ReferenceEqualityComparer.Instance);
    private List<Given> _planned = [];
    private List<string>? _choices;
    private Action<StepCall, Action>? _around;
    private Func<StepCall, StepCall>? _changeNext;
    private int _recorded;
    private int _depth;
    private bool _isListing;
    private bool _isWatched = true;
    private bool _hasChangedTexts;

    /// <summary>The number of the step that runs, or ran last. Steps at points don't count.</summary>
    public int Step { get; private set; }

    /// <summary>The number of steps so far, without those at points.</summary>
    public int Steps { get; private set; }

    /// <summary>The point that was just reached; null between points.</summary>
    public SearchPoint? Point { get; private set; }

    /// <summary>Whether a step is running.</summary>
    public bool IsInStep => _depth > 0;

    /// <summary>Whether the last step is done, so that the trial's ending runs.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether the ending keeps the links of a node slow or lossy at the moment.</summary>
    public bool HasBadLinks { get; set; }

    /// <summary>Whether the story mentions the steps that the current step consists of.</summary>
    public bool TellsParts { get; set; }

    /// <summary>Whether the schedule gives the plan, so that nothing is drawn.</summary>
    public bool IsGiven { get; private set; }

    /// <summary>The kinds of step of the search.</summary>
    public List<StepForm> Forms { get; } = [];

    /// <summary>The kinds of step that are about other steps, and so are neither repeated nor changed.</summary>
    public HashSet<StepForm> Unrepeated { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>The last three steps that can be repeated, oldest first.</summary>
    public Queue<StepCall> Recent { get; } = [];

    /// <summary>Describes each kind of step, and whether the plan has had one.</summary>
    public List<StepNote> Notes() => Forms.ConvertAll(form => new StepNote($"{form}", form.Example, _occurred.Contains(form)));

    /// <summary>Gives each step that is drawn in a scope to a hook, which may draw other steps around it.</summary>
    /// <param name="around">Gets the step, and the action that does it.</param>
    public Scope AroundSteps(Action<StepCall, Action> around)
    {
        var before = _around;
        _around = around;
        return new Scope(() => _around = before);
    }

    /// <summary>Changes the next step that has texts, and only that one.</summary>
    public void ChangeNext(Func<StepCall, StepCall> change) => _changeNext = change;

    /// <summary>Does a part of a step at whose points nothing is drawn, and no situation is looked for.</summary>
    public void WithoutDrawing(Action part)
    {
        bool before = _isWatched;
        _isWatched = false;
        using var unwatched = new Scope(() => _isWatched = before);
        part();
    }

    /// <summary>Ends the plan, even in the middle of a step.</summary>
    public void End()
    {
        HasEnded = true;
        _depth = 0;
    }

    /// <summary>Does steps after the end of the plan. They are not recorded.</summary>
    public void Unrecorded(Action steps)
    {
        _depth += 2;
        steps();
        _depth -= 2;
    }

    /// <summary>Does a step that the search calls. It is recorded, unless it is a part of another step.</summary>
    public void Call(StepCall call)
    {
        if (_isListing)
        {
            _choices!.Add(WithPoint(call));
        }
        else if (_depth == 0)
        {
            if (_around is { } around && Point is null && !Unrepeated.Contains(call.Form))
                around(call, () => DoDrawn(call));
            else
                DoDrawn(call);
        }
        else
        {
            if (TellsParts && _depth == 1 && Point is null && _kernel.IsTraced)
                world.Tell(call.ToString());
            _depth++;
            call.Perform();
            _depth--;
        }
    }

    /// <summary>Gives a point its number within the current step.</summary>
    public PointName Count(PointName name) => name with { Ordinal = ++CollectionsMarshal.GetValueRefOrAddDefault(_counts, name, out _) };

    /// <summary>Does the steps at a point, and returns whether there were any.</summary>
    public bool Reach(SearchPoint point)
    {
        var (outer, depth, before) = (Point, _depth, _recorded);
        (Point, _depth) = (point, 0);
        var code = _kernel.EventLoop.Enter(_tester, _context);
        try
        {
            Look(point);
            DoAt(point);
        }
        catch (Exception error)
        {
            // A node's code may be on the stack, and must not see the exception.
            world.SuiteCode.EndRunBy(error);
        }

        _kernel.EventLoop.Leave(code);
        (Point, _depth) = (outer, depth);
        return _recorded > before;
    }

    /// <summary>Does the steps of the schedule.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="listStarts">Calls each step with which an exhaustive search can begin.</param>
    /// <exception cref="InconclusiveException">A step is wrong.</exception>
    public void Follow(Schedule schedule, Action listStarts)
    {
        IsGiven = true;
        var reader = new StepReader(Forms, world.Nodes);
        var all = PlanStep.In(schedule.Keys!).Select(step => Read(reader, step)).ToList();
        if (schedule.Keys!.Contains(PlanStep.OtherNames))
            all = all.ConvertAll(WithKnownTypes);
        var steps = new Queue<Given>(all);
        if (schedule.ListsChoices || schedule.Keys!.Contains(PlanStep.ListChoices))
            world.Search = (world.Search ?? new()) with { Choices = _choices = [] };
        if (_choices is not null && steps.Count == 0)
            Listing(listStarts);
        while (steps.TryDequeue(out var step))
        {
            if (step.Point is not null)
                continue;
            _planned = [.. steps.TakeWhile(next => next.Point is not null)];
            Do(step);
        }

        all.ForEach(CheckNames);
    }

    // No message can carry half of a surrogate pair, so no solution could handle it. It becomes U+FFFD.
    private static string AsUnicode(string text) =>
        text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;

    private void Look(SearchPoint? point)
    {
        if (_isWatched)
            look?.Invoke(point);
    }

    private void DoAt(SearchPoint point)
    {
        if (!IsGiven)
        {
            if (_isWatched)
                drawAt(point);
            return;
        }

        _pointKinds.Add(point.What);
        if (_planned.Count == 0 && _choices is not null && !point.IsIdle)
        {
            Listing(() => listAt(point));
        }
        else
        {
            while (_planned.Count > 0 && _planned.FindIndex(step => point.IsNamed(step.Point!.Value)) is >= 0 and var index)
            {
                var step = _planned[index];
                _planned.RemoveAt(index);
                Do(step);
            }
        }
    }

    private void Listing(Action list)
    {
        _isListing = true;
        list();
        _isListing = false;
    }

    private void Do(Given step)
    {
        _recorded++;
        Do(step.Call, step.Step.Number, step.Step.Text);
    }

    private void DoDrawn(StepCall call)
    {
        if (_hasChangedTexts)
            call = call.WithTexts((text, _) => text.Length > DrawnLettersMax ? text[..DrawnLettersMax] : text);
        if (_kernel.Options.ChecksSteps && !call.IsReadable)
            world.Search = (world.Search ?? new()) with { HasUnreadableStep = true };
        Do(call, ++_recorded, _kernel.Deviations is not null || _kernel.IsTraced ? WithPoint(call) : null);
    }

    private void Do(StepCall call, int number, string? text)
    {
        Record(number, text, call.Form.Role);
        _occurred.Add(call.Form);
        if (call.HasTexts)
            call = call.WithTexts(static (text, _) => AsUnicode(text));
        if (Point is null && !Unrepeated.Contains(call.Form))
        {
            if (_changeNext is { } change && call.HasTexts)
            {
                call = change(call);
                _changeNext = null;
                _hasChangedTexts = true;
            }

            Recent.Enqueue(call);
            if (Recent.Count > RecentMax)
                Recent.Dequeue();
        }

        _depth++;
        call.Perform();
        if (--_depth == 0 && Point is null)
            Look(null);
    }

    private string WithPoint(StepCall call) => Point is null ? call.ToString() : $"{Point.Name.AsTime}: {call}";

    private void Record(int number, string? text, StepRole role)
    {
        if (Point is null)
        {
            (Step, TellsParts) = (number, false);
            Steps++;
            _counts.Clear();
        }

        if (text is null)
            return;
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

    private Given Read(StepReader reader, PlanStep step)
    {
        try
        {
            var (point, call) = reader.Read(step);
            return new Given(step, point, call);
        }
        catch (FormatException error)
        {
            throw Wrong(step, error.Message);
        }
    }

    // The run records the changed step, so that a shrunk plan needs no other names.
    private Given WithKnownTypes(Given step)
    {
        var point = step.Point is { } name ? Known(name) : step.Point;
        object?[] values = [.. step.Call.Values.Select(value => value is (PointName message, int at) ? (Known(message), at) : value)];
        if (point == step.Point && values.SequenceEqual(step.Call.Values))
            return step;
        var call = step.Call with { Values = values };
        return new Given(step.Step with { Text = point is { } known ? $"{known.AsTime}: {call}" : $"{call}" }, point, call);

        PointName Known(PointName name) =>
            name.From is null || world.Network.HandledRequests.Contains(name.What) ? name : name with { What = PointName.AnyType };
    }

    // A server can register a handler at any time, so the types of messages are known only at the end of the plan. A lab doesn't list the
    // points that it adds, so an unknown effect is wrong only if it looks like a known one.
    private void CheckNames(Given step)
    {
        var messages = step.Call.Values.OfType<(PointName Name, int Step)>().Select(message => message.Name);
        foreach (var name in step.Point is { } point ? messages.Prepend(point) : messages)
        {
            string[] types = [.. world.Network.HandledRequests.Order(StringComparer.Ordinal)];
            if (_pointKinds.Contains(name.What) || types.Contains(name.What))
                continue;
            if (name.From is not null)
                throw Wrong(step.Step, $"no node handles a request named '{name.What}'; {StepReader.Suggestion(name.What, types)}write one of {string.Join(", ", types.Append(PointName.AnyType))}");
            if (Spelling.Nearest(name.What, _pointKinds.Order(StringComparer.Ordinal)) is { } effect)
                throw Wrong(step.Step, $"there is no effect named '{name.What}'; did you mean '{effect}'?");
        }
    }

    private InconclusiveException Wrong(PlanStep step, string message)
    {
        world.Search = (world.Search ?? new()) with { WrongStep = step.Number };
        return new InconclusiveException(message);
    }

    private sealed record Given(PlanStep Step, PointName? Point, StepCall Call);
}
