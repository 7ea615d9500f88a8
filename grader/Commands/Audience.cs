using System.CommandLine;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>A kind of user, and the commands for it.</summary>
/// <param name="Name">The users, in the plural.</param>
/// <param name="Commands">The commands, in the order in which they are usually needed.</param>
internal sealed record Audience(string Name, IReadOnlyList<Command> Commands)
{
    /// <summary>Creates all commands. A command can be for several kinds of users.</summary>
    public static IReadOnlyList<Audience> All(CommandContext context)
    {
        var quiz = QuizCommand.Make(context);
        return
        [
            new("students", StudentCommands.Make(quiz, context)),
            new("instructors", InstructorCommands.Make(quiz, context)),
            new("lab authors", AuthorCommands.Make(context)),
        ];
    }

    /// <summary>Lists the commands of some users, each once.</summary>
    public static IEnumerable<Command> CommandsOf(IEnumerable<Audience> audiences) =>
        audiences.SelectMany(audience => audience.Commands).Distinct();
}
