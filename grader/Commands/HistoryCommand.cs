using System.CommandLine;
using Labs.Grader.Running;
using Labs.Grader.Terminal;
using Labs.Simulation;

namespace Labs.Grader.Commands;

/// <summary><c>labs history FILE --model NAME</c>: checks a recorded history.</summary>
internal static class HistoryCommand
{
    public static Command Make(CommandContext context)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The history: one JSON object for each operation, or EDN or JSON from Jepsen",
        };
        string names = string.Join(", ", HistoryModel.All.Select(model => model.Name));
        var model = new Option<string?>("--model") { HelpName = "NAME", Description = $"The model to check against: {names} (default: the one that the file names or implies)" };
        var timeLimit = Inputs.TimeLimit("The longest time for the check", TimeLimits.History);
        var html = Inputs.Html();
        var command = new Command("history", "Checks a recorded history: for linearizability, strict serializability, or session guarantees.")
        {
            file, model, timeLimit, html,
        };
        command.SetAction(parsed =>
        {
            var path = context.PathOf(parsed.GetRequiredValue(file));
            var picture = context.PathOf(parsed.GetValue(html));
            if (picture is not null) OutputFile.Check(picture);
            var named = parsed.GetValue(model) is { } name ? Find(name) : null;
            var text = HistoryText.Read(path, context.Cancel);
            named ??= Find(text.Model() ?? throw new InputException($"{path} doesn't say which model it has; add --model with one of {names}"));
            return named.Check(text, picture, parsed.GetValue(timeLimit) ?? TimeLimits.History, context);
        });
        return command;
    }

    private static HistoryModel Find(string name) =>
        HistoryModel.All.FirstOrDefault(model => model.Name == name)
        ?? throw new InputException($"there is no model '{name}'; {Nearest.Hint(name, HistoryModel.All.Select(model => model.Name))}");
}
