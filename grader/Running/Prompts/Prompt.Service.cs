using System.Globalization;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <content>The commands that only some labs have.</content>
internal sealed partial class Prompt
{
    private int? _server;
    private int _session;

    private PromptCommand ForLab(ServiceCommand command) => new(command.Usage, command.Help, words =>
    {
        string[] usage = command.Usage.Split(' ');
        int most = usage.Length - 1;
        string[] arguments = command.EndsWithText && words.Length > most
            ? [.. words[..(most - 1)], string.Join(' ', words[(most - 1)..])]
            : words;
        if (arguments.Length > most || arguments.Length < usage.Skip(1).Count(parameter => parameter[0] != '['))
            throw new InputException(most == 0 ? $"write {command.Usage}, without arguments" : $"write {command.Usage}");
        _service.Clients.Require(usage[0]);
        Call(new CommandCall(usage[0], arguments, _server), _request.Deployment.HasSessions ? _session : null);
    });

    private IEnumerable<PromptCommand> ForSessions() => !_request.Deployment.HasSessions ? [] :
    [
        new("at N [COMMAND]", "sends one command to server N, or all later ones; 'at any' lets the client choose again", At),
        new("session N", $"continues as another client; sessions are 0 to {_request.Clients - 1}", words =>
        {
            string text = One(words, "session N");
            _session = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int session) && session < _request.Clients
                ? session
                : throw new InputException($"'{PlainText.Line(text)}' is not a session; sessions are 0 to {_request.Clients - 1}");
        }),
    ];

    private void At(string[] words)
    {
        if (words.Length == 0) throw new InputException("write at N, or at N COMMAND, such as at 1 get x");
        int? before = _server;
        _server = words[0] == "any" ? null : _service.Find(words[0]);
        if (words.Length == 1) return;
        try
        {
            var command = Find(words[1]);
            if (!_request.Deployment.Commands.Any(own => own.Usage == command.Usage))
                throw new InputException($"'{command.Name}' is not sent to a server; leave out 'at {words[0]}'");
            command.Do(words[2..]);
        }
        finally
        {
            _server = before;
        }
    }

    private IEnumerable<PromptCommand> ForMembers() => !_request.Deployment.Faults.ContainsKey(FaultKind.Members) ? [] :
    [
        Change(CommandCall.Transfer, "makes server N the leader"),
        Change(CommandCall.Add, $"makes server N a member, and starts it if it is down; new servers are {Spares()}"),
        Change(CommandCall.Remove, "removes server N from the members; its process keeps running"),
    ];

    private string Spares() =>
        _request.Spares == 1 ? $"only {_request.Servers}" : $"{_request.Servers} to {_request.ServersAndSpares - 1}";

    private PromptCommand Change(string name, string help) => new($"{name} N", help, words =>
    {
        _service.Clients.Require(name);
        int server = _service.Find(One(words, $"{name} N"));
        if (name == CommandCall.Add && !_service.IsUp(server)) _service.Start(server);
        Call(new CommandCall(name, [], server), client: null);
    });

    private void Call(CommandCall call, int? client) => Await(PrintReplyAsync(_service.Clients.CallAsync(call, client)));

    private async Task PrintReplyAsync(Task<CommandReply> calling)
    {
        var reply = await calling;
        _isValid &= reply.Outcome != CommandOutcome.Invalid;
        Print(reply.Lines.Select(line => PlainText.Line(line)));
    }
}
