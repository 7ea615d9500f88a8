using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>The base class for the tests of a lab that has servers but no clients, such as broadcast or failure detection.</summary>
/// <remarks>
/// <para>Instead of writing scenarios, the lab's author derives one class from this one. Its public constructor takes a
/// <see cref="Trial"/>, and declares the servers, what to ask them, what to observe, and what must hold. From that, Labs generates
/// scenarios with random steps, the rules in the lab's README, and the processes of <c>labs run</c>. The scenarios are a <i>ladder</i>,
/// which goes from no faults to all, and a <i>search</i>, which has all faults.</para>
/// <para>Each trial has its own instance, which is also that trial's cluster. So a <i>staged</i> scenario, whose steps the author writes
/// out, takes the instance as its parameter.</para>
/// <para>This file has the servers and the settings. <c>Protocol{TServer}.Events.cs</c> has <c>Request</c>, <c>Upcall</c> and <c>View</c>,
/// and <c>Protocol{TServer}.Properties.cs</c> has <c>Always</c> and the other requirements. Check a change with <c>ProtocolTests</c>, and
/// with <c>StoredGossipTests</c>, which runs a lab from an earlier release.</para>
/// </remarks>
/// <example>
/// A constructor for a lab in which servers spread the highest number. The tests offer numbers to the servers, and read each server's
/// <c>Highest</c> whenever its code has run. Each time that this value changes, they check that somebody has offered it.
/// <code>
/// AddServers(Harm.Messages | Harm.Stop, node => Subject.Create&lt;ISpreadServer&gt;(node));
/// Offers = Request("offer", NewNumber, (server, number) => server.Offer(number));
/// Highest = View("highest", server => server.Highest);
/// Always("no-creation", "A server shows 0, or a number that was offered.", Highest, shown =>
///     Require(shown.Value == 0 || Offers.Find(shown.Value) is not null, "no server was offered this number"));
/// </code>
/// </example>
/// <typeparam name="TServer">The interface of the student's server.</typeparam>
public abstract partial class Protocol<TServer> : Cluster<NodeHandle>, IDeclaredProtocol
    where TServer : class
{
    // A change to any part of this class must keep three design rules:
    // 1. The author's checks call Require for each condition, instead of returning a bool. This tells Labs whether a check has ever tested
    //    anything, and which event gave rise to a failed condition.
    // 2. What must hold eventually may become false again before its time limit, because unsettled servers can agree by chance.
    // 3. A server's callbacks are logged only through EventLog.Record, which ignores a crashed server. The code of a crashed server keeps
    //    running until its next await, so a plain callback would let a dead server deliver a value.

    // This class is only the typed API for lab authors. The declaration holds the state, and does the work.
    private readonly ProtocolDeclaration _declared;

    /// <summary>Begins a declaration.</summary>
    /// <param name="path">The source file of the caller, which the compiler fills in.</param>
    protected Protocol(Trial trial, [CallerFilePath] string path = "")
        : base(trial)
    {
        _declared = new ProtocolDeclaration(this, trial, path);
        // The lab's lambdas run on the servers' nodes, where an exception would count against the student. Tell the simulator how to
        // recognize the lab's own exceptions: they come from the suite's assembly, or from that of the server's interface.
        World.SuiteCode.IsLabError = error => LabErrors.IsLabBug(error, GetType().Assembly, typeof(TServer).Assembly);
    }

    /// <summary>The numbers of servers to test with. The ladder and <c>labs run</c> use the first size, and each trial of the search picks
    /// any of them. The default is 3.</summary>
    protected IReadOnlyList<int> GroupSizes { get => _declared.GroupSizes; init => _declared.GroupSizes = value; }

    /// <summary>Maps a group size to how many servers may stop for good (<see cref="Harm.Stop"/>); by default, a minority.</summary>
    protected Func<int, int>? MayStop { get => _declared.MayStop; init => _declared.MayStop = value; }

    /// <summary>The time after which a typical solution gives up on another server. Generated faults and waits have durations below, around
    /// and above it. The default is 500 ms.</summary>
    protected TimeSpan Timeout { get => _declared.Timeout; init => _declared.Timeout = value; }

    /// <summary>The virtual time within which a request's task must complete once the faults have ended. The default is 15 s.</summary>
    protected TimeSpan ProgressLimit { get => _declared.ProgressLimit; init => _declared.ProgressLimit = value; }

    /// <summary>How many requests may be unfinished at one server at the same time. The default is 1.</summary>
    protected int RequestsAtOnce { get => _declared.RequestsAtOnce; init => _declared.RequestsAtOnce = value; }

    /// <summary>The parts of the lab to which the generated scenarios belong, by their faults. The default is A, B and C.</summary>
    protected (string WithoutFaults, string OneFault, string AllFaults) Parts { get => _declared.Parts; init => _declared.Parts = value; }

    ProtocolDeclaration IDeclaredProtocol.Declaration => _declared;

    string IDeclaresScenarios.SourcePath => _declared.Path;

    /// <summary>Runs random requests, and random faults of the given kinds, except those that <c>AddServers</c> hasn't allowed.</summary>
    /// <remarks>Use it as the whole body of a scenario whose name begins with <c>Search_</c>.</remarks>
    public Task SearchAsync(Harm faults) => new ProtocolSearch(_declared, new ScenarioProfile(faults)).RunAsync();

    /// <summary>Gives a server a request in a staged scenario.</summary>
    /// <param name="server">The server, which must be up.</param>
    /// <param name="request">The log that <c>Request</c> has returned.</param>
    /// <param name="value">The input, or a tuple of both inputs.</param>
    public Task RequestAsync<T>(NodeHandle server, EventLog<T> request, T value)
    {
        ArgumentNullException.ThrowIfNull(server);
        var declared = _declared.Requests.Find(one => one.Log == request)
            ?? throw new ArgumentException("This log belongs to an upcall or a view; pass the log of a request.", nameof(request));
        return _declared.MakeRequestAsync(server, declared, value);
    }

    /// <summary>Ends a staged scenario: repairs all faults except stopped servers, and checks what must hold eventually.</summary>
    public Task FinishAsync()
    {
        // Name this phase for a failure report. Line 0 keeps the report from pointing at this line of the framework.
        var announcement = World.Announce("all faults end, except for stopped servers; what must hold eventually is checked", line: 0);
        EndFaults();
        return new ProtocolFinalChecks(_declared) { Announcement = announcement }.SettleAsync();
    }

    GeneratedScenarios IDeclaresScenarios.Describe() => _declared.Describe();

    /// <summary>Declares the servers.</summary>
    /// <param name="faults">The faults that a server and its calls can suffer.</param>
    /// <param name="start">Creates the student's server on its node, at the start and after each crash.</param>
    protected void AddServers(Harm faults, Func<INode, TServer> start) => Servers = _declared.AddServers(faults, start);

    /// <summary>Declares servers that get reliable FIFO links, on which a network fault can only delay a message.</summary>
    /// <param name="faults">The faults. They must not include <see cref="Harm.Crash"/>, because the links don't survive a restart.</param>
    /// <param name="start">Creates the student's server on its node.</param>
    protected void AddServers(Harm faults, Func<INode, IFifoLinks, TServer> start)
    {
        DeclaredSystem.Require(!faults.HasFlag(Harm.Crash), "FIFO links don't survive a restart; allow Harm.Stop instead of Harm.Crash");
        _declared.HasFifoLinks = true;
        // The links wait half of Timeout for each acknowledgement, and resend a message until it is acknowledged.
        AddServers(faults, node => start(node, new FifoLinks(node, Timeout / 2)));
    }

    /// <summary>False: Labs doesn't assume that progress needs a majority, because the declared properties say what must hold.</summary>
    protected override bool NeedsMajority => false;

    // This override only calls its base. It stays because it is part of the released API, from which no member is ever removed.
    /// <inheritdoc/>
    protected override Exception TimedOut(TimeRule rule, string what) => base.TimedOut(rule, what);
}
