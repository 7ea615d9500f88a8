using System.CommandLine;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Simulation;

namespace Labs.Grader.Commands;

/// <summary><c>labs history FILE --model NAME</c>: checks a recorded history.</summary>
internal sealed class HistoryCommand(CommandContext context)
    : LabsCommand(context, "history", "Checks a recorded history: for linearizability, strict serializability, or session guarantees.")
{
    private readonly Argument<string> _file = new("FILE")
    {
        Description = "The history: one JSON object for each operation, or EDN or JSON from Jepsen",
    };

    private readonly Option<string?> _model = Inputs.Value(
        "--model",
        "NAME",
        $"The specification to check against: {Names}. For a service that was made with 'labs new', write labs/LAB (default: the one "
        + "that the file names or implies)");

    private readonly Option<TimeSpan?> _timeLimit = Inputs.TimeLimit("The longest time for the check", TimeLimits.History);
    private readonly Option<string?> _html = Inputs.Html();

    protected override Symbol[] Symbols => [_file, _model, _timeLimit, _html];

    private static string Names => string.Join(", ", HistoryModel.All.Select(model => model.Name));

    protected override int Run(ParseResult parsed)
    {
        var path = Context.PathOf(parsed.GetRequiredValue(_file));
        var picture = OutputOf(parsed, _html);
        var named = parsed.GetValue(_model) is { } name ? Find(name) : null;
        var text = HistoryText.Read(path, Context.Cancel);
        named ??= Find(text.Model() ?? throw new InputException($"{path} doesn't say which model it has; add --model with one of {Names}"));
        return named.Check(text, picture, parsed.GetValue(_timeLimit) ?? TimeLimits.History, Context);
    }

    private HistoryModel Find(string name) =>
        HistoryModel.All.FirstOrDefault(model => model.Name == name)
        ?? (name.Split('/') is ["labs", var lab] && BuiltSuite.LoadDeployment(Catalog.Open(lab).Files) is { HasOperations: true } own
            ? HistoryModel.Of(own) : null)
        ?? throw new InputException($"there is no model '{name}'; {Nearest.Hint(name, HistoryModel.All.Select(model => model.Name))}");
}
