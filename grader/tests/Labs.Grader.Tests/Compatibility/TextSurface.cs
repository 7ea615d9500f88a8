using System.CommandLine;
using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Lists the parts of the public surface that are not types.</summary>
internal static partial class TextSurface
{
    private static readonly string[] ProductFolders = ["framework", "grader"];
    private static readonly string[] OtherFolders = ["tests", "bin", "obj"];

    /// <summary>Lists commands with their flags and the positions of their arguments.</summary>
    public static IEnumerable<SurfaceItem> OfCommands(IEnumerable<Command> commands) => commands.SelectMany(command =>
        command.Aliases.Prepend(command.Name).SelectMany(name => SurfaceItem.Of($"command {name}",
        [
            .. command.Options.SelectMany(option => option.Aliases.Prepend(option.Name)),
            .. command.Arguments.Select((_, place) => $"argument {place + 1}"),
        ])));

    /// <summary>Lists the environment variables whose names are strings in the product's code.</summary>
    public static IEnumerable<SurfaceItem> OfVariables(string root) => SurfaceItem.Of("variables", ProductFolders
        .SelectMany(folder => Sources(Path.Combine(root, folder)))
        .SelectMany(file => Variable().Matches(File.ReadAllText(file)))
        .Select(match => match.Value.Trim('"')));

    /// <summary>Lists the allowed part of the base library: whole types, and single members of others.</summary>
    public static IEnumerable<SurfaceItem> OfAllowedTypes(string root) => SurfaceItem.Of("allowed", File
        .ReadLines(Path.Combine(root, "framework", "Labs.Framework", "AllowedTypes.txt"))
        .Where(line => line.Length > 0 && !line.StartsWith("//", StringComparison.Ordinal))
        .SelectMany(line => line.Split(": ") is [var type, var members]
            ? members.Split(' ').Select(member => $"{type}: {member}")
            : [line]));

    private static IEnumerable<string> Sources(string folder) => Directory.EnumerateFiles(folder)
        .Where(file => Path.GetExtension(file) is ".cs" or ".py")
        .Concat(Directory.EnumerateDirectories(folder).Where(child => !OtherFolders.Contains(Path.GetFileName(child))).SelectMany(Sources));

    [GeneratedRegex("\"LABS_[A-Z_]+\"", RegexOptions.None, 60_000)]
    private static partial Regex Variable();
}
