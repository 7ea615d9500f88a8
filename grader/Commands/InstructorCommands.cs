using System.CommandLine;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The commands for instructors.</summary>
internal static class InstructorCommands
{
    public static IReadOnlyList<Command> Make(Command quiz, CommandContext context) =>
    [
        HandoutCommand.Make(context),
        BatchCommand.Make(context),
        CourseCommand.Make(context),
        CopiesCommand.Make(context),
        quiz,
        MergeCommand.Make(context),
    ];
}
