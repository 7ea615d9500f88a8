using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The course's own source files with which each submission of a class is compiled: the labs' skeletons (starter code), and the
/// reference solutions that replace the student's code for earlier labs.</summary>
/// <remarks>They are read once, before grading begins, so that no student loses points if a course file goes missing during the
/// run.</remarks>
internal sealed class CourseSources
{
    private readonly Lab[] _labs;

    // By lab name. Each lab is in exactly one of these two dictionaries.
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

    /// <summary>Combines the course's files with one version of a student's work, which gives all sources that the compiler
    /// needs.</summary>
    public SourcesToCompile CombineWith(SubmittedVersion version) => new([.. _labs.Select(lab => SourcesOf(lab, version))], Root: null);

    private LabSources SourcesOf(Lab lab, SubmittedVersion version) => _references.TryGetValue(lab.Name, out var reference)
        ? SourcesToCompile.PrepareReference(lab, reference)
        : SourcesToCompile.PrepareSubmitted(lab, version.Sources[lab.Name], _skeletons[lab.Name]);
}
