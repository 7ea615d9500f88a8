using System.Runtime.CompilerServices;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// This class is the public face for lab authors. It forwards nearly everything to ServiceDeclaration, which holds the defaults, validates
// the settings, and generates the scenarios. Read, Write and Update, which declare operations, are in the other part of this class.
//
// A change must keep this rule: a correct solution never loses points because its history was too hard to check. If no result reveals the
// order of concurrent operations, as in a long queue, the linearizability checker has a huge number of orders to try. So the generated
// scenarios stop adding operations before that happens (see HistoryBudget).
//
// Existing labs derive from this class, so a public or protected member is never removed. Run PublicSurfaceTests and ServiceTests.

/// <summary>The base class with which a lab's author describes a client/server service, so that Labs can generate the lab's
/// tests.</summary>
/// <remarks>
/// <para>A test suite derives one class from it, with a public constructor that takes a <see cref="Trial"/>. The constructor declares the
/// nodes, the faults that they can suffer, and the operations. Each operation comes with its <i>model</i>, a function that says what a
/// single copy of the service would answer. The history of the clients' calls must be linearizable with respect to that model.</para>
/// <para>From the class, Labs generates a <i>ladder</i> of scenarios, which goes from no faults to all. It also generates a <i>search</i>,
/// a scenario with random steps and all faults. The rules in the lab's README and the processes of <c>labs run</c> come from the class
/// too.</para>
/// <para>Each trial creates a new instance, which is also the trial's cluster. So the constructor can add invariants to
/// <see cref="Cluster.World"/>, and a <i>staged</i> scenario, whose steps are written by hand, takes the instance as its parameter.</para>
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
///         // The model lists the allowed pairs of (result, next state). Here there is one: return the new count, and store it.
///         Update("next", clerk =&gt; clerk.NextAsync(), count =&gt; [(count + 1, count + 1)]);
///     }
/// }
/// </code>
/// </example>
/// <typeparam name="TClerk">The interface of the <i>clerk</i>, the client library through which the operations are called.</typeparam>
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
        // The checker's model is named after the lab in whose folder the author's file lies. Each declared operation is added to it.
        _model = new Model<TState>($"labs/{HandoutLinks.LabOf(path)}", initial);
        _declared = new ServiceDeclaration(this, trial.Servers, _model, initial, path) { DefineSteps = DefineSteps };
        // Nodes also run the author's lambdas. Don't blame the student for an exception that came from the suite or the lab's interfaces.
        World.SuiteCode.IsLabError = error => LabErrors.IsLabBug(error, GetType().Assembly, typeof(TClerk).Assembly);
    }

    /// <summary>The four clients. Each does one operation at a time.</summary>
    public IReadOnlyList<NodeHandle> Clients => _declared.ClientHandles;

    /// <summary>The rule that limits how long an operation may take once all faults have ended. A staged scenario can pass it to its
    /// waits.</summary>
    public TimeRule AfterFaults => _declared.Rules.AfterFaults;

    /// <summary>The addresses of the servers: <c>server/0</c>, <c>server/1</c> and so on.</summary>
    protected IReadOnlyList<string> ServerAddresses => [.. Enumerable.Range(0, _declared.Size).Select(id => $"server/{id}")];

    /// <summary>The numbers of servers with which the service is tested. The ladder and <c>labs run</c> use the first number, and the
    /// search picks one at random. The default is 3.</summary>
    protected IReadOnlyList<int> GroupSizes { get => _declared.GroupSizes; init => _declared.GroupSizes = value; }

    /// <summary>Given the number of servers, returns how many of them may be <i>away</i> (down, paused or cut off) while the service must
    /// still answer. The default is none.</summary>
    /// <remarks>This only limits when progress is required. Answers must be correct however many servers are away.</remarks>
    protected Func<int, int> MayBeAway { get => _declared.MayBeAway; init => _declared.MayBeAway = value; }

    /// <summary>The virtual time within which an operation must return once the faults have ended. The default is 15 s.</summary>
    protected TimeSpan ProgressLimit { get => _declared.ProgressLimit; init => _declared.ProgressLimit = value; }

    /// <summary>The time after which a typical solution gives up on another node. The search chooses faults and waits that last less than
    /// this, about as long, and longer. The default is 500 ms.</summary>
    protected TimeSpan Timeout { get => _declared.Timeout; init => _declared.Timeout = value; }

    /// <summary>The fault-free time that must pass before each crash of a server, and before a test keeps servers away.</summary>
    /// <remarks>
    /// <para>By default, servers may crash at any time, even all at once. Set this for a primary and backups without disks, which would
    /// lose the data if a second crash came before it was copied. It includes <see cref="CatchUp"/>, so don't set both.</para>
    /// <para>Don't set it for a quorum protocol: no server would be behind at a crash, so the protocol's recovery would go untested. Limit
    /// the crashes of such a service in <see cref="DefineSteps"/> instead.</para>
    /// </remarks>
    protected TimeSpan? Recovery { get => _declared.Recovery; init => _declared.Recovery = value; }

    /// <summary>The fault-free time that must pass before a test keeps servers away and requires the rest to answer.</summary>
    /// <remarks>By default, there is none. Set this if a crash at any time is safe, but only a server that has caught up can take over.
    /// Unlike <see cref="Recovery"/>, it doesn't restrict when servers crash.</remarks>
    protected TimeSpan? CatchUp { get => _declared.CatchUp; init => _declared.CatchUp = value; }

    /// <summary>The parts of the assignment to which the generated scenarios belong, depending on their faults. The default is A, B and
    /// C.</summary>
    protected (string WithoutFaults, string OneFault, string AllFaults) Parts { get => _declared.Parts; init => _declared.Parts = value; }

    /// <summary>Finishes a staged scenario: ends all faults, requires the pending calls to return, and reads back what the service has
    /// stored.</summary>
    public Task FinishAsync()
    {
        // Announce names this phase for a failure report. Line 0 means that there is no line of the scenario to point to.
        var announcement = World.Announce("all faults end; the pending operations must return, and what is stored is read", line: 0);
        EndFaults();
        // mayBlock: a pending call might be allowed to wait, like take() on an empty queue. Find that out early, not at the time limit.
        // isReady: any client may be used, because EndFaults has recovered them all. The checks themselves skip a busy client.
        return new ServiceFinalChecks(_declared, mayBlock: true, isReady: _ => true) { Announcement = announcement }
            .CheckServiceWorksAsync(AfterFaults);
    }

    // This override only calls its base. It stays because it is part of the released API.
    /// <inheritdoc/>
    public override void EndFaults() => base.EndFaults();

    // Through these interfaces, the framework gets the declaration and its generated scenarios without knowing the type arguments.
    ServiceDeclaration IDeclaredService.Declaration => _declared;

    string IDeclaresScenarios.SourcePath => _declared.Path;

    GeneratedScenarios IDeclaresScenarios.Describe() => _declared.Describe();

    /// <summary>Declares the servers.</summary>
    /// <param name="faults">The faults that a server can suffer. Message faults apply to the remote calls that it makes.</param>
    /// <param name="start">Creates the student's server on its node, at the start and after each crash.</param>
    protected void AddServers(Harm faults, Func<INode, object> start) => Servers = _declared.AddServers(faults, start);

    /// <summary>Declares the clients.</summary>
    /// <param name="faults">The faults that a client can suffer. Message faults apply to the remote calls that it makes.</param>
    /// <param name="start">Creates the student's clerk on its node, at the start and after each crash.</param>
    protected void AddClients(Harm faults, Func<INode, TClerk> start) => _declared.AddClients(faults, start);

    /// <summary>Declares a node that is neither server nor client, such as a master whose code is given to the students.</summary>
    /// <param name="name">The node's name, in lower-case letters.</param>
    /// <param name="faults">The faults that it can suffer. The service need not answer while this node is away.</param>
    /// <param name="start">Creates its program: a class of the lab, or one of the student's.</param>
    /// <returns>The node's address, such as <c>master/0</c>.</returns>
    protected string AddGiven(string name, Harm faults, Func<INode, object> start) => _declared.AddExtraNode(name, faults, start);

    /// <summary>Adds a check that holds only while nothing is wrong, such as a budget of messages.</summary>
    /// <remarks>It runs at the end of the scenarios without faults, and in some trials of the search after all faults have
    /// ended.</remarks>
    /// <param name="check">The check. It is given a client that has just received an answer, and may call operations.</param>
    protected void WhenHealthy(Func<NodeHandle, Task> check) => _declared.HealthChecks.Add(check);

    /// <summary>Override this to add the lab's own steps to the scenarios with all faults, or to limit the faults of all generated
    /// scenarios.</summary>
    /// <remarks>The search picks a step's arguments at random, from the <see cref="StepWord"/> of each parameter. So a correct solution
    /// must pass whenever the step runs, and with any arguments. Where the step makes no sense, let it do nothing.</remarks>
    /// <param name="steps">Defines new kinds of step.</param>
    /// <param name="faults">The faults that a step can inject. Set <c>Permits</c> to limit them; that limit holds in addition to
    /// <see cref="Recovery"/>.</param>
    /// <param name="time">Lets a step wait.</param>
    protected virtual void DefineSteps(StepKinds steps, SearchFaults faults, SearchTime time)
    {
    }

    /// <summary>Starts operations of a client from inside a step of <see cref="DefineSteps"/>. They continue in the background during later
    /// steps. Nothing happens if the client is down, paused or busy.</summary>
    protected void Begin(NodeHandle client, Func<Task> operations) =>
        // Only a generated scenario sets Operate.
        (_declared.Operate ?? throw new InvalidOperationException("Begin works only inside a step of DefineSteps"))(client, operations);

    /// <summary>Always false, so that a missed time limit fails the trial even if no majority of the servers is up and connected.</summary>
    /// <remarks>The base class would call such a trial inconclusive, which suits Raft. But here <see cref="MayBeAway"/> says how many
    /// servers must suffice. A primary with two backups may have to answer with one server left.</remarks>
    protected override bool NeedsMajority => false;

    // The nodes that EndFaults recovers besides the servers. The default, only the clients, would miss the nodes from AddGiven.
    private protected override IEnumerable<SimulatedNode> OtherNodes => World.Nodes;

    // This override only calls its base. It stays because it is part of the released API.
    /// <inheritdoc/>
    protected override Exception TimedOut(TimeRule rule, string what) => base.TimedOut(rule, what);
}
