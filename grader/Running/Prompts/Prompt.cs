using System.Diagnostics;
using System.Globalization;
using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The prompt of <c>labs run</c>, where a user sends requests to a running service and injects faults.</summary>
internal sealed partial class Prompt : IDisposable
{
    private readonly PromptLine _line;
    private readonly RunRequest _request;
    private readonly RunningService _service;
    private readonly PromptCommand[] _commands;
    private readonly CancellationToken _cancel;
    private bool _isValid = true;

    /// <summary>Starts the service.</summary>
    public Prompt(RunRequest request, DiskFolder disks, CommandContext context)
    {
        var cancel = context.Cancel;
        _line = new PromptLine(context);
        (_request, _cancel) = (request, cancel);
        _line.Print($"Starting {request.Suite.Suite.Lab.Name} with the code in '{request.Submission.Name}' ...");
        _service = new RunningService(request, disks, _line.Print, _line.Print, (_, _) => { }, cancel);
        var clients = request.Deployment.Commands.Count > 0 || !request.Deployment.HasOperations
            ? request.Deployment.Commands.Select(ForLab)
            : request.Deployment.Model.Kinds.Where(kind => kind != OperationKind.Cas).Select(ForClient);
        _commands = [.. clients, .. ForSessions(), .. ForMembers(), .. ForOperator()];
    }

    /// <summary>Executes commands until the user quits or the input ends.</summary>
    /// <returns>The exit status, which shows whether all commands of a script were valid.</returns>
    public int Run()
    {
        _line.Print($"Type a command: {string.Join(", ", _commands.Select(command => command.Usage))}, quit.");
        while (ReadLine() is { } text)
        {
            string[] words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0 || words[0][0] == '#') continue;
            if (words[0] is "quit" or "exit") break;
            try
            {
                Find(words[0]).Do(words[1..]);
            }
            catch (InputException error)
            {
                _isValid = false;
                _line.Print(error.Message);
            }
        }

        if (!_line.IsTerminal) _service.CheckMachine();
        return _isValid || _line.IsTerminal ? ExitStatus.Passed : ExitStatus.WrongInput;
    }

    public void Dispose() => _service.Dispose();

    // The console has no way to cancel a read.
    private string? ReadLine()
    {
        try
        {
            return Task.Run(_line.Read, _cancel).WaitAsync(_cancel).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            _line.Leave();
            throw;
        }
    }

    private PromptCommand Find(string name) =>
        _commands.FirstOrDefault(command => command.Name == name)
        ?? throw new InputException($"unknown command '{PlainText.Line(name)}'; {Nearest.Hint(name, _commands.Select(command => command.Name), "'help' shows them all")}");

    // ---- Commands of a client ------------------------------------------------------------------------------------------------

    private PromptCommand ForClient(OperationKind kind)
    {
        string name = OperationText.Name(kind);
        return kind.IsRead()
            ? new($"{name} KEY", "shows a key's value", words => Ask(new Operation(0, kind, One(words, $"{name} KEY"), 0, null)))
            : new($"{name} KEY VALUE", kind == OperationKind.Append ? "appends to a key's value" : "sets a key's value", words =>
            {
                if (words.Length < 2) throw new InputException($"write {name} KEY VALUE, such as {name} x 1");
                Ask(new Operation(0, kind, words[0], 0, null) { Value = string.Join(' ', words[1..]) });
            });
    }

    private void Ask(Operation operation) => Await(AnswerAsync(operation));

    // An interactive user may want to restart servers in the meantime, but the next line of a script needs this result.
    private void Await(Task answering)
    {
        int timeoutSeconds = _line.IsTerminal ? 5 : 60;
        try
        {
            answering.WaitAsync(TimeSpan.FromSeconds(timeoutSeconds), _cancel).GetAwaiter().GetResult();
        }
        catch (TimeoutException)
        {
            _line.Print($"no answer in {timeoutSeconds} s; the client keeps trying; 'status' shows the servers");
        }
        catch (OperationCanceledException) when (!_cancel.IsCancellationRequested)
        {
            // The service has already reported why its client ended.
        }
    }

    private async Task AnswerAsync(Operation operation)
    {
        if (_request.Deployment.Model == SequentialModel.VersionedKv && operation.Kind == OperationKind.Put)
        {
            // A conditional write needs the current version.
            var current = await _service.AskAsync(new Operation(0, OperationKind.Get, operation.Key, 0, null));
            operation = operation with { Version = current.Version };
        }

        _line.Print(Describe(await _service.AskAsync(operation)));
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

    private IEnumerable<PromptCommand> ForOperator() =>
    [
        new("kill N", "kills a server's process, as kill -9 does; 'kill all' kills every server", words =>
            _service.Kill(Servers(words, _service.Servers.Except(_service.Down), FaultKind.Kill))),
        new("start N", "restarts a server with the data on its disk", Start),
        new("pause N", "suspends a server's process", words =>
            _service.Pause(Servers(words, _service.Working, FaultKind.Pause))),
        new("resume N", "resumes a paused server", words => _service.Unpause(Servers(words, _service.Paused))),
        new("cut N M", "drops all messages between two servers, or without M, between N and all others", words =>
            Cut(Servers(words, _service.Servers, FaultKind.Cut))),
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
        _service.Start(Servers(words, _service.Down));
    }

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

    private List<int> Servers(string[] words, IEnumerable<int> all, FaultKind? fault = null)
    {
        if (fault is { } kind) SimulatedFaults.Check(_request.Suite.Suite.Lab.Name, _request.Deployment, kind);
        List<int> servers = words is ["all"] ? [.. all] : [.. words.Select(_service.Find).Distinct()];
        return servers.Count > 0 ? servers : throw new InputException(words.Length == 0 ? "name a server by its number" : "this is not possible for any server now; 'status' shows their states");
    }

    private void Print(IEnumerable<string> lines)
    {
        foreach (string line in lines) _line.Print(line);
    }

    private static string One(string[] words, string usage) =>
        words is [var word] ? word : throw new InputException($"write {usage}, with exactly one argument");
}

/// <summary>A command of the prompt.</summary>
/// <param name="Usage">The name and parameters, such as <c>kill N</c>.</param>
internal sealed record PromptCommand(string Usage, string Help, Action<string[]> Do)
{
    public string Name => Usage.Split(' ')[0];
}
