namespace Labs.Repository.Tests;

/// <summary>Checks that variants, which are whole submissions, differ from the reference only in the files that say so.</summary>
[TestFixture]
internal sealed class VariantTests
{
    private const string Mark = "// Differs from the reference: ";

    private static IEnumerable<TestCaseData> Variants => WorkingTree.Code
        .Select(file => file.Path.Split('/'))
        .Where(path => path is ["solutions-private", _, "variants", ..])
        .Select(path => (Lab: path[1], Folder: string.Join('/', path[..4])))
        .Distinct()
        .Select(variant => new TestCaseData(variant.Lab, variant.Folder).SetArgDisplayNames(variant.Folder));

    [TestCaseSource(nameof(Variants))]
    public void A_variant_differs_from_the_reference_only_in_the_marked_files(string lab, string folder)
    {
        var reference = FilesIn($"solutions-private/{lab}/src");
        var variant = FilesIn($"{folder}/{lab}/src");

        Assert.That(Drift(reference, variant), Is.Empty);
        Assert.That(variant.Values, Has.Some.StartsWith(Mark));
    }

    [Test]
    public void A_missing_or_needless_mark_is_found()
    {
        var reference = new Dictionary<string, string>(StringComparer.Ordinal) { ["A.cs"] = "class A;", ["B.cs"] = "class B;" };

        Assert.That(DriftOf("A.cs", "class A;"), Is.Empty);
        Assert.That(DriftOf("A.cs", $"{Mark}other.\nclass A {{ }}"), Is.Empty);
        Assert.That(DriftOf("A.cs", "class A { }"), Is.EqualTo(["A.cs differs, but does not say how."]));
        Assert.That(DriftOf("A.cs", $"{Mark}other.\nclass A;"), Is.EqualTo(["A.cs says that it differs, but does not."]));
        Assert.That(DriftOf("C.cs", "class C;"), Is.EqualTo(["C.cs differs, but does not say how."]));

        IEnumerable<string> DriftOf(string name, string text) =>
            Drift(reference, new(StringComparer.Ordinal) { [name] = text, ["B.cs"] = "class B;" });
    }

    private static Dictionary<string, string> FilesIn(string folder) => WorkingTree.Code
        .Where(file => file.IsIn(folder))
        .ToDictionary(file => file.Path[(folder.Length + 1)..], file => file.Text, StringComparer.Ordinal);

    private static IEnumerable<string> Drift(Dictionary<string, string> reference, Dictionary<string, string> variant)
    {
        foreach (var (name, text) in variant)
        {
            string? original = reference.GetValueOrDefault(name);
            if (!text.StartsWith(Mark, StringComparison.Ordinal) && text != original)
                yield return $"{name} differs, but does not say how.";
            if (text.StartsWith(Mark, StringComparison.Ordinal) && text[(text.IndexOf('\n', StringComparison.Ordinal) + 1)..] == original)
                yield return $"{name} says that it differs, but does not.";
        }
    }
}
