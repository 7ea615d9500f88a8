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
    private const int FramesMax = 4;

    /// <summary>Finds the submission's innermost frame that has a line number; <see langword="null"/> if there is none.</summary>
    /// <param name="stackTrace">A stack trace, as .NET writes it.</param>
    public static CodePlace? In(string stackTrace) => WithCallersIn(stackTrace).FirstOrDefault();

    /// <summary>Finds up to four different frames of the submission that have line numbers, the innermost first.</summary>
    /// <param name="stackTrace">A stack trace, as .NET writes it.</param>
    public static IEnumerable<CodePlace> WithCallersIn(string stackTrace)
    {
        ArgumentNullException.ThrowIfNull(stackTrace);
        return stackTrace.Split('\n').Where(StudentFrames.Has).Select(line => Frame().Match(line)).Where(match => match.Success)
            .Select(Of).Where(place => !LabFile().IsMatch(place.File)).DistinctBy(place => (place.File, place.Line)).Take(FramesMax);
    }

    /// <summary>Formats the place as <c>FILE:LINE in METHOD</c>.</summary>
    public override string ToString() => $"{File}:{Line} in {Method}";

    private static CodePlace Of(Match frame) => new(
        frame.Groups["file"].Value,
        int.Parse(frame.Groups["line"].Value, CultureInfo.InvariantCulture),
        NameInSource(frame.Groups["method"].Value));

    // The compiler moves lambdas and local functions: 'Raft.<>c.<Start>b__7_0' is a part of Raft.Start.
    private static string NameInSource(string method)
    {
        string[] names = MarkOfConstructor().Replace(InterfaceName().Replace(method, ""), "").Split('.', '+');
        int generated = Array.FindIndex(names, name => name.StartsWith('<'));
        if (generated < 1)
            return string.Join('.', names.TakeLast(2));
        string? owner = names[generated..].Select(name => name.TrimStart('<').Split('>')[0]).FirstOrDefault(name => name.Length > 0);
        return $"{names[generated - 1]}.{owner}";
    }

    // The interface of an explicit implementation, in a name that the compiler has generated.
    [GeneratedRegex(@"(?<=<)(?:\w+[.-])+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex InterfaceName();

    // The dot of '.ctor' or '.cctor'. In the name of a generated class, the compiler writes it as a hyphen.
    [GeneratedRegex(@"[.-](?=c?ctor\b)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MarkOfConstructor();

    // A file of a lab's contract or suite.
    [GeneratedRegex(@"\blabs[/\\][\w-]+[/\\](?:api|tests)(?:[/\\][^/\\]+){1,2}\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LabFile();

    [GeneratedRegex(@"^\s*at (?<method>[^\s(]+).*? in (?<file>.+):line (?<line>[0-9]{1,9})\s*$",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Frame();
}
