using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The way in which a course gets its suites.</summary>
/// <param name="Root">The folder that has <c>.labs/suites</c>. For <see cref="CourseKind.Clone"/>, it is the clone.</param>
/// <param name="Version">The version of Labs with which suites are built.</param>
internal sealed record SuiteSupply(CourseKind Kind, string Root, string Version)
{
    /// <summary>The folder for the copies of builds, and for the lock of a running build.</summary>
    public string BuildsFolder => Path.Combine(Root, ".labs", "suites");

    /// <exception cref="InputException">The course needs a later release of Labs.</exception>
    public static SuiteSupply Of(LabCatalog catalog)
    {
        string? version = CourseLayout.VersionIn(catalog.Course);
        if (version?.Split('-')[0] is { } release && Release.IsLater(release))
            throw new InputException($"{catalog.Course} needs Labs {release}, but this is {Release.Current}; run its ./lab instead");
        if (version is not null || Installation.IsPackage) return new(CourseKind.Packages, catalog.Root, version ?? Release.Current);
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

    /// <summary>From the packages of Labs, as a handout does.</summary>
    Packages,

    /// <summary>Nowhere: the course has only prebuilt suites. They are used unchecked, and never built.</summary>
    Prebuilt,
}
