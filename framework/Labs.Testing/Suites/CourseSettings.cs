namespace Labs.Testing;

/// <summary>The content of <c>labs/course.json</c>, in which a course states what its students get.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CourseSettings
{
    /// <summary>The file's path in a repository.</summary>
    public const string FilePath = "labs/course.json";

    /// <summary>The labs that are handed out; null if the course doesn't list them.</summary>
    public IReadOnlyList<string>? Labs { get; init; }

    /// <summary>Whether the labs' pages keep their folded hints.</summary>
    public bool Hints { get; init; } = true;

    /// <summary>The number of trials for each scenario after a push to GitHub; null for those of a full grade.</summary>
    public int? TrialsOnPush { get; init; }

    /// <summary>Whether Gradescope shows the results of hidden scenarios only after the grades are published.</summary>
    public bool WithholdHidden { get; init; }

    /// <summary>Reads the settings of a repository; returns the defaults if it lacks the file.</summary>
    /// <exception cref="LabException">The file is wrong. The message names the line, and says what to write.</exception>
    public static CourseSettings Load(string root)
    {
        string path = Path.Combine(root, FilePath);
        return File.Exists(path) ? LabFile.ReadCourse(path) : new CourseSettings();
    }
}
