using Labs.Grader.Submissions;
using Labs.Grader.Updating;

namespace Labs.Grader.Tests;

/// <summary>Tests what <c>grade</c> and <c>status</c> say about the course's files.</summary>
public sealed class CourseEditsTests
{
    [Test]
    public void Own_files_pages_and_line_ends_are_no_edits()
    {
        using var course = new UpdateCourse();

        course.Edit(("labs/a/src/Server.cs", "mine"), ("labs/a/src/New.cs", ""));
        course.Edit(("labs/a/tests/Suite.cs", "class Suite;\r\n"), ("README.md", ""));

        Assert.That(new CourseEdits(new LabCatalog(course.Repository)).Warnings("a"), Is.Empty);
    }

    [Test]
    public void The_status_names_edited_and_added_files()
    {
        using var course = new UpdateCourse();

        course.Edit(("labs/a/tests/Suite.cs", "class Suite; // easier"), ("labs/a/tests/More.cs", ""));

        Assert.That(Status(course), Does.Contain(
            "uses the originals, and may get a different result:\n  added    labs/a/tests/More.cs\n  edited   labs/a/tests/Suite.cs\n"));
    }

    [Test]
    public void A_students_own_choice_of_due_parts_is_an_edit()
    {
        using var course = new UpdateCourse();

        course.Edit(("labs/course.json", """{ "dueParts": { "a": ["A"] } }"""));

        Assert.That(new CourseEdits(new LabCatalog(course.Repository)).Warnings("a"), Does.Contain("  added    labs/course.json"));
    }

    [Test]
    public void In_a_course_with_reference_solutions_the_edits_are_the_instructors()
    {
        using var course = new UpdateCourse();

        course.Edit(("labs/a/tests/Suite.cs", "class Suite; // harder"), ("solutions-reference/a/src/Server.cs", ""));

        Assert.That(new CourseEdits(new LabCatalog(course.Repository)).Warnings("a"), Is.Empty);
    }

    [Test]
    public void The_status_notices_half_an_update_whose_files_are_no_edits()
    {
        using var course = new UpdateCourse();
        string next = course.Release(2, ("labs/a/tests/Suite.cs", "class Better;\n"));

        course.Edit(
            ($"{RepositoryState.PendingFolder}/next.json", File.ReadAllText(Path.Combine(next, CourseRelease.ManifestName))),
            ("labs/a/tests/Suite.cs", "class Better;\n"));

        Assert.That(Status(course), Does.Match(@"\AThe update to release 2 \(\w+\) was interrupted").And.Not.Contain("Suite.cs"));
    }

    private static string Status(UpdateCourse course) =>
        LabsProcess.RunWith([("LABS_ROOT", course.Repository)], course.Repository, "status").Output;
}
