using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Simulation;

/// <summary>A place in a submission's code, parsed from the stack trace of a failure, so that a report can point the student to
/// it.</summary>
/// <remarks>A failure keeps its stack trace only as text, so the frames are found with regular expressions. Compiler-generated names are
/// translated back to the method that the student wrote.</remarks>
/// <param name="File">The file's path, as it was passed to the compiler.</param>
/// <param name="Line">The line number, starting at 1.</param>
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
        // IsStudentFrame rejects the namespaces of .NET, Labs and the tests, but lets some of the lab's own code through. LabFile rejects
        // that code by its path.
        return stackTrace.Split('\n').Where(StudentFrames.IsStudentFrame).Select(line => Frame().Match(line)).Where(match => match.Success)
            .Select(FromFrame).Where(place => !LabFile().IsMatch(place.File)).DistinctBy(place => (place.File, place.Line))
            .Take(FramesMax);
    }

    /// <summary>Formats the place as <c>FILE:LINE in METHOD</c>.</summary>
    public override string ToString() => $"{File}:{Line} in {Method}";

    private static CodePlace FromFrame(Match frame) => new(
        frame.Groups["file"].Value,
        int.Parse(frame.Groups["line"].Value, CultureInfo.InvariantCulture),
        NameInSource(frame.Groups["method"].Value));

    // Reduces a frame's method to 'Type.Method'. The compiler moves lambdas, local functions and async bodies into generated members, whose
    // names have the original method in angle brackets: 'Toy.Server.<>c.<Start>b__7_0' becomes 'Server.Start'.
    private static string NameInSource(string method)
    {
        string[] names = ConstructorDot().Replace(InterfacePrefix().Replace(method, ""), "").Split('.', '+');
        int firstGenerated = Array.FindIndex(names, name => name.StartsWith('<'));
        if (firstGenerated < 1)
            return string.Join('.', names.TakeLast(2));
        // Take the first name in angle brackets that isn't empty. The class that holds lambdas, '<>c', has none.
        string? sourceMethod = names[firstGenerated..].Select(name => name.TrimStart('<').Split('>')[0])
            .FirstOrDefault(name => name.Length > 0);
        return $"{names[firstGenerated - 1]}.{sourceMethod}";
    }

    // Matches the interface of an explicit implementation inside a generated name, such as 'Toy.IServer.' in '<Toy.IServer.Vote>b__7_0'.
    // Its dots would be mistaken for separators. In the name of a generated class, the compiler writes these dots as hyphens.
    [GeneratedRegex(@"(?<=<)(?:\w+[.-])+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex InterfacePrefix();

    // Matches the leading dot of '.ctor' or '.cctor', which would be mistaken for a separator. In a generated class's name, it is a hyphen.
    [GeneratedRegex(@"[.-](?=c?ctor\b)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ConstructorDot();

    // Matches a file of a lab's interfaces or tests: one in labs/NAME/api or labs/NAME/tests, or in a direct subfolder of these.
    [GeneratedRegex(@"\blabs[/\\][\w-]+[/\\](?:api|tests)(?:[/\\][^/\\]+){1,2}\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LabFile();

    // Matches a frame with a line number, such as '   at Toy.Server.Start(INode node) in /src/Server.cs:line 7'. Nine digits fit an int.
    [GeneratedRegex(@"^\s*at (?<method>[^\s(]+).*? in (?<file>.+):line (?<line>[0-9]{1,9})\s*$",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Frame();
}
