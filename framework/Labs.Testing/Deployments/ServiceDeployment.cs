using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Checking;
using Labs.Checking.Models;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Runs a student's service as real processes for <c>labs run</c>, using the description that the lab's author wrote for the
/// simulator.</summary>
/// <remarks>
/// <para>That description, the <i>declaration</i>, is a subclass of <see cref="Service{TClerk, TState}"/>. It creates the servers and the
/// <i>clerk</i>, the student's client object. It also defines each operation as a <see cref="ServiceOperation"/>, whose <c>Words</c> are
/// its parameters. In contrast, an <see cref="Operation"/> is the record of one call, which can be sent to another process or saved.</para>
/// <para>Each process has its own instance of this class. Suppose that the user types <c>put a 1</c>:</para>
/// <para>1. <see cref="StartCommands"/> parses the arguments. <see cref="Encode"/> makes a record with the name <c>put</c> and the input
/// <c>"a", 1</c>. A load test (<see cref="LoadAsync"/>) makes up such records at random instead.</para>
/// <para>2. <c>perform</c> passes the record to the function from <see cref="StartClient"/>, which decodes it and calls the clerk.</para>
/// <para>3. <see cref="InModel"/> attaches the declaration's rule for the correct results, so that the history of calls can be
/// checked.</para>
/// <para>The encoding is also that of saved histories, and those of earlier releases must stay readable. Run <c>ServiceTests</c> after a
/// change.</para>
/// </remarks>
public sealed class ServiceDeployment : Deployment
{
    private static readonly JsonSerializerOptions Json = new()
    {
        IncludeFields = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    // Pairs each fault of a real process with the simulated fault that the declaration must allow for it.
    private static readonly (FaultKind Kind, Harm Harm)[] SimulatedEquivalents =
        [(FaultKind.Kill, Harm.Crash), (FaultKind.Pause, Harm.Pause), (FaultKind.Cut, Harm.Cut)];

    private readonly Type _declaringClass;

    // This declaration has no submission and an arbitrary number of servers, so it can only describe the service. Each method that starts a
    // node creates another with the real values.
    private readonly ServiceDeclaration _service;

    // Values that the service has returned, such as versions, which a load test passes to later calls.
    private readonly KnownResults _knownResults;
    private ServiceLoad? _load;

    internal ServiceDeployment(Type type)
    {
        (_declaringClass, _service) = (type, CreateDeclaration(type, Subject.None, servers: 3));
        _knownResults = new KnownResults(_service.Operations);
        // ScenarioLadder.NameOf gives the name of the generated scenario that tests one fault in isolation.
        Faults = SimulatedEquivalents.Where(one => _service.Servers.Faults.HasFlag(one.Harm))
            .ToDictionary(one => one.Kind, IReadOnlyList<string> (one) => [ScenarioLadder.NameOf(_service, one.Harm)]);
    }

    /// <inheritdoc/>
    public override ServiceModel Model => _service.Model;

    /// <inheritdoc/>
    public override int ServersMax => _service.GroupSizes.Max();

    /// <summary>The first of the numbers of servers with which the lab is tested.</summary>
    public override int ServersDefault => _service.GroupSizes[0];

    /// <summary>The names of the declared nodes that are neither servers nor clients.</summary>
    public override IReadOnlyList<string> Coordinators => [.. _service.ExtraNodes.Select(extra => extra.Name)];

    /// <inheritdoc/>
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; }

    /// <summary>Explains the refusal when the user asks for a fault that is not in <see cref="Faults"/>.</summary>
    public override string Weakness => "its README doesn't allow this fault";

    /// <summary>How long the servers must run undisturbed between two faults; null if faults may overlap.</summary>
    public override TimeSpan? Recovery => _service.Recovery;

