using System.CommandLine;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The commands for students.</summary>
internal static class StudentCommands
{
    public static IReadOnlyList<Command> Make(Command quiz, CommandContext context) =>
    [
        ListCommand.Make(context),
        StatusCommand.Make(context),
        CheckCommand.Make(context),
        GradeCommand.Make(context),
        WatchCommand.Make(context),
        SearchCommand.Make(context),
        ReplayCommand.Make(context),
        ShrinkCommand.Make(context),
        DebugCommand.Make(context),
        RunCommand.Make(context),
        HistoryCommand.Make(context),
        HuntCommand.Make(context),
        quiz,
        UpdateCommand.Make(context),
    ];
}
