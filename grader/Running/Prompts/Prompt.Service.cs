using System.Globalization;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <content>
/// <para>The commands of the <c>labs run</c> prompt that only some labs have. The lab's <see cref="Deployment"/> says which apply:</para>
/// <list type="bullet">
/// <item>the lab's own commands, which replace the generic <c>get</c> and <c>put</c>;</item>
/// <item><c>session N</c> and <c>at N</c>, which choose the client that sends those commands, and the server that receives them;</item>
/// <item>membership changes and leadership transfers.</item>
/// </list>
/// <para>The handler of a <see cref="PromptCommand"/> gets the words after the command's name, and rejects bad input with an
/// <see cref="InputException"/>. It only parses the words and prints the reply; a client in another process carries the command out.</para>
/// </content>
internal sealed partial class Prompt
{
    // The server that "at N" has chosen for the lab's commands; null lets the client choose.
    private int? _targetServer;

    // The number of the client that sends the lab's commands, chosen with "session N".
    private int _session;

    // The usage line defines the arguments: in "put KEY VALUE" both are required, and one in square brackets would be optional.
    private PromptCommand LabCommand(ServiceCommand command) => new(command.Usage, command.Help, words =>
    {
        string[] usage = command.Usage.Split(' ');
        int argumentsMax = usage.Length - 1;
        // With EndsWithText, the last argument takes the rest of the line, so that it can contain spaces.
        string[] arguments = command.EndsWithText && words.Length > argumentsMax
            ? [.. words[..(argumentsMax - 1)], string.Join(' ', words[(argumentsMax - 1)..])]
            : words;
        if (arguments.Length > argumentsMax || arguments.Length < usage.Skip(1).Count(parameter => parameter[0] != '['))
            throw new InputException(argumentsMax == 0 ? $"write {command.Usage}, without arguments" : $"write {command.Usage}");
        // Refuse the command if it needs an optional part of the lab that the submission lacks.
        _service.Clients.Require(usage[0]);
        SendCommand(new CommandCall(usage[0], arguments, _targetServer), client: _request.Deployment.HasSessions ? _session : null);
    });

    private IEnumerable<PromptCommand> SessionCommands() => !_request.Deployment.HasSessions ? [] :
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

    // "at 1" chooses the server for all later commands. "at 1 get x" chooses it for that command only.
    private void At(string[] words)
    {
        if (words.Length == 0) throw new InputException("write at N, or at N COMMAND, such as at 1 get x");
        int? previousTarget = _targetServer;
        // _service.Find parses a server's number, and throws if there is no such server.
        _targetServer = words[0] == "any" ? null : _service.Find(words[0]);
        if (words.Length == 1) return;
        try
        {
            var command = FindCommand(words[1]);
            // Only the lab's own commands use _targetServer. Others, such as "kill", would silently ignore it.
            if (!_request.Deployment.Commands.Any(own => own.Usage == command.Usage))
                throw new InputException($"'{command.Name}' is not sent to a server; leave out 'at {words[0]}'");
            command.Do(words[2..]);
        }
        finally
        {
            _targetServer = previousTarget;
        }
    }

    private IEnumerable<PromptCommand> MembershipCommands() => !_request.Deployment.Faults.ContainsKey(FaultKind.Members) ? [] :
    [
        MembershipCommand(CommandCall.Transfer, "makes server N the leader"),
        MembershipCommand(CommandCall.Add, $"makes server N a member, and starts it if it is down; new servers are {DescribeSpares()}"),
        MembershipCommand(CommandCall.Remove, "removes server N from the members; its process keeps running"),
    ];

    // Spares are the servers that can join the group. Their numbers follow those of the initial members.
    private string DescribeSpares() =>
        _request.Spares == 1 ? $"only {_request.Servers}" : $"{_request.Servers} to {_request.ServersAndSpares - 1}";

    private PromptCommand MembershipCommand(string name, string help) => new($"{name} N", help, words =>
    {
        _service.Clients.Require(name);
        int server = _service.Find(One(words, $"{name} N"));
        if (name == CommandCall.Add && !_service.IsUp(server)) _service.Start(server);
        SendCommand(new CommandCall(name, Arguments: [], server), client: null);
    });

    // Has a client carry out the command, and prints the reply. If "client" is null, any idle client does it. WaitForAnswer blocks for a
    // limited time, so a late reply is printed while the prompt has already moved on.
    private void SendCommand(CommandCall call, int? client) => WaitForAnswer(PrintReplyAsync(_service.Clients.CallAsync(call, client)));

    private async Task PrintReplyAsync(Task<CommandReply> calling)
    {
        var reply = await calling;
        // Invalid means that the lab rejected the user's arguments. A script with such a command exits with an error status.
        _allCommandsValid &= reply.Outcome != CommandOutcome.Invalid;
        Print(reply.Lines.Select(line => PlainText.Line(line)));
    }
}
