using System.ComponentModel;
using System.Reflection;
using Labs.Grader.Submissions;
using Mono.Cecil;

namespace Labs.Grader.Tests;

/// <summary>Checks that editors offer the public types for students and lab authors, and not those for the grader.</summary>
public sealed class VisibleTypeTests
{
    private static IEnumerable<Type> PublicTypes => Directory.EnumerateDirectories(Path.Combine(Releases.Root, "framework"), "Labs*")
        .SelectMany(folder => Assembly.Load(Path.GetFileName(folder)).GetExportedTypes())
        .Where(type => !type.IsNested);

    // A new type either gets [EditorBrowsable(EditorBrowsableState.Never)], or is approved like the rest of the public surface.
    [Test]
    public void The_visible_part_of_the_PublicSurface_is_approved()
    {
        var visible = PublicTypes.Where(type => !IsHidden(type)).Select(type => $"{type.FullName}\n").Order(StringComparer.Ordinal);

        Approved.Check(string.Concat(visible), "Compatibility/VisibleTypes");
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void A_suite_uses_no_hidden_type(BuiltLab lab)
    {
        // The compiler and the build add these.
        string[] added = ["LogMessage", "DebugEntryAttribute", "StartHereAttribute"];
        var hidden = PublicTypes.Where(type => IsHidden(type) && !added.Contains(type.Name)).Select(type => type.FullName).ToList();
        using var suite = ModuleDefinition.ReadModule(new SuiteBuild(new LabCatalog(Releases.Root), lab.Name).FindOrBuild().Assembly);

        var used = suite.GetTypeReferences().Select(type => type.FullName);

        Assert.That(hidden, Is.Not.Empty);
        Assert.That(used.Intersect(hidden), Is.Empty);
    }

    internal static bool IsHidden(Type type) =>
        type.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State == EditorBrowsableState.Never;
}
