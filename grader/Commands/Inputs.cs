using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Arguments and options that several commands share, with their error messages.</summary>
internal static class Inputs
{
    public const string EncodingName = "--encoding";

    /// <summary>Creates the argument for a lab: its name or a path in its folder, which is easier to complete in a shell.</summary>
    public static Argument<string> Lab(CommandContext context, string moreHelp = "", bool isOptional = false) => new("LAB")
    {
        Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
        Description = $"The name of the lab's folder in labs/, or a path into it{moreHelp}",
        CustomParser = result => LabPath.NameIn(result.Tokens[0].Value, context.Folder),
    };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>Creates an option with a text, which the help calls <paramref name="valueName"/>.</summary>
    public static Option<string?> Value(string name, string valueName, string description, params string[] aliases) =>
        new(name, aliases) { HelpName = valueName, Description = description };

    /// <summary>Creates an option with a text that can be repeated.</summary>
    public static Option<string[]> Values(string name, string valueName, string description) =>
        new(name) { HelpName = valueName, Description = description };

    /// <summary>Creates the option for files that are not Unicode. <see cref="LabsCommand"/> reads its value.</summary>
    public static Option<string?> Encoding() => Value(
        EncodingName,
        "NAME",
        "The encoding of tables, and of the names in a download, that are not UTF-8 and have no byte order mark, such as windows-1252 or gbk");

    /// <summary>Creates the option that replaces lower labs with the suite's models.</summary>
    public static Option<string[]> Models() => Values(
        "--with-model",
        "LAB",
        "Replace the solution of this earlier lab with the suite's stand-in for it, called a model; 'none' uses no model (default: "
        + "withModel in lab.json)");

    /// <summary>Returns the labs after <see cref="Models"/>; null if the option is not given.</summary>
    public static IReadOnlyList<string>? ModelsIn(ParseResult parsed, Option<string[]> option) => parsed.GetValue(option) switch
    {
        null or [] => null,
        [Testing.Lab.NoModel] => [],
        var labs => labs,
    };

    /// <summary>Creates the option for the number of things to do at once, such as <c>trials to run</c>.</summary>
    public static Option<int?> Jobs(string things = "trials to run") =>
        Count("--jobs", $"The number of {things} at the same time (default: {DefaultJobs.Rule})", 1024);

    /// <summary>Returns the number after <see cref="Jobs"/>, or else the default for this machine.</summary>
    public static int JobsIn(ParseResult parsed, Option<int?> option) => parsed.GetValue(option) ?? DefaultJobs.OfMachine();

    public static Option<ulong?> Seed(string description) => Parsed<ulong?>("--seed", "0x..", description, text => Seeds.Parse(text));

    /// <summary>Creates the option for the release that recorded a trial.</summary>
    public static Option<string?> Release() => Parsed<string?>(
        "--release",
        "VERSION",
        "The version of Labs that recorded the trial; the command warns if the trial may have changed since",
        text => Testing.Release.IsVersion(text)
            ? text
            : throw new FormatException($"'{text}' is not a release of Labs; write a version such as {Testing.Release.Current}"));

    /// <summary>Creates the option for the file with the secret of a class, from which the seeds are derived.</summary>
    public static Option<string?> SeedSecret() => Value(
        "--seed-secret",
        "FILE",
        "Derive the trials' seeds from the secret in this file; students' reports then show no seeds and no commands to replay");

    /// <summary>Creates the option for the HTML file with the picture of a run.</summary>
    public static Option<string?> Html() => Value("--html", "FILE", "Write a picture of the run to this file, to open in a browser");

    public static Option<bool> Mine() => Flag(
        "--mine", "Run only your own scenarios and .plan files, which are in labs/LAB/my-tests and give no points");

    public static Option<string?> Part() => Value("--part", "A,B", "Only these parts");

    public static Option<string?> ScenarioName(string description = "The scenario's name") => Value("--scenario", "NAME", description);

    /// <summary>Creates the option for patterns of the names of the scenarios to run.</summary>
    public static Option<string[]> ScenarioPatterns() =>
        Values("--scenario", "PATTERN", "Only scenarios with this name; * matches any text, and needs quotation marks; can be repeated");

    /// <summary>Creates an option for a whole number.</summary>
    public static Option<int?> Count(string name, string description, int max, int min = 1) => Parsed<int?>(name, "N", description, text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
            ? number
            : throw new FormatException($"'{text}' is not a valid number for {name}; write a whole number from {min} to {max}"));

    public static Option<int?> Trials() =>
        Count("--trials", "The number of trials for each scenario (default: the number in lab.json)", 1_000_000);

    /// <summary>Creates the option that refuses to run a submission if a part of the sandbox is missing.</summary>
    public static Option<bool> RequireIsolation() => Flag(
        "--require-isolation",
        "Refuse to run unless this system supports the whole sandbox. Only the protections 'network' and 'reads' may be missing; see "
        + "grader/reference/limits.md");

    public static Option<bool> Quiet() => Flag("--quiet", "Print only the summary line");

    public static Option<Shard?> Shard(string description) => Parsed<Shard?>("--shard", "I/N", description, Grading.Shard.Parse);

    public static Option<TimeSpan?> TimeLimit(string description, TimeSpan defaultLimit) =>
        Seconds("--time-limit", $"{description}, in seconds (default: {defaultLimit.TotalSeconds})");

    public static Option<TimeSpan?> Seconds(string name, string description) => Parsed<TimeSpan?>(name, "T", description, text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) && seconds is >= 1 and <= 86_400
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException($"'{text}' is not a valid time limit; write whole seconds from 1 to 86400"));

    public static Option<TimeSpan?> Duration(string name, string description, int hoursMax = 1) =>
        Parsed<TimeSpan?>(name, "T", description, text => ReadDuration(name, text, hoursMax));

    /// <summary>Returns the first of these options that the user has given; null if there is none.</summary>
    public static Option? FirstGiven(ParseResult parsed, params IEnumerable<Option> options) =>
        options.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false });

    /// <summary>Demands the options that name a trial, unless a file names it.</summary>
    public static void RequireTrial(CommandResult result, Argument lab, Option[] files, params Option[] needed)
    {
        // Without any of these options, the command takes the last failure.
        if (files.Concat(needed).All(option => result.GetResult(option) is null)) return;
        if (result.GetResult(lab) is not { Tokens.Count: > 0 }) result.AddError("The lab is missing; write its name after the command.");
        if (files.Any(file => result.GetResult(file) is not null)) return;
        foreach (var option in needed.Where(option => result.GetResult(option) is null))
            result.AddError($"Option '{option.Name}' is required unless you give a {string.Join(" or a ", files.Select(file => file.Name))}.");
    }

    private static TimeSpan ReadDuration(string name, string text, int hoursMax)
    {
        var (number, unit) = text switch
        {
            [.. var count, 's'] => (count, 1),
            [.. var count, 'm'] => (count, 60),
            [.. var count, 'h'] => (count, 3600),
            _ => (text, 1),
        };
        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int value)
            && value >= 1 && value <= hoursMax * 3600 / unit
            ? TimeSpan.FromSeconds(value * unit)
            : throw new FormatException($"'{text}' is not a valid time for {name}; write whole seconds or minutes up to {(hoursMax == 1 ? "60m" : $"{hoursMax}h")}, such as 60, 60s or 5m");
    }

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
