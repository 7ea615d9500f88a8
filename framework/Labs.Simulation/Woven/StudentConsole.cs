namespace Labs.Simulation;

/// <summary>Stands in for <see cref="Console"/> in a submission, so that each trial captures its own output, even if trials run in
/// parallel.</summary>
/// <remarks>
/// <para>Labs rewrites (<i>weaves</i>) a submission's compiled code to call this class instead. It changes only the declaring type of each
/// call, so every overload of <c>Write</c> and <c>WriteLine</c> must exist here with the same signature. On a thread without a trial, the
/// output goes to the real console.</para>
/// <para><see cref="Console.SetOut"/> wouldn't do. It uses one lock for the whole process, which a student's endless <c>ToString</c> would
/// hold forever.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StudentConsole
{
    // Each use of the console counts as this many method calls or loop iterations, towards the limit that stops endless loops.
    private const int Steps = 100;

    /// <summary>The writer that captures the output of the calling thread's trial; null to use the real console.</summary>
    [field: ThreadStatic]
    public static TextWriter? Current { get; set; }

    /// <summary>The output of the running trial.</summary>
    public static TextWriter Out => ChargeAndGetWriter() ?? Console.Out;

    /// <summary>The error output of the running trial, which is its normal output.</summary>
    public static TextWriter Error => ChargeAndGetWriter() ?? Console.Error;

    /// <inheritdoc cref="Out"/>
    public static void Write(bool value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(char value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(char[]? buffer) => Out.Write(buffer);

    /// <inheritdoc cref="Out"/>
    public static void Write(decimal value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(double value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(float value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(int value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(uint value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(long value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(ulong value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(object? value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(string? value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(char[] buffer, int index, int count) => Out.Write(buffer, index, count);

    /// <inheritdoc cref="Out"/>
    public static void Write(ReadOnlySpan<char> value) => Out.Write(value);

    /// <inheritdoc cref="Out"/>
    public static void Write(string format, object? arg0) => Out.Write(format, arg0);

    /// <inheritdoc cref="Out"/>
    public static void Write(string format, object? arg0, object? arg1) => Out.Write(format, arg0, arg1);

    /// <inheritdoc cref="Out"/>
    public static void Write(string format, object? arg0, object? arg1, object? arg2) => Out.Write(format, arg0, arg1, arg2);

    /// <inheritdoc cref="Out"/>
    /// <remarks>As on the real console, a null array stands for null arguments, and doesn't throw.</remarks>
    public static void Write(string format, params object?[]? arg) => Out.Write(format, arg ?? [null, null]);

    /// <inheritdoc cref="Out"/>
    public static void Write(string format, params ReadOnlySpan<object?> arg) => Out.Write(format, arg);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine() => Out.WriteLine();

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(bool value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(char value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(char[]? buffer) => Out.WriteLine(buffer);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(decimal value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(double value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(float value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(int value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(uint value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(long value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(ulong value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(object? value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(string? value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(char[] buffer, int index, int count) => Out.WriteLine(buffer, index, count);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(ReadOnlySpan<char> value) => Out.WriteLine(value);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(string format, object? arg0) => Out.WriteLine(format, arg0);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(string format, object? arg0, object? arg1) => Out.WriteLine(format, arg0, arg1);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(string format, object? arg0, object? arg1, object? arg2) => Out.WriteLine(format, arg0, arg1, arg2);

    /// <inheritdoc cref="Out"/>
    /// <remarks>As on the real console, a null array stands for null arguments, and doesn't throw.</remarks>
    public static void WriteLine(string format, params object?[]? arg) => Out.WriteLine(format, arg ?? [null, null]);

    /// <inheritdoc cref="Out"/>
    public static void WriteLine(string format, params ReadOnlySpan<object?> arg) => Out.WriteLine(format, arg);

    /// <summary>Charges the cost of printing to the <see cref="StepBudget"/>, and returns the trial's writer; null outside a
    /// trial.</summary>
    /// <remarks>That budget stops endless loops by counting calls and iterations. Printing is far slower than either, so without the charge
    /// a loop that prints would take much longer to stop.</remarks>
    private static TextWriter? ChargeAndGetWriter()
    {
        if (Current is not { } writer)
            return null;
        StepBudget.Charge(Steps);
        // If the run records a trace for a report, ForwardTo wraps the writer, so that the printed lines also enter the trace.
        return SourceMarks.Kernel?.ConsoleTee?.ForwardTo(writer) ?? writer;
    }
}
