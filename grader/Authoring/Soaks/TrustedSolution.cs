using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Loads a lab author's own solution into this process, without a sandbox.</summary>
internal static class TrustedSolution
{
    /// <summary>Compiles and loads a solution, with the reference solutions of the lower labs that it lacks.</summary>
    /// <param name="folder">The solution's folder; null for the reference solution.</param>
    /// <param name="models">The lower labs that the suite's models replace.</param>
    /// <exception cref="InputException">The solution is missing, does not compile, or breaks a rule.</exception>
    public static Subject Load(LabCatalog catalog, BuiltSuite suite, string? folder, IReadOnlyList<string> models)
    {
        var lab = suite.Suite.Lab;
        if (folder is null && !Directory.Exists(Path.Combine(catalog.SolutionsFolder, lab.Name)))
            throw new InputException($"there is no reference solution of {lab.Name} in this repository; name a solution with --submission");
        return Subject.Load([.. catalog.LabsBelow(lab, except: models).Prepend(lab).Select(one => Compile(one).Image)]).WithModels(models);

        CompiledSubmission Compile(Lab one)
        {
            if (folder is null || (one != lab && !Has(one)))
                return RoslynCompiler.CompileLab(one, SubmissionLocator.ReadSolution(catalog, one).Files, suite.Files.Contracts);
            var sources = new SubmissionLocator(catalog, one) { NeedsLabFolder = one != lab }.Read(folder);
            var compiled = RoslynCompiler.CompileLab(one, sources.Files, suite.Files.Contracts);
            var broken = Verifier.AllViolations(compiled, CancellationToken.None);
            return broken.Count == 0 ? compiled : throw BrokenRules.Refusal(broken);
        }

        bool Has(Lab below) =>
            Directory.Exists(Path.Combine(folder, below.Name)) || Directory.Exists(Path.Combine(folder, "labs", below.Name));
    }
}