    /// <summary>One command for each operation.</summary>
    /// <remarks>If the last argument is free text, it takes the rest of the line: <c>put a hello world</c> stores "hello world". A key,
    /// such as <c>a</c>, never does.</remarks>
    public override IReadOnlyList<ServiceCommand> Commands => [.. _service.Operations.Select(operation => new ServiceCommand(
        string.Join(' ', TypedParametersOf(operation).Select(ParameterOf).Prepend(operation.Name)),
        $"calls the clerk's operation {operation.Name}",
        EndsWithText: TypedParametersOf(operation) is [.., { HasTexts: true, IsKey: false }]))];

    /// <summary>Whether a load test can run on the disks of an earlier run without touching that run's data.</summary>
    /// <remarks>It can if every operation has a key and all keys are strings, because a new prefix then makes every key new.</remarks>
    public bool HasOnlyNewKeys => _service.HasOnlyTextKeys;

    /// <inheritdoc/>
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        CreateDeclaration(_declaringClass, subject, node.GroupSize).Servers.Start(node);
        return () => new ServerStatus("is up");
    }

    /// <inheritdoc/>
    public override void StartCoordinator(Subject subject, INode node, string name, ServiceOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        CreateDeclaration(_declaringClass, subject, options.Servers).ExtraNodes.First(extra => extra.Name == name).Start(node);
    }

    /// <inheritdoc/>
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        ArgumentNullException.ThrowIfNull(servers);
        var service = CreateDeclaration(_declaringClass, subject, servers.Count);
        object clerk = service.Clients.Start(node);
        return async encoded =>
        {
            var (operation, input) = Decode(encoded);
            // Decode found the operation in _service, which has no submission. So call its namesake in this client's own declaration.
            var answer = await service.Operations.First(declared => declared.Name == operation.Name).CallAsync(clerk, input);
            _knownResults.Learn(node.Id, operation, input, answer);
            return InModel(encoded) with { Value = answer.Text };
        };
    }

    /// <inheritdoc/>
    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) => async call =>
    {
        var operation = _service.Operations.First(declared => declared.Name == call.Name);
        object?[] input = new object?[operation.Words.Count];
        // The user doesn't type the parameters that stand for the calling client. WithCaller fills them in below.
        foreach (var ((i, parameter), typed) in operation.Words.Index().Where(one => !one.Item.IsCaller).Zip(call.Arguments))
        {
            // The parser expects strings in quotation marks, but the user may omit them. So the second attempt adds them.
            if (!parameter.TryRead(typed, out input[i]) && !parameter.TryRead(StepWord.Text.Write(typed), out input[i]))
                return new CommandReply(CommandOutcome.Invalid, $"'{typed}' doesn't fit into {call.Name}; write {parameter.Expected}");
        }

        long start = node.Clock.GetTimestamp();
        var done = await perform(Encode(operation, operation.WithCaller(node.Id, input)));
        return new CommandReply(CommandOutcome.Done, FormattableString.Invariant($"{done.Value} ({node.Clock.GetElapsedTime(start).TotalMilliseconds:0.0} ms)"));
    };

    /// <summary>Returns an operation that a freshly started service can answer, so that a load test can wait until the service is
    /// ready.</summary>
    public Operation FirstOperation()
    {
        // Sorting by role puts reads first, which leave the state alone. Outcomes lists the results that the model allows in a state. If
        // there are none, the call would block, like taking from an empty queue. If every operation would block, fall back to the first.
        var first = _service.Operations.OrderBy(operation => operation.Role)
            .FirstOrDefault(one => one.Outcomes(_service.Initial, ExampleInput.For(one.Words)).Length > 0, _service.Operations[0]);
        return Encode(first, ExampleInput.For(first.Words));
    }

    /// <summary>Runs one client of a load test, which calls random operations until <paramref name="isOver"/> returns true.</summary>
    /// <remarks>The last client to stop reads back the stored data. All clients share one <see cref="ServiceLoad"/>, so only the first
    /// client's <paramref name="prefix"/> and <paramref name="readsPercent"/> count.</remarks>
    /// <param name="node">The client's node. All clients must run on the same thread.</param>
    /// <param name="perform">Carries out an operation, and records it in the history.</param>
    /// <param name="prefix">The prefix of all string keys.</param>
    /// <param name="readsPercent">The percentage of calls that are reads; null for about half.</param>
    public Task LoadAsync(INode node, Func<Operation, Task<Operation>> perform, string prefix, int? readsPercent, Func<bool> isOver) =>
        (_load ??= new ServiceLoad(_service, _knownResults, prefix, readsPercent))
            .RunAsync(node, async (one, input) => (await perform(Encode(one, one.WithCaller(node.Id, input)))).Value, isOver);

    /// <summary>Turns an operation from another process, or from a file, into one that <see cref="Model"/> can check.</summary>
    /// <remarks>It restores what <see cref="Encode"/> leaves out: the key, and the <c>ModelCall</c>, which tells the checker the allowed
    /// results.</remarks>
    /// <exception cref="FormatException">The service has no such operation, or the input doesn't fit.</exception>
    public Operation InModel(Operation operation)
    {
        var (declared, input) = Decode(operation);
        // CreateEntry builds a history entry without calling the service. The zeros are the client's number and start time, both unused.
        var entry = declared.CreateEntry(0, input, 0);
        return operation with { Key = entry.Key, ModelCall = entry.ModelCall };
    }

    /// <summary>Like <see cref="InModel"/>, but also accepts a result in the format of the history files of release 1.4.0.</summary>
    /// <remarks>Results are compared as text, and release 1.4.0 wrote some values differently, so a correct result in an old file could be
    /// rejected. To prevent that, an allowed value takes on the recorded text if 1.4.0 would have written the value that way.</remarks>
    /// <exception cref="FormatException">The service has no such operation, or the input doesn't fit.</exception>
    public Operation InModelWithEarlierTexts(Operation operation)
    {
        var (declared, input) = Decode(operation);
        var entry = InModel(operation);
        return entry with { ModelCall = entry.ModelCall! with { Outcomes = Outcomes } };

        IEnumerable<(string, object?)> Outcomes(object? state) =>
            declared.Outcomes(state, input).Select(outcome => (TextOf(outcome.Answer), outcome.Next));

        string TextOf(ServiceAnswer allowed) =>
            RuntimeContentText.Matches(operation.Value, allowed.Value, declared.ResultType) ? operation.Value! : allowed.Text;
    }

    // Returns a parameter's name for a command's usage line. The prompt splits that line at spaces, so the name must have none.
    internal static string ParameterOf(IStepParameter word) => word.Name.Trim('"').Replace(" ", "", StringComparison.Ordinal);

    // The parameters that the user types: all except those for the calling client's number.
    private static IStepParameter[] TypedParametersOf(ServiceOperation operation) =>
        [.. operation.Words.Where(parameter => !parameter.IsCaller)];

    private static ServiceDeclaration CreateDeclaration(Type type, Subject subject, int servers) =>
        ((IDeclaredService)DeclaredSuite.Create(type, subject, servers)).Declaration;

    // Input is a JSON array without its brackets, so it looks like the text between the parentheses of put("a", 1). The constructor's
    // client, key and times are only placeholders, and Defined marks an operation of the lab's own model.
    private static Operation Encode(ServiceOperation operation, object?[] input) => new(0, OperationKind.Defined, "", 0, null)
    {
        Name = operation.Name,
        Input = string.Join(", ", input.Zip(operation.Words,
            (value, parameter) => JsonSerializer.Serialize(value, parameter.Type, Json))),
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
                return (operation, [.. values.Zip(operation.Words, (value, parameter) => value.Deserialize(parameter.Type, Json))]);
        }
        catch (JsonException)
        {
            // Fall through to the error below, which shows the expected parameters.
        }

        throw new FormatException(
            $"the input doesn't match {operation.Name}({string.Join(", ", operation.Words.Select(parameter => parameter.Name))})");
    }
}
