using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Compiles a lab author's own solution and loads it into this process, for commands that test a suite with correct
/// code.</summary>
/// <remarks>There is no sandbox, so never use this class for a student's submission.</remarks>
internal static class TrustedSolution
{
    /// <summary>Compiles and loads a solution, together with the solutions of the labs that it builds on (its <i>lower labs</i>).</summary>
    /// <remarks>For example, Raft is a lower lab of a key/value service. A lower lab comes from <paramref name="folder"/> if it has a
    /// subfolder there, and otherwise from the reference solutions. Code from the folder must obey the same restrictions as a submission,
    /// such as the ban on threads.</remarks>
    /// <param name="folder">The solution's folder; null for the reference solution.</param>
    /// <param name="models">The lower labs that are not compiled, because the suite replaces them with its own fakes
    /// (<i>models</i>).</param>
    /// <exception cref="InputException">The solution is missing, does not compile, or violates the restrictions.</exception>
    public static Subject Load(LabCatalog catalog, BuiltSuite suite, string? folder, IReadOnlyList<string> models)
    {
        var lab = suite.Suite.Lab;
        if (folder is null && !Directory.Exists(Path.Combine(catalog.SolutionsFolder, lab.Name)))
            throw new InputException($"there is no reference solution of {lab.Name} in this repository; name a solution with --submission");
        // Each lab becomes one assembly, and the main lab's must come first. WithModels tells the scenarios which labs to fake.
        return Subject.Load([.. catalog.LabsBelow(lab, except: models).Prepend(lab).Select(each => Compile(each).Image)])
            .WithModels(models);

        CompiledSubmission Compile(Lab labToCompile)
        {
            // Contracts are the assemblies with the interfaces that the solution must implement.
            if (folder is null || (labToCompile != lab && !HasFolderFor(labToCompile)))
                return RoslynCompiler.CompileLab(
                    labToCompile, SubmissionLocator.ReadSolution(catalog, labToCompile).Files, suite.Files.Contracts);
            // Loose files in the folder belong to the main lab, so a lower lab is read only from its own subfolder.
            var sources = new SubmissionLocator(catalog, labToCompile) { NeedsLabFolder = labToCompile != lab }.Read(folder);
            var compiled = RoslynCompiler.CompileLab(labToCompile, sources.Files, suite.Files.Contracts);
            var violations = Verifier.AllViolations(compiled, CancellationToken.None);
            return violations.Count == 0 ? compiled : throw BrokenRules.Refusal(violations);
        }

        bool HasFolderFor(Lab lowerLab) =>
            Directory.Exists(Path.Combine(folder, lowerLab.Name)) || Directory.Exists(Path.Combine(folder, "labs", lowerLab.Name));
    }
}
