using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Creates the command-line arguments and options (for System.CommandLine) that several commands share, so that each has the same
/// name, help text and validation everywhere.</summary>
/// <remarks>Each call returns a new object. A command keeps that object, and uses it to look up the value in the <see cref="ParseResult"/>.
/// Options with a single value have a nullable type, and null means that the user omitted the option. A default that a help text mentions
/// is therefore applied by the code that reads the value, and not by the parser.</remarks>
internal static class Inputs
{
    public const string EncodingName = "--encoding";

    /// <summary>Creates the argument that names a lab.</summary>
    /// <remarks>It also accepts a path into the lab's folder, which a shell can complete, and converts that path to the lab's
    /// name.</remarks>
    /// <param name="moreHelp">Text to append to the help, including any leading space or punctuation.</param>
    public static Argument<string> Lab(CommandContext context, string moreHelp = "", bool isOptional = false) => new("LAB")
    {
        Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
        Description = $"The name of the lab's folder in labs/, or a path into it{moreHelp}",
        CustomParser = result => LabPath.NameIn(result.Tokens[0].Value, context.Folder),
    };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>Creates an option that takes one string, shown in the help as <paramref name="valueName"/>.</summary>
    public static Option<string?> Value(string name, string valueName, string description) =>
        new(name) { HelpName = valueName, Description = description };

    /// <summary>Creates an option that takes a string and can be repeated.</summary>
    public static Option<string[]> Values(string name, string valueName, string description) =>
        new(name) { HelpName = valueName, Description = description };

    /// <summary>Creates the option for the encoding of input files that are not Unicode.</summary>
    /// <remarks>A command only has to list it, because <see cref="LabsCommand"/> finds the option by its name and applies the
    /// value.</remarks>
    public static Option<string?> Encoding() => Value(
        EncodingName,
        "NAME",
        "The encoding of tables, and of the names in a download, that are not UTF-8 and have no byte order mark, such as windows-1252 or gbk");

    /// <summary>Creates the option that replaces the solutions of earlier labs, on which a lab builds, with the test suite's fakes
    /// (<i>models</i>).</summary>
    public static Option<string[]> Models() => Values(
        "--with-model",
        "LAB",
        "Replace the solution of this earlier lab with the suite's stand-in for it, called a model; 'none' uses no model (default: "
        + "withModel in lab.json)");

    /// <summary>Reads the <see cref="Models"/> option.</summary>
    /// <returns>The labs to replace, which is an empty list for <c>none</c>. Null if the option was omitted, so that the lab's default
    /// applies.</returns>
    public static IReadOnlyList<string>? ModelsIn(ParseResult parsed, Option<string[]> option) => parsed.GetValue(option) switch
    {
        null or [] => null,
        [Testing.Lab.NoModel] => [],
        var labs => labs,
    };

    /// <summary>Creates the option for the degree of parallelism.</summary>
    /// <param name="things">Completes the help text "The number of ... at the same time".</param>
    public static Option<int?> Jobs(string things = "trials to run") =>
        Count("--jobs", $"The number of {things} at the same time (default: {DefaultJobs.Rule})", max: 1024);

    /// <summary>Returns the value of the <see cref="Jobs"/> option, or else the default for this machine.</summary>
    public static int JobsIn(ParseResult parsed, Option<int?> option) => parsed.GetValue(option) ?? DefaultJobs.OfMachine();

    /// <summary>Creates the option for a seed, whose value <c>random</c> yields a new seed each time a command line is parsed.</summary>
    public static Option<ulong?> Seed(string description) => Parsed<ulong?>("--seed", "0x..", description, text => Seeds.Parse(text));

    public static Option<string?> Release() => Parsed<string?>(
        "--release",
        "VERSION",
        "The version of Labs that recorded the trial; the command warns if the trial may have changed since",
        text => Testing.Release.IsVersion(text)
            ? text
            : throw new FormatException($"'{text}' is not a release of Labs; write a version such as {Testing.Release.Current}"));

    public static Option<string?> SeedSecret() => Value(
        "--seed-secret",
        "FILE",
        "Derive the trials' seeds from the secret in this file; students' reports then show no seeds and no commands to replay");

    public static Option<string?> Html() => Value("--html", "FILE", "Write a picture of the run to this file, to open in a browser");

    public static Option<bool> Mine() => Flag(
        "--mine", "Run only your own scenarios and .plan files, which are in labs/LAB/my-tests and give no points");

    public static Option<string?> Part() => Value("--part", "A,B", "Only these parts");

    public static Option<string?> ScenarioName(string description = "The scenario's name") => Value("--scenario", "NAME", description);

    public static Option<string[]> ScenarioPatterns() =>
        Values("--scenario", "PATTERN", "Only scenarios with this name; * matches any text, and needs quotation marks; can be repeated");

