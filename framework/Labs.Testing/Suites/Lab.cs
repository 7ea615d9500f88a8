namespace Labs.Testing;

/// <summary>The content of a lab's <c>lab.json</c>.</summary>
/// <param name="Name">The lab's name, which is also that of its folder, such as <c>raft</c>.</param>
/// <param name="Assembly">The name of the student's assembly, such as <c>Labs.Raft</c>.</param>
/// <param name="Owns">Patterns for the student's files in the lab's folder, by default <c>src/**/*.cs</c>.</param>
/// <param name="BuildsOn">The names of the labs that this one builds on.</param>
/// <param name="Parts">The parts, in order.</param>
/// <param name="Scenarios">The scenarios, in the order of reports.</param>
public sealed record Lab(
    string Name,
    string Title,
    string Assembly,
    IReadOnlyList<string> Owns,
    IReadOnlyList<string> BuildsOn,
    IReadOnlyList<LabPart> Parts,
    IReadOnlyList<LabScenario> Scenarios)
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "lab.json";

    /// <summary>The folder of a lab that has the hidden scenarios and plans.</summary>
    public const string HiddenFolder = "tests/Hidden";

    /// <summary>The word that turns off <see cref="WithModel"/>, in place of a lab's name.</summary>
    public const string NoModel = "none";

    /// <summary>The labs of <see cref="BuildsOn"/> of which the suite has a model, which can replace the student's solution.</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The labs of <see cref="Models"/> that this course replaces by default.</summary>
    public IReadOnlyList<string> WithModel { get; init; } = [];

    /// <summary>The mean processor time that a trial of the reference solution takes; null if the file doesn't say.</summary>
    public TimeSpan? TrialCost { get; init; }

    /// <summary>The ids of rules that cost points in this course, although they only give advice by default.</summary>
    public IReadOnlyList<string> Demands { get; init; } = [];

    /// <summary>The oldest release in which a seed draws the same plans in the lab's searches; null if all releases do.</summary>
    public string? SearchesSince { get; init; }

    /// <summary>Whether students' reports show the names and failures of hidden scenarios.</summary>
    public bool ReportsHidden { get; init; }

    /// <summary>Whether handouts contain the hidden scenarios.</summary>
    public bool HandsOutHidden { get; init; }

    /// <summary>Whether a handout has the lab only if the course asks for it.</summary>
    public bool IsOptIn { get; init; }

    /// <summary>The error of a retired name whose scenario is not listed. It counts only if no part was dropped.</summary>
    internal string? RetiredNameError { get; init; }

    /// <summary>Reads a <c>lab.json</c>.</summary>
    /// <exception cref="LabException">The file doesn't exist or is wrong. The message names the file and the member, and says what to
    /// write.</exception>
    public static Lab Load(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        return Parse(LabFile.ReadText(path, "a lab.json"), path);
    }

    /// <summary>Reads the text of a <c>lab.json</c>.</summary>
    /// <param name="path">The path for error messages.</param>
    /// <exception cref="LabException">The text is wrong. The message names the file and the member, and says what to write.</exception>
    public static Lab Parse(string json, string path) => LabFile.Read(json, path);
}
