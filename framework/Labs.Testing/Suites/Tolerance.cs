using System.Globalization;

namespace Labs.Testing;

/// <summary>The share of a scenario's trials that may fail by being too slow, or by using too many messages or bytes, before the scenario's
/// points are lost.</summary>
/// <remarks>Even correct code can be unlucky in these ways, whereas a wrong answer is never tolerated. The share is kept as a fraction to
/// avoid floating-point errors.</remarks>
/// <param name="Failures">The numerator.</param>
/// <param name="Trials">The denominator, which must be positive.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Tolerance(int Failures, int Trials)
{
    /// <summary>No failure is allowed, as in a student's own tests.</summary>
    internal static Tolerance None { get; } = new(0, 1);

    /// <summary>One in a hundred.</summary>
    public static Tolerance Default { get; } = new(1, 100);

    /// <summary>Returns how many of the given trials may fail, rounded down: <c>1/100</c> allows one failure in 100 trials, but none in
    /// 99.</summary>
    public long Most(long trials) => trials * Failures / Trials;

    /// <summary>Returns how many trials of a randomized scenario may be <i>unchecked</i>: one in twenty, rounded up, but never
    /// all.</summary>
    /// <remarks>A trial is unchecked if a limit stops it before it has passed or failed. This allowance is separate from that for
    /// failures.</remarks>
    internal static long UncheckedMax(long trials) => trials > 1 ? (long)Math.Ceiling(trials / 20m) : 0;

    /// <summary>Parses a fraction such as <c>1/100</c>, which must be at least 0 and less than 1.</summary>
    public static bool TryParse(string text, out Tolerance tolerance)
    {
        ArgumentNullException.ThrowIfNull(text);
        tolerance = Default;
        string[] halves = text.Split('/');
        if (halves.Length != 2
            || !int.TryParse(halves[0], NumberStyles.None, CultureInfo.InvariantCulture, out int failures)
            || !int.TryParse(halves[1], NumberStyles.None, CultureInfo.InvariantCulture, out int trials)
            || failures >= trials)
        {
            return false;
        }

        tolerance = new(failures, trials);
        return true;
    }

    /// <summary>The fraction, as in <c>1/100</c>.</summary>
    public override string ToString() => $"{Failures}/{Trials}";
}
