using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Holds the bytes of a history file, detects its format, and splits it into operations, so that all models share the handling of
/// encodings, formats and line numbers.</summary>
/// <remarks>
/// <para>A history lists clients' operations, and is checked against a <i>model</i>, the specification of a service. The grader's own
/// format has one JSON object per operation and line (<see cref="HistoryLine"/>). It has no header: the first operation may also name the
/// model and the format's version. The formats of the testing tool Jepsen are accepted too (<see cref="JepsenHistory"/>).</para>
/// <para>Parsers report invalid input with a <see cref="FormatException"/>, which this class turns into an error that names the file and
/// line.</para>
/// </remarks>
/// <param name="Path">The file's path as error messages show it.</param>
/// <param name="Content">The text in UTF-8, without a byte order mark.</param>
internal sealed record HistoryText(string Path, ReadOnlyMemory<byte> Content)
{
    public const string TooLargeFix = "record a shorter history, or use a machine with more memory";

    /// <summary>The format that the grader writes into the first line. A file that names no format has version 1.</summary>
    public const string Format = FormatFamily + "2";

    private const string FormatFamily = "labs-history/";
    private const int Megabyte = 1024 * 1024;

    /// <summary>The largest file size: a quarter of the memory, because the parsed operations and the checker need the rest.</summary>
    /// <remarks>It also stays below 2 GB, because the file is read into a single array.</remarks>
    public static int BytesMax => (int)Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 / Megabyte, 2047) * Megabyte;

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">The file can't be read, or is too large.</exception>
    /// <exception cref="OperationCanceledException">The read was canceled.</exception>
    public static HistoryText Read(UserPath path, CancellationToken cancel)
    {
        const string Fix = "that is a quarter of the memory; " + TooLargeFix;
        // The path may be a named pipe, and opening a pipe blocks until it has a writer. Read on another thread, so that Ctrl-C still
        // works.
        return Of(path.Shown, Task.Run(() => InputFile.Read(path, BytesMax, Fix), cancel).WaitAsync(cancel).GetAwaiter().GetResult());
    }

    /// <summary>Wraps a file's bytes, which must be UTF-8 unless they begin with a byte order mark of UTF-16 or UTF-32.</summary>
    public static HistoryText Of(string path, byte[] bytes)
    {
        // A history can be very large, and the parsers work on UTF-8 directly. So only the other encodings are converted. RequireIntact
        // throws an InputException if the file is not valid in its encoding.
        if (bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..])
            bytes = Encoding.UTF8.GetBytes(TextDecoder.Decode(bytes).RequireIntact(path));
        return new HistoryText(path, bytes.AsMemory(bytes.AsSpan().StartsWith("\uFEFF"u8) ? 3 : 0));
    }

    /// <summary>Returns the name of the history's model; null if the file doesn't tell.</summary>
    /// <remarks>A Jepsen history names no model, so the model is inferred from the first call.</remarks>
    public string? Model() => JepsenHistory.Of(this) is { } jepsen ? jepsen.Model() : FirstLineField("model");

    /// <summary>Whether the first operation says that the file has the current <see cref="Format"/>.</summary>
    public bool NamesFormat() => FirstLineField("format") == Format;

    /// <summary>Lazily parses all operations or transactions, each with its line number.</summary>
    /// <param name="fromLine">Parses a line, if the file has the grader's format.</param>
    /// <param name="fromCall">Converts a call, if the file is from Jepsen. It returns null to leave out a call that had no effect.</param>
    /// <exception cref="InputException">The file is invalid.</exception>
    public IEnumerable<(int Line, T Item)> ParseItems<T>(
        Func<HistoryLine, T> fromLine, Func<JepsenCall, T?> fromCall, CancellationToken cancel)
        where T : class
    {
        if (JepsenHistory.Of(this) is not { } jepsen)
        {
            RefuseLaterFormat();
            foreach (var (number, text) in NonBlankLines(cancel))
                yield return (number, At(number, () => fromLine(HistoryLine.Parse(text.Span))));
            yield break;
        }

        foreach (var call in jepsen.Calls(cancel))
            if (At(call.Line, () => fromCall(call)) is { } item) yield return (call.Line, item);
    }

    /// <summary>Creates the error for an invalid line, in the form <c>path:line: message</c>.</summary>
    public InputException ErrorAt(int line, string message) => new($"{Path}:{line}: {PlainText.Line(message)}");

    // Refuses only unknown versions of our own format, because another program may use the field "format" for something else.
    private void RefuseLaterFormat()
    {
        string format = FirstLineField("format") ?? Format;
        if (format.StartsWith(FormatFamily, StringComparison.Ordinal) && format is not (Format or FormatFamily + "1"))
            throw new InputException($"{Path} has the format {PlainText.Line(format, HistoryLine.ShownMax)}; check it with a later release of Labs");
    }

    // Returns null if the field is missing or the first line is invalid. An invalid line is reported when ParseItems parses it.
    private string? FirstLineField(string name)
    {
        try
        {
            return NonBlankLines(CancellationToken.None).Select(line => HistoryLine.Parse(line.Text.Span).Text(name)).FirstOrDefault();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    // Runs a parser, and blames any FormatException on the given line.
    private T At<T>(int line, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw ErrorAt(line, error.Message);
        }
    }

    // Blank lines still count for the line numbers. Lines end with LF or CR LF, or with CR if the file contains no LF at all.
    private IEnumerable<(int Number, ReadOnlyMemory<byte> Text)> NonBlankLines(CancellationToken cancel)
    {
        byte lineEnd = Content.Span.Contains((byte)'\n') ? (byte)'\n' : (byte)'\r';
        int number = 1;
        for (int start = 0; start < Content.Length; number++)
        {
            cancel.ThrowIfCancellationRequested();
            int length = Content.Span[start..].IndexOf(lineEnd);
            if (length < 0) length = Content.Length - start;
            var text = Content.Slice(start, length);
            start += length + 1;
            if (!text.Span.Trim(" \t\r"u8).IsEmpty) yield return (number, text);
        }
    }
}
