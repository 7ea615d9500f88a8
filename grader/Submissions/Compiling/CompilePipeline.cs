using System.Text;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Turns the sources of a <see cref="CompileJob"/> into assemblies that are ready to run, and finds the rules they
/// break.</summary>
/// <remarks>
/// <para>A job holds the graded lab and the lower labs that it builds on. A lower lab is either the student's code or the instructor's
/// reference solution. Each lab is compiled into its own assembly (<i>image</i>), against the framework and the lab's interfaces
/// (<c>job.Contracts</c>). Only the student's code is checked for forbidden APIs and constructs. For the simulator, all assemblies are then
/// <i>woven</i>: instrumented so that endless loops can be stopped.</para>
/// <para>This code runs in the compiler's sandboxed process, so all of the course's and the student's files must come with the job.</para>
/// </remarks>
internal static class CompilePipeline
{
    private static string FrameworkPath => typeof(INode).Assembly.Location;

    /// <summary>Compiles and checks the sources of a job. Broken rules are reported in the result, and not thrown.</summary>
    /// <exception cref="InputException">The sources don't compile.</exception>
    public static CheckedSubmission Run(CompileJob job) => job.Kind switch
    {
        CompileKind.MyTests => MyTestsCheck.Run(job),
        CompileKind.ChangedCopy => CheckChangedCopy(job),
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
        // Each woven assembly also gets an unoptimized copy, whose stack traces are exact.
        if (job.Kind == CompileKind.Simulated) images = Subject.AddUnoptimized(Weave(job, images), [FrameworkPath], job.Contracts);
        return new CheckedSubmission(
            files.Length,
            SourceHash.Of(files),
            [.. images.Zip(job.Labs.OrderBy(lab => lab.IsReference), (image, lab) => image with { Lab = lab.Lab })],
            [.. findings.SelectMany(lab => lab.Violations).OrderBy(found => found.Location)])
        {
            Warnings = [.. findings.SelectMany(lab => lab.Warnings), .. submitted.SelectMany(lab => lab.Warnings)],
            Sources = [.. submitted.Select(SourcesOf)],
            FormerHashes = SourceHash.FormerHashesOf(files),
            Notes = [.. submittedLabs.SelectMany(lab => lab.Notes)],
        };
    }

    // Checks a copy of a submission in which Labs has planted a bug for an exercise. The source analyzers are skipped, because they have
    // already seen the original. The assembly must be checked again, because the change can activate dead code that the compiler left out
    // of the original.
    private static CheckedSubmission CheckChangedCopy(CompileJob job)
    {
        var lab = job.Labs.Single();
        var compiled = RoslynCompiler.Compile(lab.Assembly, lab.Files, [FrameworkPath], job.Contracts);
        var violations = AssemblyRules.Check(compiled, BanList.Read(), AllowList.Read());
        return new CheckedSubmission(
            lab.Files.Count, SourceHash.Of(lab.Files), Weave(job, [compiled.Image]), [.. violations.Select(found => found.Problem)]);
    }

    // Testing for ".cs" leaves out the implicit usings, which RoslynCompiler adds as a source file with a made-up path.
    private static IReadOnlyList<SourceFile> SourcesOf(CompiledSubmission compiled) =>
    [
        .. compiled.Compilation.SyntaxTrees.Where(tree => tree.FilePath.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
            .Select(tree => new SourceFile(tree.FilePath, Encoding.UTF8.GetBytes(tree.ToString()))),
    ];

    // A student may have left out a file of the starter code. FallbackFiles has the originals of such files. Adding an original lets the
    // rest compile, so that only the parts of the lab that need the file lose points. For example, an error about 'LogEntry' adds
    // LogEntry.cs, whose own errors may add more files.
    private static SubmittedLab CompileSubmitted(CompileJob job, LabSources lab)
    {
        List<SourceFile> files = [.. lab.Files];
        CompileErrors? errorsAsSubmitted = null;
        while (true)
        {
            if (RoslynCompiler.TryCompile(lab.Assembly, files, [FrameworkPath], job.Contracts, out var errors) is { } compiled)
                return new SubmittedLab(compiled, [.. NotesOn(lab, files, compiled)]);

            // If the fallback files don't help, the student sees the errors of the files that were submitted.
            errorsAsSubmitted ??= errors;
            var unusedFallbacks = lab.FallbackFiles.Except(files);
            var needed = unusedFallbacks.Where(file => errors!.MentionsName(Path.GetFileNameWithoutExtension(file.Path))).ToList();
            // LinkedFile is an error about a file that the student's project includes from outside src, and that is never compiled. If a
            // name is unknown, Describe shows that error instead of the compiler's.
            if (needed.Count == 0)
                throw new InputException(errorsAsSubmitted!.Describe("the submission", linkedFile: lab.LinkedFile)
                    + DescribeSkippedLinks(lab));
            files.AddRange(needed);
        }
    }

    // Tells the student about duplicate copies of the sources (lab.Note), added fallback files, and files that are not valid UTF-8.
    private static IEnumerable<string> NotesOn(LabSources lab, List<SourceFile> compiledFiles, CompiledSubmission compiled)
    {
        if (lab.Note is { } note) yield return note;
        string added = string.Join(", ", compiledFiles.Skip(lab.Files.Count).Select(file => file.Path));
        if (added.Length > 0) yield return $"The submission lacks some files, which were taken from the original lab: {added}.";
        if (compiled.EncodingNote is { } advice) yield return advice;
    }

    // The code that the compiler misses may be behind a symbolic link, so name the links that were skipped.
    private static string DescribeSkippedLinks(LabSources lab) =>
        lab.Links.Count == 0 ? "" : $"\nnot read, because symbolic links are not followed: {string.Join(", ", lab.Links)}";

    // An error in the reference solution is not the student's fault, and its code is secret.
    private static CompiledSubmission CompileReference(CompileJob job, LabSources lab) =>
        RoslynCompiler.TryCompile(lab.Assembly, lab.Files, [FrameworkPath], job.Contracts, out var errors)
        ?? throw new GraderException($"the reference solution of {lab.Lab} can't be used: {errors!.Describe("it", showsCode: false)}");

    // The woven code calls StepBudget, which counts the submission's work and stops endless loops.
    private static IReadOnlyList<SubmissionAssembly> Weave(CompileJob job, IReadOnlyList<SubmissionAssembly> images) =>
        Subject.Weave(images, [typeof(StepBudget).Assembly.Location, FrameworkPath], job.Contracts);

    private sealed record SubmittedLab(CompiledSubmission Compiled, IReadOnlyList<string> Notes);
}
