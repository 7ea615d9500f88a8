using System.Reflection;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One test of a lab, ready to run with any seed.</summary>
/// <remarks>
/// <para>For example, the method <c>A_lease_expires</c> has a <see cref="ScenarioAttribute"/>, and the lab's <c>lab.json</c> gives it 60
/// points and 20 trials. <see cref="From"/> joins the two into a scenario. For each trial, <see cref="ServersOf"/> then picks the number of
/// servers, and <see cref="RunAsync"/> calls the method.</para>
/// <para>In such a <i>staged</i> scenario, the author has written the steps. A <i>search</i> instead generates a random list of steps in
/// each trial. That list, a <i>plan</i>, can be saved in a file as a regression test (<see cref="ForSavedPlan"/>). Finally, Labs can
/// generate scenarios from a <i>declaration</i>, a class that describes the lab's service or protocol. The properties tell these
/// apart:</para>
/// <code>
///                            IsSearch  HasRandomPlans  IsDeclared
/// staged method              no        no              no
/// method named Search_...    yes       yes             no
/// generated scenario         yes       yes             yes
/// student's saved plan       yes       no              no
/// instructor's saved plan    no        no              no
/// </code>
/// <para>A stored seed must keep giving the same trial, which <c>RecordedTrialTests</c> checks. So <see cref="SeedName"/> and
/// <see cref="ServersOf"/> must keep their results. Don't add an <c>await</c> around the test's code either, because every <c>await</c>
/// that suspends adds an event to the simulation.</para>
/// </remarks>
public sealed class Scenario
{
    private readonly ScenarioAttribute _attribute;
    private readonly Func<Trial, Task> _run;

    // The numbers of servers from which a trial's seed picks one. Usually there is only one number.
    private readonly int[] _serverCounts;
    private readonly ScenarioCode _code;

    // The numbers of servers that the lab's declaration lists. A handwritten scenario uses the first as its default. Null if the lab has no
    // declaration, or if the attribute sets the number of servers.
    private readonly IReadOnlyList<int>? _declaredServerCounts;

    private Scenario(
        ScenarioAttribute attribute, LabScenario listed, Func<Trial, Task> run, ScenarioCode code, IReadOnlyList<int>? groupSizes = null)
    {
        (_attribute, _run, _code) = (attribute, run, code);
        // The precedence is: the attribute's ServersFrom, its Servers if the author has set it (StatedServers), the declaration's first
        // group size, and finally the default value of Servers.
        _declaredServerCounts = attribute is { ServersFrom: [], StatedServers: null } ? groupSizes : null;
        _serverCounts = attribute.ServersFrom.Length > 0 ? attribute.ServersFrom : [_declaredServerCounts?[0] ?? attribute.Servers];
        (Name, Part, Servers, LimitSeconds) = (listed.Name, attribute.Part, _serverCounts.Max(), attribute.LimitSeconds);
        (Points, Trials, Tolerance) = (listed.Points, listed.Trials, listed.Tolerance);
        (Names, RetiredNames) = ([.. listed.Names], listed.RetiredNames);
        Needs = attribute.Needs;
        SeedName = listed.FormerNames is [var first, ..] ? first : Name;
    }

    /// <summary>The name of the method, or of the plan's file.</summary>
    public string Name { get; }

    /// <summary>All names that select the scenario: the current one, then those that it had before.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Names from releases in which the scenario had different trials. They still select it, but don't affect its seeds.</summary>
    public IReadOnlyList<RetiredName> RetiredNames { get; }

    /// <summary>The name from which the seeds of the trials are derived. It stays the same when the scenario is renamed.</summary>
    public string SeedName { get; }

    /// <summary>The name as a sentence.</summary>
    public string Title => Name.Replace('_', ' ');

    /// <summary>The part (stage of the assignment) to which the scenario belongs: a capital letter.</summary>
    public string Part { get; }

    /// <summary>Whether the scenario is a student's own test, from the folder <c>my-tests</c>. It gives no points.</summary>
    public bool IsMine => Owner == ScenarioOwner.Student;

    /// <summary>Whether the scenario or plan is in <see cref="Lab.HiddenFolder"/>, which students don't get.</summary>
    public bool IsHidden => Owner == ScenarioOwner.Instructor;

    /// <summary>Whose test this is: the lab's, the instructor's or the student's. It is set while the lab's tests are loaded.</summary>
    internal ScenarioOwner Owner { get; set; }

    /// <summary>The file of the saved plan that is the scenario's only trial; null for a scenario that runs with any seed.</summary>
    public MyPlan? Plan { get; private init; }

