namespace Labs.Simulation;

/// <summary>A planned crash at a future effect of a node.</summary>
internal sealed class PlannedCrash(EffectKind? kind, int ordinal, Boundary boundary)
{
    private int _left = ordinal;

    public TaskCompletionSource Happened { get; } = new();

    /// <summary>Describes the moment of the crash, such as 'before its 3rd save, counted from now'.</summary>
    public static string Describe(EffectKind? kind, int ordinal, Boundary boundary)
    {
        var suffix = (ordinal % 100) is 11 or 12 or 13 ? "th" : (ordinal % 10) switch { 1 => "st", 2 => "nd", 3 => "rd", _ => "th" };
        var effect = kind?.ToString().ToLowerInvariant() ?? "effect";
        return $"{(boundary == Boundary.Before ? "before" : "after")} its {ordinal}{suffix} {effect}, counted from now";
    }

    /// <summary>Counts an effect, and returns whether the crash happens on this side of it.</summary>
    public bool Meets(EffectKind effect, Boundary side)
    {
        if (kind is { } wanted && wanted != effect)
            return false;
        if (side == Boundary.Before)
            _left--;
        return _left == 0 && side == boundary;
    }
}
