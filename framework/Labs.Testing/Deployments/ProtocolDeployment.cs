using Labs.Checking;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>The deployment of a declared protocol: the prompt gives requests to servers, and they print their upcalls and views.</summary>
/// <remarks>For example, the user types <c>broadcast 1 7</c>. <see cref="StartCommands"/> runs in the client's process, and sends a
/// <see cref="TypedRequest"/> to server 1. In that server's process, <see cref="PerformAsync"/> reads the inputs and calls the student's
/// code. Each input has a <i>word</i>, which is its type and syntax.</remarks>
internal sealed class ProtocolDeployment(Type type) : Deployment
{
    private static readonly (FaultKind Kind, Harm Harm)[] RealFaults =
        [(FaultKind.Kill, Harm.Crash), (FaultKind.Kill, Harm.Stop), (FaultKind.Pause, Harm.Pause), (FaultKind.Cut, Harm.Cut)];

    // In a simulation, Labs chooses the value of a NewNumber. At the prompt, the user types it.
    private static readonly StepWord<int> TypedNumber = StepWord.Number(1, int.MaxValue);

    private readonly ProtocolDeclaration _protocol = Declare(type, Subject.None, servers: 3);
    private readonly HashSet<int> _usedNumbers = [];

    public override ServiceModel Model { get; } = new Model<int>("no operations", 0);

    public override bool HasOperations => false;

    public override bool CanRestart => _protocol.Faults.HasFlag(Harm.Crash);

    public override int ServersMax => _protocol.GroupSizes.Max();

    public override int ServersDefault => _protocol.GroupSizes[0];

    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults => RealFaults
        .Where(fault => _protocol.Faults.HasFlag(fault.Harm))
        .GroupBy(fault => fault.Kind, fault => Ladder.NameOf(_protocol, fault.Harm))
        .ToDictionary(names => names.Key, IReadOnlyList<string> (names) => [.. names]);

    public override string Weakness => "its README doesn't allow this fault";

    public override IReadOnlyList<ServiceCommand> Commands => _protocol.Requests.ConvertAll(request => new ServiceCommand(
        string.Join(' ', [request.Name, "N", .. request.Words.Select(ServiceDeployment.ParameterOf)]),
        $"gives server N the request {request.Name}",
        EndsWithText: request.Words is [.., { HasTexts: true }]));

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var protocol = Declare(type, subject, node.GroupSize);
        protocol.Recorder.Print = Console.WriteLine;
        object server = protocol.Servers.Start(node);
        node.Handle((TypedRequest typed) => PerformAsync(protocol, server, node.Id, typed));
        return () => new ServerStatus(string.Join(", ", protocol.Recorder.ViewTexts.Select(text => text(server)).DefaultIfEmpty("is up")));
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers) =>
        _ => throw new NotSupportedException("a protocol has no operations of clients");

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
        if (reply?.Outcome != CommandOutcome.Invalid)
            _usedNumbers.UnionWith(numbers);
        return reply ?? new CommandReply(CommandOutcome.NotDone, $"server {id} has not answered; 'status' shows the servers");
    };

    // NewNumber and OtherServer are single objects of a declaration, so an input is recognized as one of them by reference.
    private List<int> NewNumbersIn(TypedRequest typed)
    {
        var words = _protocol.Requests.First(declared => declared.Name == typed.Name).Words;
        var read = typed.Inputs.Where((_, i) => ReferenceEquals(words[i], _protocol.NewNumber)).Select(TypedNumber.Read);
        return [.. read.Where(number => number.IsRight).Select(number => number.Value)];
    }

    private static ProtocolDeclaration Declare(Type type, Subject subject, int servers) =>
        ((IDeclaredProtocol)DeclaredSuite.Create(type, subject, servers)).Declaration;

    private static async Task<CommandReply> PerformAsync(ProtocolDeclaration protocol, object server, int id, TypedRequest typed)
    {
        var request = protocol.Requests.First(declared => declared.Name == typed.Name);
        object?[] inputs = new object?[request.Words.Length];
        foreach (var (i, text) in typed.Inputs.Index())
        {
            var word = ReferenceEquals(request.Words[i], protocol.NewNumber) ? TypedNumber : request.Words[i];
            // A text needs no quotation marks at the prompt, so the second try adds them.
            bool fits = word.TryRead(text, out inputs[i]) || word.TryRead(StepWord.Text.Write(text), out inputs[i]);
            if (!fits)
                return new CommandReply(CommandOutcome.Invalid, $"'{text}' doesn't fit into {typed.Name}; write {word.Expected}");
            if (ReferenceEquals(word, protocol.OtherServer) && id.Equals(inputs[i]))
                return new CommandReply(CommandOutcome.Invalid, $"server {id} can't name itself in {typed.Name}; write another server");
        }

        await request.CallAsync(server, request.Join(inputs));
        return new CommandReply(CommandOutcome.Done, "done");
    }

    private sealed record TypedRequest(string Name, string[] Inputs) : IRequest<CommandReply>;
}