    /// <summary>The content of <see cref="Plan"/>, or null without a plan. <c>Attempt</c> has the seed, the number of servers and the
    /// steps. <c>Lines</c> maps each step's number to its line in the file.</summary>
    internal (Attempt Attempt, IReadOnlyDictionary<int, int> Lines)? ParsedPlan { get; private init; }

    /// <summary>The interface of the scenario's optional part, or null. The scenario runs only if the submission implements it.</summary>
    public Type? Needs { get; }

    /// <summary>The number of servers, or the largest possible number if it depends on the seed.</summary>
    public int Servers { get; }

    /// <summary>The largest number of servers that a saved plan of this search may have.</summary>
    internal int PlanServersMax => _declaredServerCounts?.Max() ?? Servers;

    /// <summary>Whether the lab's declaration gives the scenario a number of servers other than the default of three.</summary>
    /// <remarks>Early releases of Labs gave such a scenario three servers, so their seeds give different trials today.</remarks>
    internal bool IsResizedByDeclaration => Plan is null && _declaredServerCounts is [not ScenarioAttribute.UsualServers, ..];

    /// <summary>The longest virtual time of a run, in seconds.</summary>
    public int LimitSeconds { get; }

    /// <summary>The points for the scenario.</summary>
    public int Points { get; }

    /// <summary>The number of trials in a grade.</summary>
    public int Trials { get; }

    /// <summary>The share of the trials that may fail by being too slow, or by using too many messages or bytes.</summary>
    public Tolerance Tolerance { get; }

    /// <summary>Whether the scenario is a search: its name begins with <c>Search_</c>, or a declaration has generated it.</summary>
    /// <remarks>A student's saved plan counts as a search, like the scenario from which it came. A hidden plan doesn't: it is graded as a
    /// test with fixed steps.</remarks>
    public bool IsSearch => IsPlanDriven && (Plan is null || IsMine);

    /// <summary>Whether each trial generates its own random plan.</summary>
    /// <remarks>Grading then tolerates a few trials that hit a limit before they have passed or failed.</remarks>
    internal bool HasRandomPlans => IsPlanDriven && Plan is null;

    /// <summary>The release of Labs in which the scenario's trials last changed, or null for a staged scenario that has never
    /// changed.</summary>
    /// <remarks>A seed from an earlier release may give a different trial. The value is set while the lab's tests are loaded.</remarks>
    public string? DrawnSince { get; internal set; }

    /// <summary>The ids of the lab's rules (the requirements in its README) that cost no points if they are broken.</summary>
    internal IReadOnlyList<string> AdviceRules { get; set; } = [];

    /// <summary>Whether Labs generated the scenario from a declaration. It is false for a saved plan of such a scenario.</summary>
    internal bool IsDeclared => _code == ScenarioCode.Declared && Plan is null;

    /// <summary>The line of the scenario's attribute, or the file of the declaration that has generated it.</summary>
    internal SourceLine Source => new(_attribute.SourcePath, _attribute.Line);

    /// <summary>Whether reports quote the sentences in which the scenario says what it is doing (<see cref="World.Announce"/>).</summary>
    /// <remarks>A hidden scenario's sentences are secret. In a search, the sentences could be false: they come from helper methods that
    /// were written for staged scenarios, and random steps call those methods in other situations.</remarks>
    internal bool ShowsAnnouncements => !IsHidden && _code == ScenarioCode.Staged;

    /// <summary>The first of the scenario's possible numbers of servers.</summary>
    /// <remarks>An exhaustive search, which tries all short plans instead of random ones, uses this number. It need not equal the constant
    /// <see cref="ScenarioAttribute.UsualServers"/>, which is only the default for all labs.</remarks>
    public int UsualServers => _serverCounts[0];

    // Whether the code executes a plan, be it a random or a saved one.
    private bool IsPlanDriven => _code is ScenarioCode.Search or ScenarioCode.Declared;

    /// <summary>Returns the number of servers in the trial with a seed.</summary>
    public int ServersOf(ulong seed) => _serverCounts[DeterministicRandom.Mix(seed) % (ulong)_serverCounts.Length];

