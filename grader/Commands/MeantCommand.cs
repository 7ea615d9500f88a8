using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Guesses the command that a user has meant, if its name is wrong or missing, or a value lacks its option.</summary>
internal sealed class MeantCommand(RootCommand root, ParserConfiguration parser, CommandContext context)
{
    private const string Grade = "grade";

    // The names that other tools have for our commands.
    private static readonly Dictionary<string, string> Synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["test"] = Grade,
        ["tests"] = Grade,
        ["score"] = Grade,
        ["build"] = "check",
        ["compile"] = "check",
        ["ls"] = "list",
        ["points"] = "status",
        ["fuzz"] = "search",
        ["minimize"] = "shrink",
        ["upgrade"] = "update",
    };

    private LabCatalog Catalog => field ??= LabCatalog.Find(context);

    /// <summary>Returns the name of our command for a word that other tools use; null if there is none.</summary>
    public static string? NameFor(string word) => Synonyms.GetValueOrDefault(word);

    /// <summary>Returns a valid command line, ready to paste; null if there is no good guess.</summary>
    public string? For(string[] arguments)
    {
        try
        {
            if (WithCommand(arguments) is not { } named) return null;
            string[] meant = WithOptions(named);
            bool isValid = root.Parse(meant, parser).Errors.Count == 0;
            return isValid ? string.Join(' ', meant.Select(ShellWord.Quote).Prepend(ShellWord.Launcher)) : null;
        }
        catch (Exception error) when (error is InputException or LabException)
        {
            // The corrected command will report what is wrong with the course.
            return null;
        }
    }

    private string[]? WithCommand(string[] arguments)
    {
        if (arguments is not [var first, .. var rest]) return null;
        if (CommandOf(first) is { } command) return [command, .. rest];
        if (LabOf(first) is null) return null;
        return rest is [var second, .. var others] && CommandOf(second) is { } late ? [late, first, .. others] : [Grade, .. arguments];
    }

    private string? CommandOf(string word) => root.Subcommands.Any(command => command.Name == word) ? word : NameFor(word);

    private Lab? LabOf(string word)
    {
        string name = LabPath.NameIn(word, context.Folder);
        return Catalog.Labs().Contains(name) ? Catalog.LabOf(name) : null;
    }

    // Puts an option before the words that the command can't place. Returns the arguments as they are if any word fits no option.
    private string[] WithOptions(string[] arguments)
    {
        var parsed = root.Parse(arguments, parser);
        var given = parsed.CommandResult.Children.OfType<ArgumentResult>().FirstOrDefault(result => result.Argument.Name == "LAB");
        if (given?.Tokens is not [var token] || LabOf(token.Value) is not { } lab) return arguments;

        var options = parsed.UnmatchedTokens.Where(word => word != "part").Select(word => OptionFor(word, lab)).ToList();
        if (options.Count == 0 || options.Contains(null)) return arguments;
        List<string> meant = [.. arguments];
        foreach (string word in parsed.UnmatchedTokens) meant.RemoveAt(meant.LastIndexOf(word));
        foreach (var option in options.OfType<Guess>().GroupBy(guess => guess.Option, guess => guess.Value))
        {
            string[] values = option.Key == "--part" ? [string.Join(',', option)] : [.. option];
            meant.AddRange(values.SelectMany(value => (string[])[option.Key, value]));
        }

        return [.. meant];
    }

    private Guess? OptionFor(string word, Lab lab)
    {
        if (word.Length == 0 || word.StartsWith('-')) return null;
        string?[] parts = [.. word.Split(',').Select(name => PartOf(name, lab))];
        if (!parts.Contains(null)) return new("--part", string.Join(',', parts));
        if (word.StartsWith("0x", StringComparison.Ordinal)) return new("--seed", word);
        if (Path.Exists(context.PathOf(word))) return new("--submission", word);
        string name = word.Replace(' ', '_');
        bool isScenario = word.Contains('*') || lab.Scenarios.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        return isScenario ? new("--scenario", word) : null;
    }

    // Other courses write the lab's number before the part, as in 3A.
    private static string? PartOf(string word, Lab lab)
    {
        string name = word.Replace("part", "", StringComparison.OrdinalIgnoreCase).TrimStart("-0123456789".ToCharArray());
        return lab.Parts.FirstOrDefault(part => part.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Name;
    }

    private sealed record Guess(string Option, string Value);
}
