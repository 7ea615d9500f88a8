using System.Globalization;

namespace Labs.Testing;

/// <summary>The share of a scenario's trials that may fail with a liveness or budget failure before the points are lost. It is a
/// fraction, so that nothing is rounded.</summary>
/// <param name="Failures">The numerator.</param>
/// <param name="Trials">The denominator; positive.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Tolerance(int Failures, int Trials)
{
    /// <summary>No failure is allowed, as in a student's own tests.</summary>
    internal static Tolerance None { get; } = new(0, 1);

    /// <summary>One in a hundred.</summary>
    public static Tolerance Default { get; } = new(1, 100);

    /// <summary>Returns the largest number of tolerated failures.</summary>
    public long Most(long trials) => trials * Failures / Trials;

    /// <summary>Returns how many trials of a search may stay unchecked: one in twenty, rounded up, but never all.</summary>
    internal static long UncheckedMax(long trials) => trials > 1 ? (long)Math.Ceiling(trials / 20m) : 0;

    /// <summary>Reads a fraction such as <c>1/100</c>, from 0 to less than 1.</summary>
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
