using System.Globalization;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing;

/// <summary>The settings for a suite under <c>dotnet test</c>, from environment variables.</summary>
/// <param name="Trials">The number of trials for each scenario; null for the number in lab.json.</param>
/// <param name="Seed">The base seed; null for the lab's default.</param>
/// <param name="TimeLimit">The wall-clock time after which a trial is abandoned.</param>
internal sealed record SuiteSettings(int? Trials, ulong? Seed, TimeSpan TimeLimit)
{
    /// <exception cref="FormatException">A variable has an invalid value.</exception>
    public static SuiteSettings FromEnvironment() => new(
        Trials: ReadCount("LABS_TRIALS") ?? (TestContext.Parameters.Get("Trials", 0) is > 0 and var trials ? trials : null),
        Seed: Read("LABS_SEED") is { } seed ? Seeds.Parse(seed) : null,
        TimeLimit: ReadCount("LABS_TIME_LIMIT") is { } seconds ? TimeSpan.FromSeconds(seconds) : TimeLimits.TrialInTests);

    private static string? Read(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text : null;

    private static int? ReadCount(string name)
    {
        if (Read(name) is not { } text)
            return null;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0
            ? count
            : throw new FormatException($"{name} is '{text}'; it must be a whole number, at least 1.");
    }
}
