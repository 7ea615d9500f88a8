namespace Labs.Grader.Classes;

/// <summary>Sorts the releases of Labs by their numbers, so that 1.9.0 comes before 1.10.0.</summary>
internal static class ReleaseOrder
{
    /// <summary>The order. A text that is not a version comes first.</summary>
    public static readonly IComparer<string> OldestFirst = Comparer<string>.Create((one, other) => Parse(one).CompareTo(Parse(other)));

    private static Version Parse(string release) => Version.TryParse(release, out var version) ? version : new Version();
}
