using System.CommandLine;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Simulation;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs history FILE</c>, which checks whether the answers that a service gave to its clients were legal.</summary>
/// <remarks>A <i>history</i> lists the clients' operations, each with its start, end and result. It may come from a load test
/// (<c>labs run</c>) or from another tool, such as Jepsen. A <i>model</i> is the specification to check against. This class only chooses
/// the <see cref="HistoryModel"/>, which then does the check, prints the verdict and supplies the exit status.</remarks>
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
        var htmlFile = OutputOf(parsed, _html);
        // Look up --model first, so that a wrong name is reported before a possibly large file is read.
        var chosenModel = parsed.GetValue(_model) is { } name ? FindModel(name) : null;
        var text = HistoryText.Read(path, Context.Cancel);
        // Without --model, use the model that the file's first operation names or implies.
        chosenModel ??= FindModel(
            text.Model() ?? throw new InputException($"{path} doesn't say which model it has; add --model with one of {Names}"));
        return chosenModel.Check(text, htmlFile, parsed.GetValue(_timeLimit) ?? TimeLimits.History, Context);
    }

    // The name is either that of a built-in model, or "labs/LAB" for the model of that lab's own service. A lab's model comes from its
    // deployment, which describes how to run the service as real processes. HasOperations is false if clients can't call the model's
    // operations.
    private HistoryModel FindModel(string name) =>
        HistoryModel.All.FirstOrDefault(model => model.Name == name)
        ?? (name.Split('/') is ["labs", var lab]
            && BuiltSuite.LoadDeployment(Catalog.LoadSuite(lab).Files) is { HasOperations: true } deployment
                ? HistoryModel.Of(deployment)
                : null)
        ?? throw new InputException($"there is no model '{name}'; {DidYouMean.Hint(name, HistoryModel.All.Select(model => model.Name))}");
}
