using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Classes;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Completes a command line with the options that its output folder remembers.</summary>
/// <remarks>The remembered options are added to the command line, which is then parsed again. So a stored value passes the same checks as a
/// typed one. A command calls <see cref="Complete"/>, or <see cref="TellDropped"/> if it uses the line as it is, and later
/// <see cref="Save"/>. Of the remembered options, those are <i>kept</i> that the user has neither given again nor switched off.</remarks>
/// <param name="symbols">The arguments and options that the folder remembers.</param>
/// <param name="paths">Those of them that always name a file or folder.</param>
internal sealed class KeptOptions(CommandContext context, UserPath folder, IReadOnlyList<Symbol> symbols, IReadOnlyList<Symbol> paths)
{
    // An option is forgotten together with the one that it needs. Here and in the stored file, names have no dashes in front.
    private static readonly Dictionary<string, string> Prerequisites = new()
    {
        ["roster-column"] = "roster",
        ["roster-sheet"] = "roster",
        ["grade-column"] = "grade-file",
    };

    // A quiet run doesn't mention these.
    private static readonly string[] WithoutEffectOnScores = ["feedback", "require-isolation"];

    private readonly StoredOption[] _remembered = [.. StoredOption.ReadAll(folder, symbols.Select(NameOf))];

    /// <summary>The option whose value is a path only if such a file exists; null for none.</summary>
    public Option? TextOrFile { get; init; }

    /// <summary>The option whose path needn't exist, because the command creates it; null for none.</summary>
    public Option? Output { get; init; }

    /// <summary>Whether to name only the options that can change scores.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>The options that the folder remembers, without the arguments.</summary>
    public IEnumerable<StoredOption> Remembered => _remembered.Where(option => OptionNames.Contains(option.Name));

    private IEnumerable<string> OptionNames => symbols.OfType<Option>().Select(NameOf);

    /// <summary>Creates the option that switches off a remembered one.</summary>
    public static Option<string[]> Forget() => Inputs.Values(
        "--forget", "OPTION", "Switch off an option that the folder remembers, as in --forget grade-file; can be repeated");

    /// <summary>Returns the remembered value of an argument; null if there is none.</summary>
    public string? ValueOf(Argument argument) => _remembered.FirstOrDefault(option => option.Name == argument.Name)?.Value;

    /// <summary>Adds the remembered options that are neither given nor switched off, and says which they are.</summary>
    /// <remarks>For example, a folder remembers <c>--roster</c> and <c>--deadline</c>. A line with a new deadline keeps the roster. One
    /// with <c>--forget roster</c> keeps the deadline.</remarks>
    /// <param name="parsed">The command line as the user typed it.</param>
    /// <param name="arguments">The words that replace its arguments.</param>
    /// <param name="forget">The names of the options to switch off.</param>
    /// <exception cref="InputException">A name or a remembered value is wrong.</exception>
    public ParseResult Complete(ParseResult parsed, IEnumerable<string> arguments, IEnumerable<string> forget)
    {
        string[] forgotten = CheckedNames(forget);
        StoredOption[] given = [.. ValuesIn(parsed, parsed.CommandResult.Command.Options)];
        StoredOption[] kept = [.. Remembered.Where(option => IsKept(option.Name, given, forgotten))];
        if (kept.FirstOrDefault(IsFileGone) is { } missing)
            throw new InputException($"{folder} remembers {Show([missing])}, but that file is gone; name it with --{missing.Name} FILE, or add --forget {missing.Name}");

        var completed = ParseAgain(parsed, arguments, [.. given, .. kept]);
        PrintIfAny(kept, shown => $"Kept from the last run: {shown} (--forget OPTION switches one off).");
        PrintIfAny(
            RememberedButNotIn(given).Except(kept),
            shown => $"These options of the last run were changed or switched off: {shown}.");
        return completed;
    }

    /// <summary>Names the remembered options that a command line lacks, if that line is used as it is.</summary>
    public void TellDropped(ParseResult parsed) => PrintIfAny(
        RememberedButNotIn([.. ValuesIn(parsed, symbols)]),
        shown => $"This run has only the options that you gave it. These options of the last run don't apply: {shown}.");

