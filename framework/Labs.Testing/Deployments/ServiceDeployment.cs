using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Checking;
using Labs.Checking.Models;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>The deployment of a declared service, which <see cref="Deployment.Find"/> returns if the suite has no other.</summary>
/// <remarks>Operations pass between processes, and into history files, with their input as JSON: see <see cref="Encode"/>. The field
/// <c>_service</c> is declared without a submission, and only describes the service. So a method that starts a node declares it again, with
/// the submission and the real number of servers.</remarks>
public sealed class ServiceDeployment : Deployment
{
    private static readonly JsonSerializerOptions Json = new()
    {
        IncludeFields = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    private static readonly (FaultKind Kind, Harm Harm)[] RealFaults =
        [(FaultKind.Kill, Harm.Crash), (FaultKind.Pause, Harm.Pause), (FaultKind.Cut, Harm.Cut)];

    private readonly Type _type;
    private readonly ServiceDeclaration _service;
    // The values that clients have got from the service, which a load uses as later inputs.
    private readonly KnownResults _knownResults;
    private ServiceLoad? _load;

    internal ServiceDeployment(Type type)
    {
        (_type, _service) = (type, Declare(type, Subject.None, servers: 3));
        _knownResults = new KnownResults(_service.Operations);
        Faults = RealFaults.Where(one => _service.Servers.Faults.HasFlag(one.Harm))
            .ToDictionary(one => one.Kind, IReadOnlyList<string> (one) => [Ladder.NameOf(_service, one.Harm)]);
    }

    /// <inheritdoc/>
    public override ServiceModel Model => _service.Model;

    /// <inheritdoc/>
    public override int ServersMax => _service.GroupSizes.Max();

    /// <inheritdoc/>
    public override int ServersDefault => _service.GroupSizes[0];

    /// <summary>The names of the declared nodes that are neither servers nor clients.</summary>
    public override IReadOnlyList<string> Coordinators => [.. _service.Given.Select(given => given.Name)];

    /// <inheritdoc/>
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; }

    /// <inheritdoc/>
    public override string Weakness => "its README doesn't allow this fault";

    /// <inheritdoc/>
    public override TimeSpan? Recovery => _service.Recovery;

    /// <inheritdoc/>
    public override IReadOnlyList<ServiceCommand> Commands => [.. _service.Operations.Select(operation => new ServiceCommand(
        string.Join(' ', TypedWordsOf(operation).Select(ParameterOf).Prepend(operation.Name)),
        $"calls the clerk's operation {operation.Name}",
        EndsWithText: TypedWordsOf(operation) is [.., { HasTexts: true, IsKey: false }]))];

    /// <summary>Whether a load uses only new keys, so that it can run on the disks of an earlier run.</summary>
    public bool HasOnlyNewKeys => _service.HasOnlyTextKeys;

