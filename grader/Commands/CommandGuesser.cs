using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Guesses what the user meant by a command line that doesn't parse, for the "did you mean this?" in the error message.</summary>
/// <remarks>
/// <para>A guess takes two steps: repair the command's name, and then insert missing option names. For example, <c>test raft 3A</c> becomes
/// <c>grade raft --part A</c>. (A lab is divided into <i>parts</i>, which are named A, B and so on.) A guess is offered only if it parses
/// without errors, and is never run. Misspelled names are left to <see cref="DidYouMean"/>.</para>
/// <para>Commands and options are named here by plain strings, which the compiler can't check against their definitions.</para>
/// </remarks>
internal sealed class CommandGuesser(RootCommand root, ParserConfiguration parser, CommandContext context)
{
    private const string Grade = "grade";

    // Maps the names that users know from other tools to our commands.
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
    public static string? FindSynonym(string word) => Synonyms.GetValueOrDefault(word);

    /// <summary>Returns the corrected command line, beginning with the launcher (such as <c>./lab</c>) and ready to paste into a shell;
    /// null if there is no good guess.</summary>
    public string? GuessCommandLine(string[] arguments)
    {
        try
        {
            if (WithCommandFirst(arguments) is not { } withCommand) return null;
            string[] meant = WithOptionNames(withCommand);
            bool isValid = root.Parse(meant, parser).Errors.Count == 0;
            return isValid ? string.Join(' ', meant.Select(ShellWord.Quote).Prepend(ShellWord.Launcher)) : null;
        }
        catch (Exception error) when (error is InputException or LabException)
        {
            // The course can't be found, or a lab.json is invalid. The user will get that error once the command line parses.
            return null;
        }
    }

    // Makes the first word one of our commands: "test raft", "raft grade" and a bare "raft" all become "grade raft". Returns null if the
    // first word is neither a command, a synonym nor a lab.
    private string[]? WithCommandFirst(string[] arguments)
    {
        if (arguments is not [var first, .. var rest]) return null;
        if (CommandOf(first) is { } command) return [command, .. rest];
        if (LabOf(first) is null) return null;
        return rest is [var second, .. var others] && CommandOf(second) is { } commandAfterLab
            ? [commandAfterLab, first, .. others]
            : [Grade, .. arguments];
    }

    private string? CommandOf(string word) => root.Subcommands.Any(command => command.Name == word) ? word : FindSynonym(word);

    // Reads the lab.json of the lab that a word names, directly or by a path such as labs/raft/src. Returns null for any other word.
    private Lab? LabOf(string word)
    {
        string name = LabPath.NameIn(word, context.Folder);
        return Catalog.Labs().Contains(name) ? Catalog.LabOf(name) : null;
    }

    // Guesses an option for each word that the parser could not match, and moves the words to the end, behind those options. Returns the
    // arguments unchanged if they name no lab, or if any unmatched word fits no option.
    private string[] WithOptionNames(string[] arguments)
    {
        var parsed = root.Parse(arguments, parser);
        var labArgument = parsed.CommandResult.Children.OfType<ArgumentResult>()
            .FirstOrDefault(result => result.Argument.Name == "LAB");
        if (labArgument?.Tokens is not [var token] || LabOf(token.Value) is not { } lab) return arguments;

        // The word "part", as in "grade raft part A", needs no option. It is just removed.
        var options = parsed.UnmatchedTokens.Where(word => word != "part").Select(word => OptionFor(word, lab)).ToList();
        if (options.Count == 0 || options.Contains(null)) return arguments;
        List<string> meant = [.. arguments];
        foreach (string word in parsed.UnmatchedTokens) meant.RemoveAt(meant.LastIndexOf(word));
        foreach (var group in options.OfType<OptionGuess>().GroupBy(guess => guess.Option, guess => guess.Value))
        {
            // --part takes one comma-separated list. Any other option is repeated for each value.
            string[] values = group.Key == "--part" ? [string.Join(',', group)] : [.. group];
            meant.AddRange(values.SelectMany(value => (string[])[group.Key, value]));
        }

        return [.. meant];
    }

    // Guesses the option whose value a word is; returns null if none fits. The first match wins, so a word that is both a part and an
    // existing path means the part.
    private OptionGuess? OptionFor(string word, Lab lab)
    {
        if (word.Length == 0 || word.StartsWith('-')) return null;
        string?[] parts = [.. word.Split(',').Select(name => PartOf(name, lab))];
        if (!parts.Contains(null)) return new("--part", string.Join(',', parts));
        if (word.StartsWith("0x", StringComparison.Ordinal)) return new("--seed", word);
        if (Path.Exists(context.PathOf(word))) return new("--submission", word);
        // Reports print a scenario's name with spaces for its underscores. --scenario also accepts patterns with '*'.
        string name = word.Replace(' ', '_');
        bool isScenario = word.Contains('*')
            || lab.Scenarios.Any(scenario => scenario.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        return isScenario ? new("--scenario", word) : null;
    }

    // Accepts spellings such as "a", "partA" and "part-a", and also "3A", because other courses write the lab's number before the part.
    // Returns the part's real name, or null if the lab has no such part.
    private static string? PartOf(string word, Lab lab)
    {
        string name = word.Replace("part", "", StringComparison.OrdinalIgnoreCase).TrimStart("-0123456789".ToCharArray());
        return lab.Parts.FirstOrDefault(part => part.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Name;
    }

    private sealed record OptionGuess(string Option, string Value);
}
