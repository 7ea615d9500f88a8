using System.Diagnostics;
using System.Globalization;
using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The prompt of <c>labs run</c>, where a user tries out a submission that runs as real processes, by sending requests and
/// injecting faults.</summary>
/// <remarks>
/// <para>The prompt is a table of <see cref="PromptCommand"/>s, which depends on the lab's <see cref="Deployment"/>. A client's commands,
/// such as <c>put x 1</c>, go to the student's code. An operator's commands, such as <c>kill 0</c>, act on the processes of the
/// <see cref="RunningService"/>. The commands that only some labs have are in <c>Prompt.Service.cs</c>.</para>
/// <para>A command rejects bad input by throwing <see cref="InputException"/>, whose message is printed before the prompt goes on. The
/// commands may also come from a script instead of a terminal, and then any invalid command makes the exit status an error.</para>
/// </remarks>
internal sealed partial class Prompt : IDisposable
{
    private readonly PromptLine _console;
    private readonly RunRequest _request;
    private readonly RunningService _service;
    private readonly PromptCommand[] _commands;
    private readonly CancellationToken _cancel;
    private bool _allCommandsValid = true;

    /// <summary>Starts the service.</summary>
    public Prompt(RunRequest request, DiskFolder disks, CommandContext context)
    {
        var cancel = context.Cancel;
        _console = new PromptLine(context);
        (_request, _cancel) = (request, cancel);
        _console.Print($"Starting {request.Suite.Suite.Lab.Name} with the code in '{request.Submission.Name}' ...");
        // This starts the servers and clients, and waits until they are ready. The callback "ended" matters only in a load test.
        _service = new RunningService(request, disks, _console.Print, printLeader: _console.Print, ended: (_, _) => { }, cancel);
        // Offer the lab's own commands if it has any. Otherwise offer the operations of its model, such as get and put, unless the lab has
        // no clients (HasOperations is false). OperationCommand has no syntax for a compare-and-swap (Cas).
        var clientCommands = request.Deployment.Commands.Count > 0 || !request.Deployment.HasOperations
            ? request.Deployment.Commands.Select(LabCommand)
            : request.Deployment.Model.Kinds.Where(kind => kind != OperationKind.Cas).Select(OperationCommand);
        _commands = [.. clientCommands, .. SessionCommands(), .. MembershipCommands(), .. OperatorCommands()];
    }

    /// <summary>Executes commands until the user quits or the input ends.</summary>
    /// <returns>The exit status, which is an error only if a script contained an invalid command.</returns>
    public int Run()
    {
        _console.Print($"Type a command: {string.Join(", ", _commands.Select(command => command.Usage))}, quit.");
        while (ReadLine() is { } text)
        {
            string[] words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0 || words[0][0] == '#') continue;
            if (words[0] is "quit" or "exit") break;
            try
            {
                FindCommand(words[0]).Do(words[1..]);
            }
            catch (InputException error)
            {
                _allCommandsValid = false;
                _console.Print(error.Message);
            }
        }

