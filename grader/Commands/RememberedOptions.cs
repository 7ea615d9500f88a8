using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Classes;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Lets a command's output folder remember the options of the last run, so that an instructor who runs the command again needn't
/// retype them, and can't change scores by leaving one out unnoticed.</summary>
/// <remarks>
/// <para>The options are in the folder's <c>options.csv</c>, with one row (a <see cref="StoredOption"/>) for each value. Arguments are
/// stored as if they were options: for <c>labs batch</c>, the lab is <c>LAB</c>, and the download with the submissions is
/// <c>DIR</c>.</para>
/// <para>The file is read only once, when this object is created. A command then takes two steps:</para>
/// <list type="number">
/// <item><see cref="AddRemembered"/> appends the remembered options to the typed command line and parses it again, so that a stored value
/// passes the same checks as a typed one. The result is the <i>completed</i> command line. A command that uses only the typed options calls
/// <see cref="PrintDropped"/> instead.</item>
/// <item><see cref="Save"/> stores the command line that was used.</item>
/// </list>
/// </remarks>
/// <param name="symbols">The arguments and options that the folder remembers. All others apply to a single run.</param>
/// <param name="paths">The subset of <paramref name="symbols"/> whose values are always paths.</param>
internal sealed class RememberedOptions(CommandContext context, UserPath folder, IReadOnlyList<Symbol> symbols, IReadOnlyList<Symbol> paths)
{
    // Maps an option to the option without which it has no meaning. "--forget roster" thus also forgets --roster-column. As in the file,
    // names have no leading dashes.
    private static readonly Dictionary<string, string> Prerequisites = new()
    {
        ["roster-column"] = "roster",
        ["roster-sheet"] = "roster",
        ["grade-column"] = "grade-file",
    };

    // The options that the notices leave out if IsQuiet is set.
    private static readonly string[] WithoutEffectOnScores = ["feedback", "require-isolation"];

    private readonly StoredOption[] _remembered = [.. StoredOption.ReadAll(folder, symbols.Select(NameOf))];

    /// <summary>An option whose value is either literal text or a file name, such as <c>--deadline</c>; null for none.</summary>
    /// <remarks>The value is stored as a path if such a file exists.</remarks>
    public Option? TextOrFile { get; init; }

    /// <summary>An option whose remembered path needn't exist, because the command creates it; null for none.</summary>
    public Option? Output { get; init; }

    /// <summary>Whether the notices about remembered options mention only those that can change scores.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>The options that the folder remembers, without the arguments.</summary>
    public IEnumerable<StoredOption> Remembered => _remembered.Where(option => OptionNames.Contains(option.Name));

    private IEnumerable<string> OptionNames => symbols.OfType<Option>().Select(NameOf);

    /// <summary>Creates <c>--forget</c>, with which the user switches off a remembered option.</summary>
    public static Option<string[]> CreateForgetOption() => Inputs.Values(
        "--forget", "OPTION", "Switch off an option that the folder remembers, as in --forget grade-file; can be repeated");

    /// <summary>Returns the remembered value of an argument; null if there is none.</summary>
    public string? ValueOf(Argument argument) => _remembered.FirstOrDefault(option => option.Name == argument.Name)?.Value;

    /// <summary>Adds the remembered options that the user has neither given again nor switched off (the <i>kept</i> options) to a command
    /// line, and prints which options were kept and which were not.</summary>
    /// <remarks>For example, a folder remembers <c>--roster</c> and <c>--deadline</c>. A command line with a new deadline keeps the roster,
    /// and one with <c>--forget roster</c> keeps the deadline. Giving a repeatable option replaces all of its remembered values, except
    /// that the values of <c>--roster-column</c> add up.</remarks>
    /// <param name="parsed">The command line as the user typed it.</param>
    /// <param name="arguments">The words that follow the command's name in the new command line. Neither typed nor remembered arguments are
    /// added automatically.</param>
    /// <param name="forget">The names of the options to switch off, with or without dashes.</param>
    /// <exception cref="InputException">A name to forget is unknown, a remembered value is invalid, or a remembered file no longer
    /// exists.</exception>
    public ParseResult AddRemembered(ParseResult parsed, IEnumerable<string> arguments, IEnumerable<string> forget)
    {
        string[] forgotten = ValidateNamesToForget(forget);
        // Take all typed options, including those that are never remembered, because the command line is rebuilt from them.
        StoredOption[] given = [.. ValuesIn(parsed, parsed.CommandResult.Command.Options)];
        StoredOption[] kept = [.. Remembered.Where(option => IsKept(option, given, forgotten))];
        if (kept.FirstOrDefault(IsFileGone) is { } missing)
            throw new InputException($"{folder} remembers {Format([missing])}, but that file is gone; put it back, or name its new place with --{missing.Name} FILE");

        var completed = ParseAgain(parsed, arguments, [.. given, .. kept]);
        PrintIfAny(kept, shown => $"Kept from the last run: {shown}.");
        PrintIfAny(
            RememberedButNotIn(given).Except(kept),
            shown => $"These options of the last run were changed or switched off: {shown}.");
        return completed;
    }

    /// <summary>For a command line that is used as typed, prints the remembered options that it omits or changes, and that therefore don't
    /// apply to this run.</summary>
    public void PrintDropped(ParseResult parsed) => PrintIfAny(
        RememberedButNotIn([.. ValuesIn(parsed, symbols)]),
        shown => $"This run has only the options that you gave it. These options of the last run don't apply: {shown}.");

