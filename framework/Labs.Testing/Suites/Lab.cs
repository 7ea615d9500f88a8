namespace Labs.Testing;

/// <summary>A lab's settings, as parsed from its <c>lab.json</c>: its parts, the points of its scenarios, and the course's
/// options.</summary>
/// <remarks><see cref="LabFile"/> parses the file, and <c>grader/reference/lab-json.md</c> documents its keys for instructors.</remarks>
/// <param name="Name">The lab's name, which is also the name of its folder, such as <c>raft</c>.</param>
/// <param name="Assembly">The name of the student's assembly, such as <c>Labs.Raft</c>.</param>
/// <param name="Owns">Glob patterns for the student's files, relative to the lab's folder; by default <c>src/**/*.cs</c>.</param>
/// <param name="BuildsOn">The names of the earlier labs whose solutions this lab uses, as <c>kv-raft</c> uses <c>raft</c>.</param>
/// <param name="Parts">The parts, in order.</param>
/// <param name="Scenarios">The scenarios, in the order in which reports list them.</param>
public sealed record Lab(
    string Name,
    string Title,
    string Assembly,
    IReadOnlyList<string> Owns,
    IReadOnlyList<string> BuildsOn,
    IReadOnlyList<LabPart> Parts,
    IReadOnlyList<LabScenario> Scenarios)
{
    /// <summary>The name of the settings file in a lab's folder.</summary>
    public const string FileName = "lab.json";

    /// <summary>The subfolder of a lab for <i>hidden</i> tests, which are graded but normally not given to students.</summary>
    public const string HiddenFolder = "tests/Hidden";

    /// <summary>The word that a user passes instead of a lab's name to turn off <see cref="WithModel"/>.</summary>
    public const string NoModel = "none";

    /// <summary>The labs in <see cref="BuildsOn"/> for which this lab's tests contain a <i>model</i>: a fake that can replace the student's
    /// solution of that lab.</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The labs in <see cref="Models"/> that this course replaces with their model by default.</summary>
    public IReadOnlyList<string> WithModel { get; init; } = [];

    /// <summary>The mean processor time of a trial with the reference solution, or null if the file doesn't say. A high value raises the
    /// total time limit of a grade.</summary>
    public TimeSpan? TrialCost { get; init; }

    /// <summary>The ids of the lab's rules that cost points in this course, although by default breaking them only gives a
    /// warning.</summary>
    public IReadOnlyList<string> Demands { get; init; } = [];

    /// <summary>The release of Labs in which the author last changed how the lab's searches choose their random steps, or null if
    /// never.</summary>
    /// <remarks>A seed from an earlier release may give a different trial.</remarks>
    public string? SearchesSince { get; init; }

    /// <summary>Whether students' reports show the names and failures of hidden scenarios.</summary>
    public bool ReportsHidden { get; init; }

    /// <summary>Whether handouts contain the hidden scenarios.</summary>
    public bool HandsOutHidden { get; init; }

    /// <summary>Whether handouts leave out this lab unless the course asks for it.</summary>
    public bool IsOptIn { get; init; }

    /// <summary>The error message for the first <see cref="RetiredName"/> that maps to a scenario which the file doesn't list, or
    /// null.</summary>
    /// <remarks>The parser can't throw this error. The mapping is harmless if the instructor has dropped a part along with its scenarios,
    /// and only the code that loads the tests knows whether a part was dropped.</remarks>
    internal string? RetiredNameError { get; init; }

    /// <summary>Reads a <c>lab.json</c>.</summary>
    /// <exception cref="LabException">The file doesn't exist or is wrong. The message names the file and the key, and says what to
    /// write.</exception>
    public static Lab Load(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        return Parse(LabFile.ReadText(path, "a lab.json"), path);
    }

    /// <summary>Parses the text of a <c>lab.json</c>.</summary>
    /// <param name="path">The path for error messages.</param>
    /// <exception cref="LabException">The text is wrong. The message names the file and the key, and says what to write.</exception>
    public static Lab Parse(string json, string path) => LabFile.Read(json, path);
}
