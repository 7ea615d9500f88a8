using System.Reflection;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A scenario of a suite: a test that runs with any seed.</summary>
public sealed class Scenario
{
    private readonly ScenarioAttribute _attribute;
    private readonly Func<Trial, Task> _run;
    private readonly bool _drawsPlans;
    private readonly int[] _sizes;

    private Scenario(ScenarioAttribute attribute, LabScenario listed, Func<Trial, Task> run, bool drawsPlans)
    {
        (_attribute, _run, _drawsPlans) = (attribute, run, drawsPlans);
        _sizes = attribute.ServersFrom.Length > 0 ? attribute.ServersFrom : [attribute.Servers];
        (Name, Part, Servers, LimitSeconds) = (listed.Name, attribute.Part, _sizes.Max(), attribute.LimitSeconds);
        (Points, Trials, Tolerance) = (listed.Points, listed.Trials, listed.Tolerance);
        (Names, RetiredNames) = ([.. listed.Names], listed.RetiredNames);
        Needs = attribute.Needs;
        SeedName = listed.FormerNames is [var first, ..] ? first : Name;
    }

    /// <summary>The name of the method, or of the plan's file.</summary>
    public string Name { get; }

    /// <summary>All names that select the scenario: the current one, then those that it had before.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The names that the scenario had only in releases with other trials.</summary>
    public IReadOnlyList<RetiredName> RetiredNames { get; }

    /// <summary>The name from which the seeds of the trials are derived. It stays the same when the scenario is renamed.</summary>
    public string SeedName { get; }

    /// <summary>The name as a sentence.</summary>
    public string Title => Name.Replace('_', ' ');

    /// <summary>The part of the lab: a capital letter.</summary>
    public string Part { get; }

    /// <summary>Whether a student wrote the scenario, in <c>my-tests</c>.</summary>
    public bool IsMine { get; private init; }

    /// <summary>Whether the scenario or plan is in <see cref="Lab.HiddenFolder"/>, which students don't get.</summary>
    public bool IsHidden { get; internal set; }

    /// <summary>The saved plan that decides the scenario's only trial; null if the seed decides.</summary>
    public MyPlan? Plan { get; private init; }

    /// <summary>The trial that <see cref="Plan"/> describes, and the line of each step in its file; null if there is no plan.</summary>
    internal (Attempt Attempt, IReadOnlyDictionary<int, int> Lines)? ParsedPlan { get; private init; }

    /// <summary>The interface of the optional part that the scenario belongs to; null if it needs none.</summary>
    public Type? Needs { get; }

    /// <summary>The number of servers; the largest one, if the seed draws it.</summary>
    public int Servers { get; }

    /// <summary>The longest virtual time of a run, in seconds.</summary>
    public int LimitSeconds { get; }

    /// <summary>The points for the scenario.</summary>
    public int Points { get; }

    /// <summary>The number of trials in a grade.</summary>
    public int Trials { get; }

    /// <summary>The share of the trials that may fail with a liveness or budget failure.</summary>
    public Tolerance Tolerance { get; }

    /// <summary>Whether the scenario draws plans: its name begins with <c>Search_</c>, or a declared service brings it.</summary>
    /// <remarks>A hidden plan is not a search, because it draws nothing.</remarks>
    public bool IsSearch => _drawsPlans && (Plan is null || IsMine);

    /// <summary>Whether each trial draws its own plan, so that a few may be too large to check.</summary>
    internal bool HasDrawnTrials => IsSearch && Plan is null;

    /// <summary>The oldest release in which a seed gives the same trial; null for a staged scenario that has never changed.</summary>
    public string? DrawnSince { get; internal set; }

    /// <summary>The ids of the rules that only give advice.</summary>
    internal IReadOnlyList<string> AdviceRules { get; set; } = [];

    /// <summary>Whether a declared service brings the scenario.</summary>
    internal bool IsDeclared => _attribute.Declared is not null && Plan is null;

    /// <summary>The line of the scenario's attribute, or the file of the declaration that brings it.</summary>
    internal SourceLine Source => new(_attribute.SourcePath, _attribute.Line);

    /// <summary>Whether reports say what the scenario has announced. A plan may call the harness in any situation.</summary>
    internal bool ShowsAnnouncements => !IsHidden && !_drawsPlans;

    /// <summary>The number of servers in an exhaustive search: the first one that the scenario lists.</summary>
    public int UsualServers => _sizes[0];

    /// <summary>Returns the number of servers in the trial with a seed.</summary>
    public int ServersOf(ulong seed) => _sizes[DeterministicRandom.Mix(seed) % (ulong)_sizes.Length];