    /// <summary>Stores the arguments and options of a completed command line in the folder, for the next run.</summary>
    /// <remarks>The file is left alone if it had the same options when it was read. Several processes that each grade a share of the class
    /// may use one folder, and a process that changes nothing must not undo another's change. An empty list is always written.</remarks>
    public void Save(ParseResult completed)
    {
        StoredOption[] options = [.. ValuesIn(completed, symbols).OrderBy(option => option.Name, StringComparer.Ordinal)];
        // CellsIn gives an option's CSV row, with any path relative to the folder. The file is sorted by name, too.
        bool isUnchanged = options.SelectMany(row => row.CellsIn(folder))
            .SequenceEqual(_remembered.SelectMany(row => row.CellsIn(folder)));
        if (!isUnchanged || options.Length == 0) StoredOption.WriteAll(folder, options);
    }

    /// <summary>Lists the options on a command line that the folder would remember, without the arguments.</summary>
    public IReadOnlyList<StoredOption> GivenIn(ParseResult parsed) => [.. ValuesIn(parsed, symbols.OfType<Option>())];

    /// <summary>Returns the name of the option that the named option depends on, or the same name if it depends on none.</summary>
    public static string PrerequisiteOf(string name) => Prerequisites.GetValueOrDefault(name, name);

    /// <summary>Formats options as a user would type them in a shell.</summary>
    public static string Format(IEnumerable<StoredOption> options) =>
        string.Join(' ', options.Select(option => $"--{option.Name} {ShellWord.Quote(PlainText.Line(option.Value))}"));

    private static string NameOf(Symbol symbol) => symbol.Name.TrimStart('-');

    private static bool IsKept(StoredOption old, StoredOption[] given, string[] forgotten)
    {
        bool isForgotten = forgotten.Contains(old.Name) || forgotten.Contains(PrerequisiteOf(old.Name));
        // The answer about one column of the roster must not undo the earlier answers about other columns.
        return !isForgotten && !given.Any(option =>
            option.Name == old.Name && (old.Name != "roster-column" || RosterOptions.Replaces(option.Value, old.Value)));
    }

    private static IEnumerable<string> ValuesToStore(SymbolResult result)
    {
        // Only --seed has this type. Store the parsed number, because the word 'random' would give a different seed in each run.
        if (result is OptionResult { Option: Option<ulong?> seed }) return [Seeds.Format(result.GetValue(seed)!.Value)];
        // Store the parsed value, which for LAB is the lab's name. The user may have typed a path such as '.', which would mean another
        // lab, or none, when the command is resumed from another directory.
        if (result is ArgumentResult { Argument: Argument<string> argument, Tokens.Count: 1 }) return [result.GetRequiredValue(argument)];
        // A flag that is given without a value is stored as "true".
        return result.Tokens.Select(token => token.Value).DefaultIfEmpty("true");
    }

    private string[] ValidateNamesToForget(IEnumerable<string> forget)
    {
        string[] names = [.. forget.Select(name => name.TrimStart('-'))];
        if (names.Except(OptionNames).FirstOrDefault() is { } unknown)
            throw new InputException($"--forget {unknown}: a folder remembers no such option; {DidYouMean.Hint(unknown, OptionNames)}");

        return names;
    }

    // The typed command line has already been parsed without errors, so any error here is blamed on options.csv.
    private ParseResult ParseAgain(ParseResult typed, IEnumerable<string> arguments, StoredOption[] options)
    {
        string[] words = [typed.CommandResult.Command.Name, .. arguments, .. options.Select(option => $"--{option.Name}={option.Value}")];
        var completed = typed.RootCommandResult.Command.Parse(words, typed.Configuration);
        if (completed.Errors is [var error, ..]) throw new InputException($"{folder.Combine(ResultsLayout.Options)}: {error.Message}");
        return completed;
    }

    // Compares names and values, so an option that is given with a different value is also returned. Comparing the cells of the CSV rows
    // makes different spellings of the same path equal.
    private IEnumerable<StoredOption> RememberedButNotIn(StoredOption[] given) =>
        Remembered.Where(option => !given.Any(other => other.CellsIn(folder).SequenceEqual(option.CellsIn(folder))));

    private void PrintIfAny(IEnumerable<StoredOption> options, Func<string, string> sentence)
    {
        StoredOption[] mentioned = [.. options.Where(option => !IsQuiet || !WithoutEffectOnScores.Contains(option.Name))];
        if (mentioned.Length > 0) context.Print(sentence(Format(mentioned)));
    }

    private bool IsFileGone(StoredOption option) =>
        option.Path is { } path && $"--{option.Name}" != Output?.Name && !Path.Exists(path);

    // Converts the wanted arguments and options of a command line to their stored form, with one entry for each value. Options that the
    // user did not give ("implicit" results, which hold defaults) are left out.
    private IEnumerable<StoredOption> ValuesIn(ParseResult parsed, IEnumerable<Symbol> wanted) =>
        from symbol in wanted
        let result = parsed.GetResult(symbol)
        where result is ArgumentResult or OptionResult { Implicit: false }
        from value in ValuesToStore(result)
        let path = context.PathOf(value)
        let isPath = paths.Contains(symbol) || (symbol == TextOrFile && File.Exists(path))
        select new StoredOption(NameOf(symbol), value, isPath ? path : null);
}
