using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The skeletons and reference solutions that the submissions of a class are compiled with.</summary>
/// <remarks>They are read once, before grading begins. So no student loses points if a course file goes missing later.</remarks>
internal sealed class CourseSources
{
    private readonly Lab[] _labs;
    private readonly Dictionary<string, SubmissionSources> _references = [];
    private readonly Dictionary<string, IReadOnlyList<SourceFile>> _skeletons = [];

    /// <summary>Reads the files for a lab, and for the labs that it builds on.</summary>
    /// <exception cref="InputException">A file can't be read.</exception>
    public CourseSources(SubmissionChoice course, Lab lab)
    {
        _labs = [lab, .. course.LabsBelow(lab)];
        foreach (var one in _labs)
        {
            if (course.WithReference.Contains(one.Name)) _references[one.Name] = SubmissionLocator.ReadSolution(course.Catalog, one);
            else _skeletons[one.Name] = SubmissionLocator.ReadSkeleton(course.Catalog, one);
        }
    }

    /// <summary>Returns all sources that the compiler needs for a version of a submission.</summary>
    public ReadSubmission With(SubmittedVersion version) => new([.. _labs.Select(lab => SourcesOf(lab, version))], Root: null);

    private LabSources SourcesOf(Lab lab, SubmittedVersion version) => _references.TryGetValue(lab.Name, out var reference)
        ? ReadSubmission.Reference(lab, reference)
        : ReadSubmission.Submitted(lab, version.Sources[lab.Name], _skeletons[lab.Name]);
}
