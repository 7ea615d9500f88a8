using System.Globalization;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing;

/// <summary>The settings with which a student can change what <c>dotnet test</c> runs, such as only one part of a lab, or fewer
/// trials.</summary>
/// <remarks>They come from environment variables and from the test parameters in the repository's <c>.runsettings</c>. If both have a
/// setting, the variable wins.</remarks>
/// <param name="Trials">The number of trials for each scenario; null for the number in lab.json.</param>
/// <param name="Seed">The base seed, from which the seeds of all trials are derived; null for the lab's default.</param>
/// <param name="TimeLimit">The wall-clock time after which a trial is abandoned.</param>
internal sealed record SuiteSettings(int? Trials, ulong? Seed, TimeSpan TimeLimit)
{
    /// <summary>The letter of the only part to run; null for all parts.</summary>
    public string? Part { get; private init; }

    /// <summary>Where <see cref="Trials"/> came from, for messages, such as <c>LABS_TRIALS</c>; null if it isn't set.</summary>
    public string? TrialsSource { get; private init; }

    /// <summary>A sentence such as <c>LABS_TRIALS is 5</c> for each setting that is in effect, to remind the student that the run differs
    /// from grading.</summary>
    public IReadOnlyList<string> Reminders { get; private init; } = [];

    /// <exception cref="FormatException">A setting has an invalid value.</exception>
    public static SuiteSettings FromEnvironment()
    {
        var part = Parameter("Part");
        var trials = Variable("LABS_TRIALS") ?? TrialsParameter();
        var seed = Variable("LABS_SEED") ?? Parameter("Seed");
        var seconds = Variable("LABS_TIME_LIMIT");
        var timeLimit = seconds is null ? TimeLimits.TrialInTests : TimeSpan.FromSeconds(seconds.AsCount());
        return new SuiteSettings(trials?.AsCount(), seed?.AsSeed(), timeLimit)
        {
            Part = part?.AsPart(),
            TrialsSource = trials?.Name,
            Reminders = [.. new[] { part, trials, seed, seconds }.OfType<Setting>().Select(setting => $"{setting.Name} is {setting.Text}")],
        };
    }

    /// <summary>Checks that a lab has the chosen part. All labs share one <c>.runsettings</c>, so the file may still name a part of the lab
    /// that the student worked on before.</summary>
    /// <exception cref="FormatException">The lab lacks that part.</exception>
    public void CheckPart(Suite suite)
    {
        string[] parts = [.. suite.Lab.Parts.Select(part => part.Name).Union(suite.Scenarios.Select(scenario => scenario.Part))];
        if (Part is null || parts.Contains(Part))
            return;
        throw new FormatException(
            $"Part in .runsettings is '{Part}', but {suite.Lab.Name} has no such part; write {string.Join(", ", parts)}, or nothing.");
    }

    /// <summary>Whether a scenario is skipped because it isn't in the chosen part. A trial that the student has saved as a test of
    /// their own always runs.</summary>
    public bool Skips(Scenario scenario) => Part is not null && scenario.Part != Part && scenario is not { IsMine: true, Plan: not null };

    // A script may pass 0 to mean "the number in lab.json", so 0 counts as not set.
    private static Setting? TrialsParameter() => Parameter("Trials") is { Text: not "0" } trials ? trials : null;

    private static Setting? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? new(name, text) : null;

    private static Setting? Parameter(string name) =>
        TestContext.Parameters.Get(name)?.Trim() is { Length: > 0 } text ? new($"{name} in .runsettings", text) : null;

    // An unparsed value. Name says where the value came from, so that an error message can tell the student what to change.
    private sealed record Setting(string Name, string Text)
    {
        public int AsCount() => int.TryParse(Text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0
            ? count
            : throw new FormatException($"{Name} is '{Text}'; it must be a whole number, at least 1.");

        public string AsPart() => Text is [var letter] && char.IsAsciiLetter(letter)
            ? Text.ToUpperInvariant()
            : throw new FormatException($"{Name} is '{Text}'; write the letter of one part, or nothing for all parts.");

        public ulong AsSeed()
        {
            try
            {
                return Seeds.Parse(Text);
            }
            catch (FormatException error)
            {
                throw new FormatException($"{Name}: {error.Message}", error);
            }
        }
    }
}