    /// <inheritdoc/>
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        Declare(_type, subject, node.GroupSize).Servers.Start(node);
        return () => new ServerStatus("is up");
    }

    /// <inheritdoc/>
    public override void StartCoordinator(Subject subject, INode node, string name, ServiceOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Declare(_type, subject, options.Servers).Given.First(given => given.Name == name).Start(node);
    }

    /// <inheritdoc/>
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        ArgumentNullException.ThrowIfNull(servers);
        var service = Declare(_type, subject, servers.Count);
        object clerk = service.Clients.Start(node);
        return async asked =>
        {
            var (operation, input) = Decode(asked);
            var answer = await service.Operations.First(declared => declared.Name == operation.Name).CallAsync(clerk, input);
            _knownResults.Learn(node.Id, operation, input, answer);
            return InModel(asked) with { Value = answer.Text };
        };
    }

    /// <inheritdoc/>
    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) => async call =>
    {
        var operation = _service.Operations.First(declared => declared.Name == call.Name);
        object?[] input = new object?[operation.Words.Count];
        foreach (var ((i, word), typed) in operation.Words.Index().Where(one => !one.Item.IsCaller).Zip(call.Arguments))
        {
            // A text needs no quotation marks at the prompt.
            if (!word.TryRead(typed, out input[i]) && !word.TryRead(StepWord.Text.Write(typed), out input[i]))
                return new CommandReply(CommandOutcome.Invalid, $"'{typed}' doesn't fit into {call.Name}; write {word.Expected}");
        }

        long start = node.Clock.GetTimestamp();
        var done = await perform(Encode(operation, operation.CalledBy(node.Id, input)));
        return new CommandReply(CommandOutcome.Done, FormattableString.Invariant($"{done.Value} ({node.Clock.GetElapsedTime(start).TotalMilliseconds:0.0} ms)"));
    };

    /// <summary>Returns an operation that the service can answer at its start.</summary>
    public Operation FirstOperation()
    {
        // In the order of their roles, it takes the first operation for which the model has an outcome in its initial state, given an
        // example input.
        var first = _service.Operations.OrderBy(operation => operation.Role)
            .FirstOrDefault(one => one.Outcomes(_service.Initial, ExampleInput.For(one.Words)).Length > 0, _service.Operations[0]);
        return Encode(first, ExampleInput.For(first.Words));
    }

    /// <summary>Lets a client of a load test call operations without a pause. The last client to stop reads what is stored.</summary>
    /// <param name="node">The client's node. All clients share one thread.</param>
    /// <param name="perform">Carries out an operation, and records it.</param>
    /// <param name="prefix">The beginning of each key.</param>
    /// <param name="readsPercent">The share of the reads; null for about half.</param>
    public Task LoadAsync(INode node, Func<Operation, Task<Operation>> perform, string prefix, int? readsPercent, Func<bool> isOver) =>
        (_load ??= new ServiceLoad(_service, _knownResults, prefix, readsPercent))
            .RunAsync(node, async (one, input) => (await perform(Encode(one, one.CalledBy(node.Id, input)))).Value, isOver);

    /// <summary>Turns an operation from another process, or from a file, into one that <see cref="Model"/> can check.</summary>
    /// <exception cref="FormatException">The service has no such operation, or the input doesn't fit.</exception>
    public Operation InModel(Operation operation)
    {
        var (declared, input) = Decode(operation);
        var entry = declared.Begin(0, input, 0);
        return operation with { Key = entry.Key, Meaning = entry.Meaning };
    }

    /// <summary>Like <see cref="InModel"/>, but the result may also have the text that release 1.4.0 gave it.</summary>
    /// <exception cref="FormatException">The service has no such operation, or the input doesn't fit.</exception>
    public Operation InModelWithEarlierTexts(Operation operation)
    {
        var (declared, input) = Decode(operation);
        var entry = InModel(operation);
        return entry with { Meaning = entry.Meaning! with { Outcomes = Outcomes } };

        IEnumerable<(string, object?)> Outcomes(object? state) =>
            declared.Outcomes(state, input).Select(outcome => (TextOf(outcome.Answer), outcome.Next));

        string TextOf(ServiceAnswer allowed) =>
            ActualContentText.Matches(operation.Value, allowed.Value, declared.ResultType) ? operation.Value! : allowed.Text;
    }

    // Returns an input's name for a command's usage, which is split at spaces.
    internal static string ParameterOf(IStepWord word) => word.Name.Trim('"').Replace(" ", "", StringComparison.Ordinal);

    // A word is the type and syntax of one input. The user types all but the caller's number, which the client adds.
    private static IStepWord[] TypedWordsOf(ServiceOperation operation) => [.. operation.Words.Where(word => !word.IsCaller)];

    private static ServiceDeclaration Declare(Type type, Subject subject, int servers) =>
        ((IDeclaredService)DeclaredSuite.Create(type, subject, servers)).Declaration;

    // For example, put("a", 1) has the name put and the input "a", 1. InModel adds the key, and the meaning that the checker needs.
    private static Operation Encode(ServiceOperation operation, object?[] input) => new(0, OperationKind.Defined, "", 0, null)
    {
        Name = operation.Name,
        Input = string.Join(", ", input.Zip(operation.Words, (value, word) => JsonSerializer.Serialize(value, word.Type, Json))),
    };

    private (ServiceOperation Operation, object?[] Input) Decode(Operation encoded)
    {
        ArgumentNullException.ThrowIfNull(encoded);
        var operation = _service.Operations.FirstOrDefault(declared => declared.Name == encoded.Name) ?? throw new FormatException(
            $"{Model.Name} has no op '{Shortening.InMiddle(encoded.Name ?? "")}'; write one of {string.Join(", ", _service.Operations.Select(one => one.Name))}");
        try
        {
            var values = JsonSerializer.Deserialize<JsonElement[]>($"[{encoded.Input}]")!;
            if (values.Length == operation.Words.Count)
                return (operation, [.. values.Zip(operation.Words, (value, word) => value.Deserialize(word.Type, Json))]);
        }
        catch (JsonException)
        {
            // The message below says what is right.
        }

        throw new FormatException($"the input doesn't match {operation.Name}({string.Join(", ", operation.Words.Select(word => word.Name))})");
    }
}
