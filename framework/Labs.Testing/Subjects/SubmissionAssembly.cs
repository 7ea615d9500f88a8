namespace Labs.Testing;

/// <summary>One compiled assembly of a submission, held in memory.</summary>
/// <param name="Symbols">The portable PDB, without which stack traces have no file names and line numbers; null if there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SubmissionAssembly(byte[] Assembly, byte[]? Symbols = null)
{
    /// <summary>Whether the code has already been instrumented, for example with the checks that stop endless loops and
    /// recursion.</summary>
    public bool IsWoven { get; init; }

    /// <summary>Whether this is not the student's code, but the reference solution of a lab on which the student's lab builds. Reports
    /// never show the fields of such an assembly.</summary>
    public bool IsReference { get; init; }

    /// <summary>The lab that the code solves; null if it is unknown. Reports name it if an earlier lab's code is not written yet.</summary>
    public string? Lab { get; init; }

    /// <summary>A copy that the JIT compiler doesn't optimize, which is slower but has exact stack traces; null if none was made.</summary>
    public SubmissionAssembly? Unoptimized { get; init; }
}