    /// <summary>Creates a scenario from a test method, after validating the method and its attribute.</summary>
    /// <param name="method">The method, or null for a scenario that was generated from a declaration.</param>
    /// <param name="listed">The scenario's entry in <c>lab.json</c>.</param>
    /// <param name="groupSizes">The numbers of servers that the lab's declaration lists; null if the lab has no declaration.</param>
    /// <exception cref="LabException">The method, its class or its parameter has the wrong form.</exception>
    internal static Scenario From(
        MethodInfo? method,
        ScenarioAttribute attribute,
        LabScenario listed,
        IReadOnlyList<int>? groupSizes = null,
        ScenarioOwner owner = ScenarioOwner.Lab)
    {
        // For a generated scenario, Labs has made up the attribute, and put the code into its Declared property.
        if (method is null)
            return new Scenario(attribute, listed, attribute.Declared!, ScenarioCode.Declared);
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
        var newFixture = method.DeclaringType?.GetConstructor(Type.EmptyTypes)
            ?? throw new LabException($"{at}: its class needs a public constructor without parameters.");
        var newCluster = parameter.ParameterType.GetConstructor([typeof(Trial)])
            ?? throw new LabException($"{at}: {parameter.ParameterType.Name} has no public constructor (Trial trial).");
        var code = IsSearchName(method.Name) ? ScenarioCode.Search : ScenarioCode.Staged;
        return new Scenario(attribute, listed, InvokeAsync, code, groupSizes) { Owner = owner };

        // The constructor of the cluster (the lab's test harness) sets up the nodes. Each trial gets a new cluster and a new test object.
        async Task InvokeAsync(Trial trial)
        {
            object cluster = newCluster.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [trial], culture: null);
            object fixture = newFixture.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [], culture: null);
            await (Task)method.Invoke(fixture, BindingFlags.DoNotWrapExceptions, binder: null, [cluster], culture: null)!;
        }
    }

    /// <summary>Creates the scenario that runs one saved plan of this search.</summary>
    /// <remarks>
    /// <para><paramref name="listed"/> is the entry of a hidden plan in <c>lab.json</c>. A student's plan has none.</para>
    /// <para><see cref="DrawnSince"/> is not copied, because a change in how the search draws its steps doesn't affect saved steps. A
    /// hidden plan gets its own value from the loader afterwards.</para>
    /// </remarks>
    internal Scenario ForSavedPlan(MyPlan plan, Attempt attempt, IReadOnlyDictionary<int, int> lines, LabScenario? listed) =>
        new(_attribute, listed ?? new LabScenario(plan.Name, Points: 0, Trials: 1, Tolerance.None), _run, _code, _declaredServerCounts)
        {
            Owner = listed is null ? ScenarioOwner.Student : ScenarioOwner.Instructor,
            Plan = plan,
            ParsedPlan = (attempt, lines),
            AdviceRules = AdviceRules,
        };

    internal static bool IsSearchName(string name) => name.StartsWith("Search_", StringComparison.Ordinal);

    /// <summary>Describes an exception that a student's scenario threw.</summary>
    internal static Failure FailureOf(Exception error, TimeSpan at)
    {
        // Reports treat MissingMethod specially, as code that the student hasn't written yet.
        var topic = error is NotImplementedException ? ViolationTopic.MissingMethod : ViolationTopic.Other;
        var violation = Violation.Quoting($"your scenario threw {error.GetType().Name}: ", error.Message.Trim()) with { Topic = topic };
        return Failure.Of(FailureKind.Exception, violation, at, error.ToString());
    }

    /// <summary>Runs the scenario's code in a trial's world.</summary>
    internal Task RunAsync(Trial trial)
    {
        trial = trial with { Part = Part };
        // Some plans give all nodes the same clock. That must be arranged before the scenario starts its nodes.
        if (IsPlanDriven)
            EqualClocks.Prepare(trial.World);
        return IsMine && Plan is null ? RunMineAsync(trial) : _run(trial);
    }

    // An exception in a lab's scenario makes the trial inconclusive. In a student's own scenario, it is an ordinary failure, which gets
    // a full report. The three excluded types already say how the run ends: with a failed check, without a verdict, or with a setup error.
    private async Task RunMineAsync(Trial trial)
    {
        try
        {
            await _run(trial);
        }
        catch (Exception error) when (error is not (FailureException or InconclusiveException or SetupException))
        {
            var failure = FailureOf(error, trial.World.Now);
            // The report names the announced phase in which the exception was thrown, but unwinding may have ended that phase.
            trial.World.Kernel.Announcer?.RestorePhaseOf(error);
            trial.World.Fail(failure.Kind, failure.Violation, failure.Details);
        }
    }
}

/// <summary>The kind of code that a scenario runs.</summary>
internal enum ScenarioCode
{
    /// <summary>A method whose author has written the steps.</summary>
    Staged,

    /// <summary>A method that runs a list of steps. It generates them at random, unless it is given a saved plan.</summary>
    Search,

    /// <summary>Code that Labs has generated from a declaration. It always runs as a plan, like a search, even if its steps are
    /// fixed.</summary>
    Declared,
}

/// <summary>Says to whom a scenario belongs.</summary>
internal enum ScenarioOwner
{
    /// <summary>It is in the lab's suite, which students get.</summary>
    Lab,

    /// <summary>It is hidden from students.</summary>
    Instructor,

    /// <summary>It is in a student's <c>my-tests</c>.</summary>
    Student,
}
