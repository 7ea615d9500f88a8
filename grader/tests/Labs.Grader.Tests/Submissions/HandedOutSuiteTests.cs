using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests the use of the built suites in a handout.</summary>
public sealed class HandedOutSuiteTests
{
    [TestCase(false, "course/suites/keeper/")]
    [TestCase(true, ".labs/suites/keeper/")]
    public void A_system_that_locks_loaded_files_loads_a_copy_so_that_an_update_can_replace_the_suite(bool locks, string folder)
    {
        using var course = new KeeperCourse();
        var catalog = new LabCatalog(course.Root);
        course.Write(CourseLayout.Version, Release.Current);
        course.Write($"{CourseLayout.Suites}/keeper/{CourseLayout.SuiteStamp}", SuiteInputs.HashOf(catalog.LabsFolder, "keeper"));
        foreach (string file in new SuiteBuild(new LabCatalog(LabsProcess.Root), "keeper").FindOrBuild().Binaries())
            File.Copy(file, course.PathOf($"{CourseLayout.Suites}/keeper/{Path.GetFileName(file)}"));

        var files = new SuiteBuild(catalog, "keeper") { LocksLoadedFiles = locks }.FindOrBuild();

        Assert.That(files.Binaries().Select(Path.GetFullPath), Is.Not.Empty.And.All.StartWith(Path.GetFullPath(course.PathOf(folder))));
    }
}
