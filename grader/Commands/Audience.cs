using System.CommandLine;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>A group of users, such as students, and the commands that <c>labs --help</c> lists for that group.</summary>
/// <param name="Name">The group's name in the help, in the plural.</param>
/// <param name="Commands">The commands, in the order in which they are usually needed.</param>
internal sealed record Audience(string Name, IReadOnlyList<Command> Commands)
{
    /// <summary>Creates every command of <c>labs</c>, grouped by audience. A new command must be registered here.</summary>
    /// <remarks>The students must come first, because the help in a student's repository (<see cref="Overview"/>) describes only the first
    /// audience's commands. A command for several audiences must be the same object in each list, so that <see cref="CommandsOf"/> returns
    /// it only once.</remarks>
    public static IReadOnlyList<Audience> All(CommandContext context)
    {
        var quiz = new QuizCommand(context).Make();
        Command[] forStudents =
        [
            new ListCommand(context).Make(),
            new StatusCommand(context).Make(),
            new CheckCommand(context).Make(),
            new GradeCommand(context).Make(),
            new WatchCommand(context).Make(),
            new SearchCommand(context).Make(),
            new ReplayCommand(context).Make(),
            new ShrinkCommand(context).Make(),
            new DebugCommand(context).Make(),
            new RunCommand(context).Make(),
            new HistoryCommand(context).Make(),
            new HuntCommand(context).Make(),
            quiz,
            new UpdateCommand(context).Make(),
        ];
        Command[] forInstructors =
        [
            new HandoutCommand(context).Make(),
            new BatchCommand(context).Make(),
            new CourseCommand(context).Make(),
            new CopiesCommand(context).Make(),
            quiz,
            new MergeCommand(context).Make(),
        ];
        Command[] forAuthors =
        [
            new NewCommand(context).Make(),
            new SoakCommands(context).MakeSoak(),
            new MutantsCommand(context).Make(),
            new RulesCommand(context).Make(),
            new SoakCommands(context).MakePhantoms(),
            new SoakCommands(context).MakeRecord(),
            new SoakCommands(context).MakeCompare(),
        ];
        return [new("students", forStudents), new("instructors", forInstructors), new("lab authors", forAuthors)];
    }

    /// <summary>Lists the commands of the given audiences, without duplicates.</summary>
    public static IEnumerable<Command> CommandsOf(IEnumerable<Audience> audiences) =>
        audiences.SelectMany(audience => audience.Commands).Distinct();
}
