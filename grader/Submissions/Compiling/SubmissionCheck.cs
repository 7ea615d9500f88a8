using System.Text;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Compiles and verifies a submission, in the process that calls it.</summary>
internal static class SubmissionCheck
{
    private static string Api => typeof(INode).Assembly.Location;

    /// <summary>Checks the sources of a job.</summary>
    /// <exception cref="InputException">They don't compile.</exception>
    public static CheckedSubmission Run(CompileJob job) => job.Kind switch
    {
        CompileKind.MyTests => MyTestsSources.Check(job),
        CompileKind.ChangedCopy => CheckChanged(job),
        _ => CheckSubmission(job),
    };

    /// <summary>Hashes all files of a submission as in its result; empty if they can't be read.</summary>
    public static string HashOf(SubmissionChoice choice, Lab lab)
    {
        try
        {
            return SourceHash.Of(SubmittedFiles(ReadSubmission.Of(choice, lab.Name).Labs));
        }
        catch (InputException)
        {
            return "";
        }
    }

    /// <summary>Hashes the reference solutions of some labs; returns an empty text if there are none.</summary>
    public static string HashOfReferences(LabCatalog catalog, IReadOnlyList<string> labs) => labs.Count == 0
        ? ""
        : SourceHash.Of(labs.SelectMany(lab => SubmissionLocator.ReadSolution(catalog, catalog.LabOf(lab)).Files));

    /// <summary>Compiles one lab's files.</summary>
    /// <param name="lab">The lab.</param>
    /// <param name="files">The files.</param>
    /// <param name="contracts">The assemblies that suites share with submissions.</param>
    /// <exception cref="InputException">The files don't compile.</exception>
    public static CompiledSubmission Compile(Lab lab, IReadOnlyList<SourceFile> files, IEnumerable<string> contracts) =>
        SubmissionCompiler.Compile(lab.Assembly, files, [Api, .. contracts]);

    private static CheckedSubmission CheckSubmission(CompileJob job)
    {
        List<string> notes = [];
        CompiledSubmission[] submitted = [.. job.Labs.Where(lab => !lab.IsReference).Select(lab => CompileWithSpares(job, lab, notes))];
        var references = job.Labs.Where(lab => lab.IsReference).Select(lab => CompileReference(job, lab));
        IReadOnlyList<SubmissionAssembly> images =
            [.. submitted.Select(one => one.Image), .. references.Select(one => one.Image with { IsReference = true })];
        Findings[] findings = [.. submitted.Select(one => Verifier.Check(one, CancellationToken.None))];
        var files = SubmittedFiles(job.Labs);
        return new CheckedSubmission(
            files.Length,
            SourceHash.Of(files),
            job.Kind == CompileKind.Simulated ? Subject.AddUnoptimized(Weave(job, images), [Api], job.Libraries) : images,
            [.. findings.SelectMany(one => one.Violations).OrderBy(found => found.Location)])
        {
            Warnings = [.. findings.SelectMany(one => one.Warnings), .. submitted.SelectMany(one => one.Warnings)],
            Sources = [.. submitted.Select(SourcesOf)],
            FormerHashes = SourceHash.Former(files),
            Notes = notes,
        };
    }

    // The analyzers have seen the original. The assembly is checked again, because a change can bring dead code to life.
    private static CheckedSubmission CheckChanged(CompileJob job)
    {
        var lab = job.Labs.Single();
        var compiled = Compile(job, lab, lab.Files);
        var violations = AssemblyRules.Check(compiled, BanList.Read(), AllowList.Read());
        return new CheckedSubmission(
            lab.Files.Count, SourceHash.Of(lab.Files), Weave(job, [compiled.Image]), [.. violations.Select(one => one.Problem)]);
    }

    private static SourceFile[] SubmittedFiles(IEnumerable<LabSources> labs) =>
        [.. labs.Where(lab => !lab.IsReference).SelectMany(lab => lab.Files)];

    private static IReadOnlyList<SourceFile> SourcesOf(CompiledSubmission compiled) =>
    [
        .. compiled.Compilation.SyntaxTrees.Where(tree => tree.FilePath.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
            .Select(tree => new SourceFile(tree.FilePath, Encoding.UTF8.GetBytes(tree.ToString()))),
    ];

    // A missing file of the skeleton is replaced by the original, so that only the parts that need it lose points.
    private static CompiledSubmission CompileWithSpares(CompileJob job, LabSources lab, List<string> notes)
    {
        if (lab.Note is { } note) notes.Add(note);
        List<SourceFile> files = [.. lab.Files];
        CompileErrors? first = null;
        while (true)
        {
            if (SubmissionCompiler.TryCompile(lab.Assembly, files, [Api], job.Libraries, out var errors) is { } compiled)
            {
                string added = string.Join(", ", files.Skip(lab.Files.Count).Select(file => file.Path));
                if (added.Length > 0) notes.Add($"The submission lacks some files, which were taken from the original lab: {added}.");
                if (new SourceEncoding(files) is { IsGuess: true, Explanation: { } guess }) notes.Add(guess);
                return compiled;
            }

            first ??= errors;
            var needed = lab.Spares.Except(files).Where(file => errors!.Mention(Path.GetFileNameWithoutExtension(file.Path))).ToList();
            if (needed.Count == 0) throw new InputException(first!.Describe("the submission", linkedFile: lab.LinkedFile) + LinksOf(lab));
            files.AddRange(needed);
        }
    }

    // The missing code may be in a linked file, which was not read.
    private static string LinksOf(LabSources lab) =>
        lab.Links.Count == 0 ? "" : $"\nnot read, because symbolic links are not followed: {string.Join(", ", lab.Links)}";

    // An error in the reference solution is not the student's fault, and its code is secret.
    private static CompiledSubmission CompileReference(CompileJob job, LabSources lab) =>
        SubmissionCompiler.TryCompile(lab.Assembly, lab.Files, [Api], job.Libraries, out var errors)
        ?? throw new GraderException($"the reference solution of {lab.Lab} can't be used: {errors!.Describe("it", showsCode: false)}");

    private static CompiledSubmission Compile(CompileJob job, LabSources lab, IReadOnlyList<SourceFile> files) =>
        SubmissionCompiler.Compile(lab.Assembly, files, [Api], job.Libraries);

    private static IReadOnlyList<SubmissionAssembly> Weave(CompileJob job, IReadOnlyList<SubmissionAssembly> images) =>
        Subject.Weave(images, [typeof(StepBudget).Assembly.Location, Api], job.Libraries);
}
