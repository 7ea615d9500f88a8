using Labs.Checking;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Lets a user try a protocol, such as a broadcast, on real processes: type requests at the prompt of <c>labs run</c>, and watch
/// what the servers deliver.</summary>
/// <remarks>
/// <para>The lab needs no code for this. Everything comes from its <i>declaration</i>, the class that lists the protocol's requests and
/// faults. Suppose that the user types <c>broadcast 1 7</c>:</para>
/// <list type="number">
/// <item>The prompt checks the number of arguments against <see cref="Commands"/>, so the code here indexes them without a check.</item>
/// <item>In the client's process, the function from <see cref="StartCommands"/> sends the unparsed input "7" to server 1.</item>
/// <item>In that server's process, <see cref="PerformAsync"/> parses the input and calls the student's code.</item>
/// <item>Each server prints what it tells its application, such as the delivery of 7. Nothing is checked.</item>
/// </list>
/// <para>A <i>word</i> (<see cref="IStepParameter"/>) describes and parses one parameter of a request. Two special words, <c>NewNumber</c>
/// and <c>OtherServer</c>, can be told from ordinary numbers only by reference. Each instance of the declaration has its own, so compare a
/// request's words only with those of the same instance. <c>ProtocolTests</c> runs typed commands in a simulation.</para>
/// </remarks>
/// <param name="type">The lab's subclass of <see cref="Protocol{TServer}"/>.</param>
internal sealed class ProtocolDeployment(Type type) : Deployment
{
    // FaultKind names the faults of real processes, and Harm those of the simulator. Kill matches two of the latter: a Crash, which is
    // followed by a restart, and a Stop, which is permanent.
    private static readonly (FaultKind Kind, Harm Harm)[] SimulatedEquivalents =
        [(FaultKind.Kill, Harm.Crash), (FaultKind.Kill, Harm.Stop), (FaultKind.Pause, Harm.Pause), (FaultKind.Cut, Harm.Cut)];

    // A NewNumber parameter takes a positive number that no request has had before. In a simulation, Labs chooses the number, so the
    // declared word can't parse one. At the prompt, the user types the number, TypedNumber parses it, and _usedNumbers catches a repeat.
    private static readonly StepWord<int> TypedNumber = StepWord.Number(1, int.MaxValue);

    // This declaration has no submission and an arbitrary number of servers, so it can only describe the protocol. StartServer creates
    // another with the real values.
    private readonly ProtocolDeclaration _protocol = CreateDeclaration(type, Subject.None, servers: 3);
    private readonly HashSet<int> _usedNumbers = [];

    // A placeholder, because the base class requires a model.
    public override ServiceModel Model { get; } = new Model<int>("no operations", 0);

    public override bool HasOperations => false;

    public override bool CanRestart => _protocol.Faults.HasFlag(Harm.Crash);

    // GroupSizes lists the numbers of servers with which the lab is tested, the usual one first.
    public override int ServersMax => _protocol.GroupSizes.Max();

    public override int ServersDefault => _protocol.GroupSizes[0];

    // Maps each fault that the user may inject to the scenarios that simulate it. ScenarioLadder.NameOf gives the name of the generated
    // scenario that tests one fault in isolation.
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults => SimulatedEquivalents
        .Where(fault => _protocol.Faults.HasFlag(fault.Harm))
        .GroupBy(fault => fault.Kind, fault => ScenarioLadder.NameOf(_protocol, fault.Harm))
        .ToDictionary(names => names.Key, IReadOnlyList<string> (names) => [.. names]);

    // The reason in the message that refuses any other fault.
    public override string Weakness => "its README doesn't allow this fault";

