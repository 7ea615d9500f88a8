using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Describes how a course's test suites are built: where the Labs framework comes from, and where the builds are kept.</summary>
/// <param name="Root">The folder that contains <c>.labs/suites</c>. For <see cref="CourseKind.Clone"/>, it is the root of the clone, which
/// may be above the course's folder.</param>
/// <param name="Version">The version of Labs with which suites are built.</param>
internal sealed record SuiteBuildSetup(CourseKind Kind, string Root, string Version)
{
    /// <summary>The folder for the saved copies of builds, and for the lock file that prevents concurrent builds.</summary>
    public string BuildsFolder => Path.Combine(Root, ".labs", "suites");

    /// <summary>Works out the kind of a course from its files, and from how the grader was installed.</summary>
    /// <exception cref="InputException">The course needs a later release of Labs.</exception>
    public static SuiteBuildSetup Of(LabCatalog catalog)
    {
        string? version = CourseLayout.VersionIn(catalog.Course);
        // Only a course that uses the packages has a version file. A suffix after a hyphen is not part of the release's number.
        if (version?.Split('-')[0] is { } release && Release.IsNewerThanCurrent(release))
            throw new InputException($"{catalog.Course} needs Labs {release}, but this is {Release.Current}; run its ./lab instead");
        if (version is not null || Installation.IsPackage) return new(CourseKind.Packages, catalog.Root, version ?? Release.Current);
        // The grader was built from source. The repository around the course is a clone of Labs if it has the framework's sources.
        return Repository.RootAbove(catalog.Course) is { } clone && Directory.Exists(Path.Combine(clone, "framework"))
            ? new(CourseKind.Clone, clone, Release.Current)
            : new(CourseKind.Prebuilt, catalog.Root, Release.Current);
    }
}

/// <summary>Where a course gets the framework that its suites are built with.</summary>
internal enum CourseKind
{
    /// <summary>From the clone of Labs that contains the course.</summary>
    Clone,

    /// <summary>From the NuGet packages of Labs, as in the repository that students get.</summary>
    Packages,

    /// <summary>Nowhere: the course has only prebuilt suites. They are used unchecked, and never built.</summary>
    Prebuilt,
}