        // A script must not appear to succeed if the machine ended one of the processes, for example for lack of memory.
        if (!_console.IsTerminal) _service.ThrowIfMachineFault();
        return _allCommandsValid || _console.IsTerminal ? ExitStatus.Passed : ExitStatus.WrongInput;
    }

    public void Dispose() => _service.Dispose();

    // A read from the console can't be cancelled. So it runs on another thread, which is abandoned on Ctrl-C.
    private string? ReadLine()
    {
        try
        {
            return Task.Run(_console.Read, _cancel).WaitAsync(_cancel).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // End the half-typed input line, so that later output starts on a new line.
            _console.Leave();
            throw;
        }
    }

    private PromptCommand FindCommand(string name) =>
        _commands.FirstOrDefault(command => command.Name == name)
        ?? throw new InputException($"unknown command '{PlainText.Line(name)}'; {DidYouMean.Hint(name, _commands.Select(command => command.Name), "'help' shows them all")}");

    // ---- Commands of a client ------------------------------------------------------------------------------------------------

    // In each new Operation, the client's number and the times are placeholders, which the client that performs it fills in.
    private PromptCommand OperationCommand(OperationKind kind)
    {
        string name = OperationText.Name(kind);
        return kind.IsRead()
            ? new($"{name} KEY", "shows a key's value", words =>
                Ask(new Operation(Client: 0, kind, One(words, $"{name} KEY"), Call: 0, Return: null)))
            : new($"{name} KEY VALUE", kind == OperationKind.Append ? "appends to a key's value" : "sets a key's value", words =>
            {
                if (words.Length < 2) throw new InputException($"write {name} KEY VALUE, such as {name} x 1");
                Ask(new Operation(Client: 0, kind, words[0], Call: 0, Return: null) { Value = string.Join(' ', words[1..]) });
            });
    }

    private void Ask(Operation operation) => WaitForAnswer(PerformAndPrintAsync(operation));

    // After a timeout, the request goes on in the background, and prints its answer if one comes. The timeout is short on a terminal, where
    // the user may want to restart servers meanwhile. It is long for a script, whose next line needs the result.
    private void WaitForAnswer(Task answering)
    {
        int timeoutSeconds = _console.IsTerminal ? 5 : 60;
        try
        {
            answering.WaitAsync(TimeSpan.FromSeconds(timeoutSeconds), _cancel).GetAwaiter().GetResult();
        }
        catch (TimeoutException)
        {
            _console.Print($"no answer in {timeoutSeconds} s; the client keeps trying; 'status' shows the servers");
        }
        catch (OperationCanceledException) when (!_cancel.IsCancellationRequested)
        {
            // The clients' process has died, and the service has already printed the reason.
        }
    }

    // AskAsync gives the operation to an idle client, and returns it with its result. It throws InputException if all clients are busy.
    private async Task PerformAndPrintAsync(Operation operation)
    {
        if (_request.Deployment.Model == SequentialModel.VersionedKv && operation.Kind == OperationKind.Put)
        {
            // In this model, a put succeeds only if it names the key's current version. Fetch that for the user.
            var current = await _service.AskAsync(new Operation(Client: 0, OperationKind.Get, operation.Key, Call: 0, Return: null));
            operation = operation with { Version = current.Version };
        }

        _console.Print(Describe(await _service.AskAsync(operation)));
    }

    private static string Describe(Operation answer)
    {
        string time = string.Create(CultureInfo.InvariantCulture, $"{Stopwatch.GetElapsedTime(answer.Call, answer.Return!.Value).TotalMilliseconds:0.0} ms");
        string version = answer.Version > 0 ? $"version {answer.Version}, " : "";
        return answer.Result switch
        {
            OperationResult.NoKey => $"{answer.Key} does not exist ({time})",
            OperationResult.Version => $"not done: the version of {answer.Key} is not {answer.Version} ({time})",
            OperationResult.Maybe => $"maybe done: an answer was lost, and the client can't know ({time})",
            _ when answer.IsRead => $"{answer.Key} = {PlainText.Line(answer.Value ?? "null")} ({version}{time})",
            _ => $"done ({time})",
        };
    }

    // ---- Commands of an operator ---------------------------------------------------------------------------------------------

    // The service's lists hold server numbers: Servers has those that have ever been started, Down those that now have no process, and
    // Working those that are ready and not paused. None of the lists includes a coordinator.
    private IEnumerable<PromptCommand> OperatorCommands() =>
    [
        new("kill N", "kills a server's process, as kill -9 does; 'kill all' kills every server", words =>
            _service.Kill(Servers(words, all: _service.Servers.Except(_service.Down), FaultKind.Kill))),
        new("start N", "restarts a server with the data on its disk", Start),
        new("pause N", "suspends a server's process", words =>
            _service.Pause(Servers(words, all: _service.Working, FaultKind.Pause))),
        new("resume N", "resumes a paused server", words => _service.Unpause(Servers(words, all: _service.Paused))),
        new("cut N M", "drops all messages between two servers, or without M, between N and all others", words =>
            Cut(Servers(words, all: _service.Servers, FaultKind.Cut))),
        new("heal", "reconnects all servers", _ => _service.Heal()),
        new("status", "shows the state of every server", _ => Print(_service.Describe())),
        new("scenarios", "lists the scenarios that inject these faults in the simulation", _ =>
            Print(SimulatedFaults.Lines(_request, [.. _request.Deployment.Faults.Keys]))),
        new("wait S", "waits for S seconds; for scripts", Wait),
        new("help", "shows this", _ => Help()),
    ];

    private void Help()
    {
        int width = _commands.Max(command => command.Usage.Length);
        Print(_commands.Select(command => $"{command.Usage.PadRight(width)}  {command.Help}"));
    }

    private void Start(string[] words)
    {
        if (!_request.Deployment.CanRestart) throw new InputException("in this lab, a server that has stopped never starts again");
        _service.Start(Servers(words, all: _service.Down));
    }

    // Exactly two servers name one link. Otherwise each of the servers is cut off from all others.
    private void Cut(List<int> servers)
    {
        if (servers.Count == 2) _service.Cut(servers[0], servers[1]);
        else _service.Isolate(servers);
    }

    private void Wait(string[] words)
    {
        string text = One(words, "wait S");
        if (!decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal seconds) || seconds > 3600)
            throw new InputException($"'{PlainText.Line(text)}' is not a valid time; write seconds, at most 3600");
        _cancel.WaitHandle.WaitOne(TimeSpan.FromSeconds((double)seconds));
    }

    // Parses the servers that a command names: numbers, names of coordinators (extra processes such as a view service), or the word "all".
    // If the command injects a fault, this first throws InputException unless the lab's service must survive that fault.
    private List<int> Servers(string[] words, IEnumerable<int> all, FaultKind? fault = null)
    {
        if (fault is { } kind) SimulatedFaults.Check(_request.Suite.Suite.Lab.Name, _request.Deployment, kind);
        List<int> servers = words is ["all"] ? [.. all] : [.. words.Select(_service.Find).Distinct()];
        return servers.Count > 0 ? servers : throw new InputException(words.Length == 0 ? "name a server by its number" : "this is not possible for any server now; 'status' shows their states");
    }

    private void Print(IEnumerable<string> lines)
    {
        foreach (string line in lines) _console.Print(line);
    }

    private static string One(string[] words, string usage) =>
        words is [var word] ? word : throw new InputException($"write {usage}, with exactly one argument");
}

/// <summary>A command of the prompt.</summary>
/// <param name="Usage">The name and parameters, such as <c>kill N</c>.</param>
/// <param name="Do">Executes the command, given the words after its name.</param>
internal sealed record PromptCommand(string Usage, string Help, Action<string[]> Do)
{
    public string Name => Usage.Split(' ')[0];
}