    // Each request becomes a command. Its first argument, N, is the server that gets the request. If the last parameter's values are or
    // contain strings (HasTexts), it takes the rest of the line, so that it can contain spaces.
    public override IReadOnlyList<ServiceCommand> Commands => _protocol.Requests.ConvertAll(request => new ServiceCommand(
        string.Join(' ', [request.Name, "N", .. request.Words.Select(ServiceDeployment.ParameterOf)]),
        $"gives server N the request {request.Name}",
        EndsWithText: request.Words is [.., { HasTexts: true }]));

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var protocol = CreateDeclaration(type, subject, node.GroupSize);
        protocol.Recorder.Print = Console.WriteLine;
        object server = protocol.Servers.Start(node);
        node.Handle((TypedRequest typed) => PerformAsync(protocol, server, node.Id, typed));
        // The status shows the views: the values that the declaration reads from the student's server.
        return () => new ServerStatus(string.Join(", ", protocol.Recorder.ViewTexts.Select(text => text(server)).DefaultIfEmpty("is up")));
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers) =>
        _ => throw new NotSupportedException("a protocol has no operations of clients");

    // "perform" carries out client operations. A protocol has none, so it is unused.
    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) => async call =>
    {
        var (isServer, id) = StepWord.Number(0, servers.Count - 1).Read(call.Arguments[0]);
        if (!isServer)
            return new CommandReply(CommandOutcome.Invalid, $"'{call.Arguments[0]}' is not a server; write 0 to {servers.Count - 1}");
        var typed = new TypedRequest(call.Name, [.. call.Arguments.Skip(1)]);
        var numbers = NewNumbersIn(typed);
        if (numbers.FindAll(_usedNumbers.Contains) is [var used, ..])
            return new CommandReply(CommandOutcome.Invalid, $"{used} has already been used, and this lab never repeats a number; write a new one");
        var reply = await node.Connect(servers[id]).CallAsync(typed);
        // A null reply means that the call failed. The server may still have performed the request, so its numbers count as used.
        if (reply?.Outcome != CommandOutcome.Invalid)
            _usedNumbers.UnionWith(numbers);
        return reply ?? new CommandReply(CommandOutcome.NotDone, $"server {id} has not answered; 'status' shows the servers");
    };

    // Lists the numbers that were typed for NewNumber parameters. Those that don't parse (IsRight is false) are skipped, because the server
    // reports them.
    private List<int> NewNumbersIn(TypedRequest typed)
    {
        var words = _protocol.Requests.First(declared => declared.Name == typed.Name).Words;
        var parsed = typed.Inputs.Where((_, i) => ReferenceEquals(words[i], _protocol.NewNumber)).Select(TypedNumber.Read);
        return [.. parsed.Where(number => number.IsRight).Select(number => number.Value)];
    }

    private static ProtocolDeclaration CreateDeclaration(Type type, Subject subject, int servers) =>
        ((IDeclaredProtocol)DeclaredSuite.Create(type, subject, servers)).Declaration;

    private static async Task<CommandReply> PerformAsync(ProtocolDeclaration protocol, object server, int id, TypedRequest typed)
    {
        var request = protocol.Requests.First(declared => declared.Name == typed.Name);
        object?[] inputs = new object?[request.Words.Length];
        foreach (var (i, text) in typed.Inputs.Index())
        {
            var word = ReferenceEquals(request.Words[i], protocol.NewNumber) ? TypedNumber : request.Words[i];
            // The parser expects strings in quotation marks, but the user may omit them. So the second attempt adds them.
            bool fits = word.TryRead(text, out inputs[i]) || word.TryRead(StepWord.Text.Write(text), out inputs[i]);
            if (!fits)
                return new CommandReply(CommandOutcome.Invalid, $"'{text}' doesn't fit into {typed.Name}; write {word.Expected}");
            // An OtherServer parameter takes the number of any server but the one that gets the request.
            if (ReferenceEquals(word, protocol.OtherServer) && id.Equals(inputs[i]))
                return new CommandReply(CommandOutcome.Invalid, $"server {id} can't name itself in {typed.Name}; write another server");
        }

        // Join packs the inputs into the single value that CallAsync takes.
        await request.CallAsync(server, request.Join(inputs));
        return new CommandReply(CommandOutcome.Done, "done");
    }

    private sealed record TypedRequest(string Name, string[] Inputs) : IRequest<CommandReply>;
}
