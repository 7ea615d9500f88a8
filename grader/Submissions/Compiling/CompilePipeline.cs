using System.Text;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The work of the compiler's process: it compiles each lab, checks the student's code against the rules, and weaves the
/// assemblies for the simulation.</summary>
internal static class CompilePipeline
{
    private static string Api => typeof(INode).Assembly.Location;

    /// <summary>Checks the sources of a job.</summary>
    /// <exception cref="InputException">They don't compile.</exception>
    public static CheckedSubmission Run(CompileJob job) => job.Kind switch
    {
        CompileKind.MyTests => MyTestsCheck.Run(job),
        CompileKind.ChangedCopy => CheckChanged(job),
        _ => CheckSubmission(job),
    };

    private static CheckedSubmission CheckSubmission(CompileJob job)
    {
        SubmittedLab[] submittedLabs = [.. job.Labs.Where(lab => !lab.IsReference).Select(lab => CompileSubmitted(job, lab))];
        var submitted = Array.ConvertAll(submittedLabs, lab => lab.Compiled);
        var references = job.Labs.Where(lab => lab.IsReference).Select(lab => CompileReference(job, lab));
        IReadOnlyList<SubmissionAssembly> images =
            [.. submitted.Select(lab => lab.Image), .. references.Select(lab => lab.Image with { IsReference = true })];
        Findings[] findings = [.. submitted.Select(lab => Verifier.Check(lab, CancellationToken.None))];
        var files = LabSources.SubmittedFiles(job.Labs);
        return new CheckedSubmission(
            files.Length,
            SourceHash.Of(files),
            job.Kind == CompileKind.Simulated ? Subject.AddUnoptimized(Weave(job, images), [Api], job.Contracts) : images,
            [.. findings.SelectMany(lab => lab.Violations).OrderBy(found => found.Location)])
        {
            Warnings = [.. findings.SelectMany(lab => lab.Warnings), .. submitted.SelectMany(lab => lab.Warnings)],
            Sources = [.. submitted.Select(SourcesOf)],
            FormerHashes = SourceHash.Former(files),
            Notes = [.. submittedLabs.SelectMany(lab => lab.Notes)],
        };
    }

    // The analyzers have seen the original. The assembly is checked again, because a change can bring dead code to life.
    private static CheckedSubmission CheckChanged(CompileJob job)
    {
        var lab = job.Labs.Single();
        var compiled = RoslynCompiler.Compile(lab.Assembly, lab.Files, [Api], job.Contracts);
        var violations = AssemblyRules.Check(compiled, BanList.Read(), AllowList.Read());
        return new CheckedSubmission(
            lab.Files.Count, SourceHash.Of(lab.Files), Weave(job, [compiled.Image]), [.. violations.Select(found => found.Problem)]);
    }

    private static IReadOnlyList<SourceFile> SourcesOf(CompiledSubmission compiled) =>
    [
        .. compiled.Compilation.SyntaxTrees.Where(tree => tree.FilePath.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
            .Select(tree => new SourceFile(tree.FilePath, Encoding.UTF8.GetBytes(tree.ToString()))),
    ];

    // A missing file of the skeleton is replaced by the original, so that only the parts that need it lose points.
    // For example, an error about 'LogEntry' adds the skeleton's LogEntry.cs, whose own errors may add more files.
    private static SubmittedLab CompileSubmitted(CompileJob job, LabSources lab)
    {
        List<SourceFile> files = [.. lab.Files];
        CompileErrors? errorsAsSubmitted = null;
        while (true)
        {
            if (RoslynCompiler.TryCompile(lab.Assembly, files, [Api], job.Contracts, out var errors) is { } compiled)
                return new SubmittedLab(compiled, [.. NotesOn(lab, files, compiled)]);

            // If the skeleton doesn't help, the student sees the errors of the files that were submitted.
            errorsAsSubmitted ??= errors;
            var unusedSkeleton = lab.FallbackFiles.Except(files);
            var needed = unusedSkeleton.Where(file => errors!.QuoteName(Path.GetFileNameWithoutExtension(file.Path))).ToList();
            if (needed.Count == 0)
                throw new InputException(errorsAsSubmitted!.Describe("the submission", linkedFile: lab.LinkedFile) + LinksOf(lab));
            files.AddRange(needed);
        }
    }

    private static IEnumerable<string> NotesOn(LabSources lab, List<SourceFile> compiledFiles, CompiledSubmission compiled)
    {
        if (lab.Note is { } note) yield return note;
        string added = string.Join(", ", compiledFiles.Skip(lab.Files.Count).Select(file => file.Path));
        if (added.Length > 0) yield return $"The submission lacks some files, which were taken from the original lab: {added}.";
        if (compiled.EncodingNote is { } advice) yield return advice;
    }

    // The missing code may be in a linked file, which was not read.
    private static string LinksOf(LabSources lab) =>
        lab.Links.Count == 0 ? "" : $"\nnot read, because symbolic links are not followed: {string.Join(", ", lab.Links)}";

    // An error in the reference solution is not the student's fault, and its code is secret.
    private static CompiledSubmission CompileReference(CompileJob job, LabSources lab) =>
        RoslynCompiler.TryCompile(lab.Assembly, lab.Files, [Api], job.Contracts, out var errors)
        ?? throw new GraderException($"the reference solution of {lab.Lab} can't be used: {errors!.Describe("it", showsCode: false)}");

    private static IReadOnlyList<SubmissionAssembly> Weave(CompileJob job, IReadOnlyList<SubmissionAssembly> images) =>
        Subject.Weave(images, [typeof(StepBudget).Assembly.Location, Api], job.Contracts);

    private sealed record SubmittedLab(CompiledSubmission Compiled, IReadOnlyList<string> Notes);
}
