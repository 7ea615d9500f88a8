using System.CommandLine;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The commands for lab authors.</summary>
internal static class AuthorCommands
{
    public static IReadOnlyList<Command> Make(CommandContext context) =>
    [
        NewCommand.Make(context),
        new SoakCommands(context).MakeSoak(),
        MutantsCommand.Make(context),
        new RulesCommand(context).Make(),
        new SoakCommands(context).MakePhantoms(),
        new SoakCommands(context).MakeRecord(),
        new SoakCommands(context).MakeCompare(),
    ];
}
