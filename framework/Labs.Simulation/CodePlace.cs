using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Simulation;

/// <summary>The place in a submission's code at which a run failed.</summary>
/// <param name="File">The file's path, as the compiler was given it.</param>
/// <param name="Line">The line's number, from 1.</param>
/// <param name="Method">The method with its type, such as <c>Server.Start</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record CodePlace(string File, int Line, string Method)
{
    /// <summary>Finds the submission's innermost frame that has a line number; <see langword="null"/> if there is none.</summary>
    /// <param name="stackTrace">A stack trace, as .NET writes it.</param>
    public static CodePlace? In(string stackTrace)
    {
        ArgumentNullException.ThrowIfNull(stackTrace);
        var frame = stackTrace.Split('\n').Where(StudentFrames.Has).Select(line => Frame().Match(line))
            .FirstOrDefault(match => match.Success);
        return frame is null ? null : new CodePlace(
            frame.Groups["file"].Value,
            int.Parse(frame.Groups["line"].Value, CultureInfo.InvariantCulture),
            string.Join('.', frame.Groups["method"].Value.Split('.').TakeLast(2)));
    }

    /// <summary>Formats the place as <c>FILE:LINE in METHOD</c>.</summary>
    public override string ToString() => $"{File}:{Line} in {Method}";

    [GeneratedRegex(@"^\s*at (?<method>[^\s(]+).* in (?<file>.+):line (?<line>[0-9]{1,9})\s*$",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Frame();
}
