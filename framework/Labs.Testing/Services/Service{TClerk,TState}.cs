using System.Runtime.CompilerServices;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// A change must keep this rule: a correct solution never loses points because its history was too hard to check. If no result reveals the
// order of concurrent operations, as in a long queue, the checker has a huge number of orders to try. So the generated scenarios stop
// adding operations before that happens (HistoryRoom).

/// <summary>The declaration of a lab's service: its nodes, their faults, and its operations with their model.</summary>
/// <remarks>
/// <para>A suite derives one class from it, with a public constructor that takes a <see cref="Trial"/>. From that class, Labs generates the
/// <i>ladder</i> (scenarios that go from no faults to all), a <i>search</i> (a scenario with random steps and all faults), the rules of the
/// lab's README, and the processes of <c>labs run</c>. Clients call the operations, and their history must be linearizable for the
/// <i>model</i>, which says what a single copy of the service would answer.</para>
/// <para>The class is also the cluster of a trial. So its constructor can add invariants to <see cref="Cluster.World"/>, and a
/// <i>staged</i> scenario, which has fixed steps, takes it as its parameter.</para>
/// </remarks>
/// <example>
/// <code>
/// public sealed class CounterService : Service&lt;ICounterClerk, int&gt;
/// {
///     public CounterService(Trial trial)
///         : base(trial, initial: 0)
///     {
///         AddServers(Harm.All, node =&gt; Subject.Create&lt;ICounterServer&gt;(node));
///         AddClients(Harm.All, node =&gt; Subject.Create&lt;ICounterClerk&gt;(node, ServerAddresses));
///         MayBeAway = servers =&gt; (servers - 1) / 2;
///         Update("next", clerk =&gt; clerk.NextAsync(), count =&gt; [(count + 1, count + 1)]);
///     }
/// }
/// </code>
/// </example>
/// <typeparam name="TClerk">The interface through which a client calls the operations.</typeparam>
/// <typeparam name="TState">The model's state of the whole service. It is compared by its content, and must never be changed in
/// place.</typeparam>
public abstract partial class Service<TClerk, TState> : Cluster<NodeHandle>, IDeclaredService
    where TClerk : class
{
    private readonly Model<TState> _model;
    private readonly ServiceDeclaration _declared;

    /// <summary>Begins a declaration.</summary>
    /// <param name="initial">The model's state before the first operation.</param>
    /// <param name="path">The source file of the caller, which the compiler fills in.</param>
    protected Service(Trial trial, TState initial, [CallerFilePath] string path = "")
        : base(trial)
    {
        _model = new Model<TState>($"labs/{Handout.LabOf(path)}", initial);
        _declared = new ServiceDeclaration(this, trial.Servers, _model, initial, path) { DefineSteps = DefineSteps };
        World.SuiteCode.IsLabError = error => LabErrors.Has(error, GetType().Assembly, typeof(TClerk).Assembly);
    }

    /// <summary>The four clients. Each does one operation at a time.</summary>
    public IReadOnlyList<NodeHandle> Clients => _declared.ClientHandles;

    /// <summary>The rule that each operation returns in time after the faults, for the waits of a staged scenario.</summary>
    public TimeRule AfterFaults => _declared.Rules.AfterFaults;

    /// <summary>The addresses of the servers: <c>server/0</c>, <c>server/1</c> and so on.</summary>
    protected IReadOnlyList<string> ServerAddresses => [.. Enumerable.Range(0, _declared.Size).Select(id => $"server/{id}")];

    /// <summary>The numbers of servers. The ladder and <c>labs run</c> use the first, and the search draws one. The default is 3.</summary>
    protected IReadOnlyList<int> GroupSizes { get => _declared.GroupSizes; init => _declared.GroupSizes = value; }

    /// <summary>Returns how many of a number of servers may stay down, paused or cut off while the others must answer. The default is
    /// none.</summary>
    /// <remarks>It limits only the demand for progress. Answers must be right however many servers are away.</remarks>
    protected Func<int, int> MayBeAway { get => _declared.MayBeAway; init => _declared.MayBeAway = value; }

    /// <summary>The virtual time within which an operation must return once the faults have ended. The default is 15 s.</summary>
    protected TimeSpan ProgressLimit { get => _declared.ProgressLimit; init => _declared.ProgressLimit = value; }

    /// <summary>The time after which a usual solution gives up on another node. The search draws faults and waits below, around and
    /// above it. The default is 500 ms.</summary>
    protected TimeSpan Timeout { get => _declared.Timeout; init => _declared.Timeout = value; }

    /// <summary>The time without any fault that must pass before a server may crash. By default, servers may crash at any time, even all
    /// at once.</summary>
    /// <remarks>Set it for a primary and its backups without disks, which need time to copy the data. It doesn't test the recovery of a
    /// quorum, because no server is behind at a crash. Limit the crashes of such a service in <see cref="DefineSteps"/>.</remarks>
    protected TimeSpan? Recovery { get => _declared.Recovery; init => _declared.Recovery = value; }

    /// <summary>The time without any fault after which the others must answer if some servers stay away. By default, they must do so
    /// at any time.</summary>
    /// <remarks>Set it if only a server that has caught up can take over. Unlike <see cref="Recovery"/>, it limits no crash.</remarks>
    protected TimeSpan? CatchUp { get => _declared.CatchUp; init => _declared.CatchUp = value; }

    /// <summary>The parts of the lab to which the scenarios of the ladder belong. The default is A, B and C.</summary>
    protected (string WithoutFaults, string OneFault, string AllFaults) Parts { get => _declared.Parts; init => _declared.Parts = value; }

    /// <summary>Ends a staged scenario: ends all faults, demands the pending answers, and reads what the service has stored.</summary>
    public Task FinishAsync()
    {
        var story = World.Announce("all faults end; the pending operations must return, and what is stored is read", line: 0);
        EndFaults();
        return new ServiceEnd(_declared, mayBlock: true, _ => true) { Story = story }.DemandServiceAsync(AfterFaults);
    }

    // This override only calls its base. It stays because it was released, and a public member is never removed.
    /// <inheritdoc/>
    public override void EndFaults() => base.EndFaults();

    ServiceDeclaration IDeclaredService.Declaration => _declared;

    string IDeclaresScenarios.SourcePath => _declared.Path;

    OwnScenarios IDeclaresScenarios.Describe() => _declared.Describe();

    /// <summary>Declares the servers.</summary>
    /// <param name="faults">The faults that a server can suffer. Faults of messages hit the calls that it makes.</param>
    /// <param name="start">Creates the student's server on its node, at the start and after each crash.</param>
    protected void AddServers(Harm faults, Func<INode, object> start) => Servers = _declared.AddServers(faults, start);

    /// <summary>Declares the clients.</summary>
    /// <param name="faults">The faults that a client can suffer. Faults of messages hit the calls that it makes.</param>
    /// <param name="start">Creates the student's clerk on its node, at the start and after each crash.</param>
    protected void AddClients(Harm faults, Func<INode, TClerk> start) => _declared.AddClients(faults, start);

    /// <summary>Declares one more node, such as a master whose code the lab provides.</summary>
    /// <param name="name">The node's name, in lower-case letters.</param>
    /// <param name="faults">The faults that it can suffer. Progress is never demanded while it is away.</param>
    /// <param name="start">Creates its program: a class of the lab, or one of the student's.</param>
    /// <returns>The node's address, such as <c>master/0</c>.</returns>
    protected string AddGiven(string name, Harm faults, Func<INode, object> start) => _declared.AddGiven(name, faults, start);

    /// <summary>Adds a check that holds only while nothing is wrong, such as a budget of messages.</summary>
    /// <remarks>It runs at the end of the scenarios without faults, and in some trials of the search after all faults have
    /// ended.</remarks>
    /// <param name="check">The check. It gets a client that has just had an answer, and can call operations.</param>
    protected void WhenHealthy(Func<NodeHandle, Task> check) => _declared.HealthChecks.Add(check);

    /// <summary>Defines further steps of the scenarios with all faults, and limits the faults of all generated scenarios.</summary>
    /// <remarks>The search draws a step's values from the types of its words. A step must be fair in any state and with any values. Where
    /// it makes no sense, let it do nothing.</remarks>
    /// <param name="steps">Defines a step.</param>
    /// <param name="faults">The faults, which a step can call. Their <c>Permits</c> holds in addition to <see cref="Recovery"/>.</param>
    /// <param name="time">The waits, which a step can call.</param>
    protected virtual void DefineSteps(StepKinds steps, SearchFaults faults, SearchTime time)
    {
    }

    /// <summary>Lets a client begin operations inside a step, unless it is down, paused or busy. They go on during later steps.</summary>
    protected void Begin(NodeHandle client, Func<Task> operations) =>
        (_declared.Operate ?? throw new InvalidOperationException("Begin works only inside a step of DefineSteps"))(client, operations);

    /// <summary>Whether the servers need a majority. They don't, because the declaration says how many are needed.</summary>
    protected override bool NeedsMajority => false;

    private protected override IEnumerable<SimulatedNode> OtherNodes => World.Nodes;

    // This override only calls its base. It stays because it was released, and a public member is never removed.
    /// <inheritdoc/>
    protected override Exception TimedOut(TimeRule rule, string what) => base.TimedOut(rule, what);
}
