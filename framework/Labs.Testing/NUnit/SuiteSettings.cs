using System.Globalization;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing;

/// <summary>The settings for a suite under <c>dotnet test</c>, from environment variables or else from <c>.runsettings</c>.</summary>
/// <param name="Trials">The number of trials for each scenario; null for the number in lab.json.</param>
/// <param name="Seed">The base seed; null for the lab's default.</param>
/// <param name="TimeLimit">The wall-clock time after which a trial is abandoned.</param>
internal sealed record SuiteSettings(int? Trials, ulong? Seed, TimeSpan TimeLimit)
{
    /// <exception cref="FormatException">A setting has an invalid value.</exception>
    public static SuiteSettings FromEnvironment() => new(
        Trials: (Variable("LABS_TRIALS") ?? TrialsParameter())?.AsCount(),
        Seed: (Variable("LABS_SEED") ?? Parameter("Seed"))?.AsSeed(),
        TimeLimit: Variable("LABS_TIME_LIMIT") is { } seconds ? TimeSpan.FromSeconds(seconds.AsCount()) : TimeLimits.TrialInTests);

    /// <summary>Returns the letter of the only part to run; null for all parts.</summary>
    /// <exception cref="FormatException">The setting has an invalid value.</exception>
    public static string? ChosenPart() => Parameter("Part")?.AsPart();

    // A script may pass 0 for the number in lab.json.
    private static Setting? TrialsParameter() => Parameter("Trials") is { Text: not "0" } trials ? trials : null;

    private static Setting? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? new(name, text) : null;

    private static Setting? Parameter(string name) =>
        TestContext.Parameters.Get(name)?.Trim() is { Length: > 0 } text ? new($"{name} in .runsettings", text) : null;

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