    /// <summary>Returns how many of a number of trials may be unchecked before the scenario is inconclusive.</summary>
    /// <remarks>If the scenario draws its plans, that is one in twenty, rounded up, but never all. Otherwise it is none.</remarks>
    public int UncheckedMax(int trials) => HasDrawnTrials ? (int)Tolerance.UncheckedMax(trials) : 0;

    /// <summary>Creates a scenario from a method of the suite, or from a declaration, which has none.</summary>
    /// <exception cref="LabException">The method, its class or its parameter has the wrong form.</exception>
    internal static Scenario From(MethodInfo? method, ScenarioAttribute attribute, LabScenario listed, bool isMine = false)
    {
        if (method is null)
            return new Scenario(attribute, listed, attribute.Declared!, drawsPlans: true);
        string at = $"{method.DeclaringType?.Name}.{method.Name}";
        if (method.IsStatic || method.ContainsGenericParameters || method.ReturnType != typeof(Task)
            || method.GetParameters() is not [{ } parameter])
            throw new LabException($"{at}: a scenario is an instance method that takes the lab's cluster and returns Task.");
        if (attribute.Part is not [>= 'A' and <= 'Z'])
            throw new LabException($"{at}: Part is \"{attribute.Part}\"; write one capital letter.");
        if (attribute.ServersFrom.Append(attribute.Servers).Append(attribute.LimitSeconds).Append(attribute.Trials).Any(count => count < 1))
            throw new LabException($"{at}: Servers, LimitSeconds and Trials must be at least 1.");
        if (attribute.Needs is { IsInterface: false })
            throw new LabException($"{at}: Needs is {attribute.Needs.Name}, which is not an interface; name the interface of the part.");
        var suite = method.DeclaringType?.GetConstructor(Type.EmptyTypes)
            ?? throw new LabException($"{at}: its class needs a public constructor without parameters.");
        var cluster = parameter.ParameterType.GetConstructor([typeof(Trial)])
            ?? throw new LabException($"{at}: {parameter.ParameterType.Name} has no public constructor (Trial trial).");
        return new Scenario(attribute, listed, InvokeAsync, NamesSearch(method.Name)) { IsMine = isMine };

        async Task InvokeAsync(Trial trial)
        {
            object nodes = cluster.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [trial], culture: null);
            object target = suite.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [], culture: null);
            await (Task)method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, [nodes], culture: null)!;
        }
    }

    /// <summary>Creates the scenario that runs one plan of this search. Only a hidden plan is listed in <c>lab.json</c>.</summary>
    internal Scenario Following(MyPlan plan, Attempt attempt, IReadOnlyDictionary<int, int> lines, LabScenario? listed) =>
        new(_attribute, listed ?? new LabScenario(plan.Name, 0, 1, Tolerance.None), _run, _drawsPlans)
        {
            IsMine = listed is null,
            IsHidden = listed is not null,
            Plan = plan,
            ParsedPlan = (attempt, lines),
            AdviceRules = AdviceRules,
        };

    internal static bool NamesSearch(string name) => name.StartsWith("Search_", StringComparison.Ordinal);

    /// <summary>Describes an exception that a student's scenario threw.</summary>
    internal static Failure FailureOf(Exception error, TimeSpan at)
    {
        var topic = error is NotImplementedException ? ViolationTopic.MissingMethod : ViolationTopic.Other;
        var violation = Violation.Quoting($"your scenario threw {error.GetType().Name}: ", error.Message.Trim()) with { Topic = topic };
        return Failure.Of(FailureKind.Exception, violation, at, error.ToString());
    }

    /// <summary>Creates the cluster and runs the scenario's method.</summary>
    internal Task RunAsync(Trial trial)
    {
        trial = trial with { Part = Part };
        if (IsSearch)
            EqualClocks.Prepare(trial.World);
        return IsMine && Plan is null ? RunMineAsync(trial) : _run(trial);
    }

    // An exception in the lab's scenario leaves the trial undecided. In the student's own, it is a failure with a line and a picture.
    private async Task RunMineAsync(Trial trial)
    {
        try
        {
            await _run(trial);
        }
        catch (Exception error) when (error is not (FailureException or InconclusiveException or SetupException))
        {
            var failure = FailureOf(error, trial.World.Now);
            trial.World.Kernel.Announcer?.EndBy(error);
            trial.World.Fail(failure.Kind, failure.Violation, failure.Details);
        }
    }
}