    /// <summary>Creates an option for a whole number from <paramref name="min"/> to <paramref name="max"/>, inclusive.</summary>
    public static Option<int?> Count(string name, string description, int max, int min = 1) => Parsed<int?>(name, "N", description, text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
            ? number
            : throw new FormatException($"'{text}' is not a valid number for {name}; write a whole number from {min} to {max}"));

    public static Option<int?> Trials() =>
        Count("--trials", "The number of trials for each scenario (default: the number in lab.json)", max: 1_000_000);

    public static Option<bool> RequireIsolation() => Flag(
        "--require-isolation",
        "Refuse to run unless this system supports the whole sandbox. Only the protections 'network' and 'reads' may be missing; see "
        + "grader/reference/limits.md");

    public static Option<bool> Quiet() => Flag("--quiet", "Print only the summary line");

    /// <summary>Creates the option that splits the work among N machines, and selects the I-th share for this machine.</summary>
    public static Option<Shard?> Shard(string description) => Parsed<Shard?>("--shard", "I/N", description, Grading.Shard.Parse);

    /// <summary>Creates <c>--time-limit</c>.</summary>
    /// <param name="defaultLimit">Only appears in the help, so the caller must apply it.</param>
    public static Option<TimeSpan?> TimeLimit(string description, TimeSpan defaultLimit) =>
        Seconds("--time-limit", $"{description}, in seconds (default: {defaultLimit.TotalSeconds})");

    /// <summary>Creates an option for a whole number of seconds, without a unit, up to one day.</summary>
    public static Option<TimeSpan?> Seconds(string name, string description) => Parsed<TimeSpan?>(name, "T", description, text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) && seconds is >= 1 and <= 86_400
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException($"'{text}' is not a valid time limit; write whole seconds from 1 to 86400"));

    /// <summary>Creates an option for a duration such as <c>90s</c>, <c>5m</c>, <c>1h</c>, or a bare number of seconds.</summary>
    public static Option<TimeSpan?> Duration(string name, string description, int hoursMax = 1) =>
        Parsed<TimeSpan?>(name, "T", description, text => ReadDuration(name, text, hoursMax));

    /// <summary>Returns the first of these options that appears on the command line; null if none does.</summary>
    public static Option? FirstGiven(ParseResult parsed, params IEnumerable<Option> options) =>
        // The parser also creates results for omitted options with default values, and marks them as Implicit.
        options.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false });

    /// <summary>Adds parse errors if a command line identifies a trial incompletely, for example with a seed but no scenario.</summary>
    /// <remarks>A command line must give the lab and one of <paramref name="files"/>, or the lab and all of <paramref name="needed"/>, or
    /// none of these options.</remarks>
    /// <param name="files">The options that name a file with a saved trial.</param>
    /// <param name="needed">The options that identify a trial without a file, such as the scenario and the seed.</param>
    public static void RequireTrial(CommandResult result, Argument lab, Option[] files, params Option[] needed)
    {
        // Giving none of these options is valid. The command then uses the failure that was shown last.
        if (files.Concat(needed).All(option => result.GetResult(option) is null)) return;
        if (result.GetResult(lab) is not { Tokens.Count: > 0 }) result.AddError("The lab is missing; write its name after the command.");
        if (files.Any(file => result.GetResult(file) is not null)) return;
        foreach (var option in needed.Where(option => result.GetResult(option) is null))
            result.AddError($"Option '{option.Name}' is required unless you give a {string.Join(" or a ", files.Select(file => file.Name))}.");
    }

    private static TimeSpan ReadDuration(string name, string text, int hoursMax)
    {
        var (number, secondsPerUnit) = text switch
        {
            [.. var count, 's'] => (count, 1),
            [.. var count, 'm'] => (count, 60),
            [.. var count, 'h'] => (count, 3600),
            _ => (text, 1),
        };
        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int value)
            && value >= 1 && value <= hoursMax * 3600 / secondsPerUnit
            ? TimeSpan.FromSeconds(value * secondsPerUnit)
            : throw new FormatException($"'{text}' is not a valid time for {name}; write whole seconds or minutes up to {(hoursMax == 1 ? "60m" : $"{hoursMax}h")}, such as 60, 60s or 5m");
    }

    // Creates an option with a custom parser. To reject a value, "parse" throws a FormatException, whose message is shown to the user.
    private static Option<T> Parsed<T>(string name, string valueName, string description, Func<string, T> parse) =>
        new(name) { HelpName = valueName, Description = description, CustomParser = result => Read(result, parse) };

    private static T? Read<T>(ArgumentResult result, Func<string, T> parse)
    {
        try
        {
            return parse(result.Tokens[0].Value);
        }
        catch (FormatException error)
        {
            result.AddError(error.Message);
            return default;
        }
    }
}