    /// <summary>Stores the options of a completed command line in the folder, unless they are the ones that it remembered.</summary>
    /// <remarks>Shards share their folder, and one that changes no option must not undo the change of another.</remarks>
    public void Save(ParseResult completed)
    {
        StoredOption[] options = [.. ValuesIn(completed, symbols).OrderBy(option => option.Name, StringComparer.Ordinal)];
        bool isSame = options.SelectMany(one => one.CellsIn(folder)).SequenceEqual(_remembered.SelectMany(one => one.CellsIn(folder)));
        if (!isSame || options.Length == 0) StoredOption.WriteAll(folder, options);
    }

    /// <summary>Lists the options of a command line that the folder would remember.</summary>
    public IReadOnlyList<StoredOption> GivenIn(ParseResult parsed) => [.. ValuesIn(parsed, symbols.OfType<Option>())];

    /// <summary>Returns the option without which another one has no meaning; for most options, that is the option itself.</summary>
    public static string PrerequisiteOf(string name) => Prerequisites.GetValueOrDefault(name, name);

    /// <summary>Writes options as a user would type them.</summary>
    public static string Show(IEnumerable<StoredOption> options) =>
        string.Join(' ', options.Select(option => $"--{option.Name} {ShellWord.Quote(PlainText.Line(option.Value))}"));

    private static string NameOf(Symbol symbol) => symbol.Name.TrimStart('-');

    private static bool IsKept(string name, StoredOption[] given, string[] forgotten)
    {
        bool isForgotten = forgotten.Contains(name) || forgotten.Contains(PrerequisiteOf(name));
        return !isForgotten && !given.Any(option => option.Name == name);
    }

    private static IEnumerable<string> ValuesToStore(SymbolResult result)
    {
        // Only --seed has this type. It is stored as a number, because the word 'random' would draw another seed in each run.
        if (result is OptionResult { Option: Option<ulong?> seed }) return [Seeds.Format(result.GetValue(seed)!.Value)];
        // A path into a lab, such as '.', may name another lab or none when the command is resumed elsewhere.
        if (result is ArgumentResult { Argument: Argument<string> argument, Tokens.Count: 1 }) return [result.GetRequiredValue(argument)];
        // A flag that is given without a value is stored as "true".
        return result.Tokens.Select(token => token.Value).DefaultIfEmpty("true");
    }

    private string[] CheckedNames(IEnumerable<string> forget)
    {
        string[] names = [.. forget.Select(name => name.TrimStart('-'))];
        if (names.Except(OptionNames).FirstOrDefault() is { } unknown)
            throw new InputException($"--forget {unknown}: a folder remembers no such option; {Nearest.Hint(unknown, OptionNames)}");

        return names;
    }

    // The typed line has no errors, so any error here is in the folder's file.
    private ParseResult ParseAgain(ParseResult typed, IEnumerable<string> arguments, StoredOption[] options)
    {
        string[] words = [typed.CommandResult.Command.Name, .. arguments, .. options.Select(option => $"--{option.Name}={option.Value}")];
        var completed = typed.RootCommandResult.Command.Parse(words, typed.Configuration);
        if (completed.Errors is [var error, ..]) throw new InputException($"{folder.Combine(ResultsLayout.Options)}: {error.Message}");
        return completed;
    }

    // An option that is given with another value counts as missing.
    private IEnumerable<StoredOption> RememberedButNotIn(StoredOption[] given) =>
        Remembered.Where(option => !given.Any(other => other.CellsIn(folder).SequenceEqual(option.CellsIn(folder))));

    private void PrintIfAny(IEnumerable<StoredOption> options, Func<string, string> sentence)
    {
        StoredOption[] mentioned = [.. options.Where(option => !IsQuiet || !WithoutEffectOnScores.Contains(option.Name))];
        if (mentioned.Length > 0) context.Print(sentence(Show(mentioned)));
    }

    private bool IsFileGone(StoredOption option) =>
        option.Path is { } path && $"--{option.Name}" != Output?.Name && !Path.Exists(path);

    // Lists what a command line has for some symbols, with one entry for each value. Options that are not given are left out.
    private IEnumerable<StoredOption> ValuesIn(ParseResult parsed, IEnumerable<Symbol> wanted) =>
        from symbol in wanted
        let result = parsed.GetResult(symbol)
        where result is ArgumentResult or OptionResult { Implicit: false }
        from value in ValuesToStore(result)
        let path = context.PathOf(value)
        let isPath = paths.Contains(symbol) || (symbol == TextOrFile && File.Exists(path))
        select new StoredOption(NameOf(symbol), value, isPath ? path : null);
}
