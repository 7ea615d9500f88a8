using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>The content of a history file, in the grader's own format or in one of Jepsen's.</summary>
/// <param name="Path">The file, for messages.</param>
/// <param name="Content">The text in UTF-8, without a byte order mark.</param>
internal sealed record HistoryText(string Path, ReadOnlyMemory<byte> Content)
{
    public const string TooLargeFix = "record a shorter history, or use a machine with more memory";

    /// <summary>The format that the grader writes. A file that names none has the first version.</summary>
    public const string Format = FormatFamily + "2";

    private const string FormatFamily = "labs-history/";
    private const int Megabyte = 1024 * 1024;

    /// <summary>The largest size of a file: a quarter of the memory, because its operations and their check need the rest.</summary>
    public static int BytesMax => (int)Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 / Megabyte, 2047) * Megabyte;

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">The file can't be read, or is too large.</exception>
    /// <exception cref="OperationCanceledException">The read was canceled.</exception>
    public static HistoryText Read(UserPath path, CancellationToken cancel)
    {
        const string Fix = "that is a quarter of the memory; " + TooLargeFix;
        // Opening a pipe blocks until there is a writer. In another thread, it doesn't keep Ctrl-C from working.
        return Of(path.Shown, Task.Run(() => InputFile.Read(path, BytesMax, Fix), cancel).WaitAsync(cancel).GetAwaiter().GetResult());
    }

    /// <summary>Takes the bytes of a file in UTF-8, or with a byte order mark.</summary>
    public static HistoryText Of(string path, byte[] bytes)
    {
        // A history can be very large, and its readers take UTF-8, so only the other encodings are decoded here.
        if (bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..])
            bytes = Encoding.UTF8.GetBytes(TextDecoder.Decode(bytes).RequireIntact(path));
        return new HistoryText(path, bytes.AsMemory(bytes.AsSpan().StartsWith("\uFEFF"u8) ? 3 : 0));
    }

    /// <summary>Finds the model that the first operation names or implies; null if there is none.</summary>
    public string? Model() => JepsenHistory.Of(this) is { } jepsen ? jepsen.Model() : OfFirstLine("model");

    /// <summary>Whether the first operation says that the file has the current <see cref="Format"/>.</summary>
    public bool NamesFormat() => OfFirstLine("format") == Format;

    /// <summary>Reads all operations or transactions, each with the number of its line.</summary>
    /// <param name="fromLine">Reads one from a line of the grader's format.</param>
    /// <param name="fromCall">Reads one from a call of Jepsen's; returns null if it had no effect.</param>
    /// <exception cref="InputException">The file is invalid.</exception>
    public IEnumerable<(int Line, T Item)> Items<T>(Func<HistoryLine, T> fromLine, Func<JepsenCall, T?> fromCall, CancellationToken cancel)
        where T : class
    {
        if (JepsenHistory.Of(this) is not { } jepsen)
        {
            RefuseLaterFormat();
            foreach (var (number, text) in Lines(cancel)) yield return (number, At(number, () => fromLine(HistoryLine.Parse(text.Span))));
            yield break;
        }

        foreach (var call in jepsen.Calls(cancel))
            if (At(call.Line, () => fromCall(call)) is { } item) yield return (call.Line, item);
    }

    public InputException Mistake(int line, string message) => new($"{Path}:{line}: {PlainText.Line(message)}");

    // Another program's history may use the field for something else.
    private void RefuseLaterFormat()
    {
        string format = OfFirstLine("format") ?? Format;
        if (format.StartsWith(FormatFamily, StringComparison.Ordinal) && format is not (Format or FormatFamily + "1"))
            throw new InputException($"{Path} has the format {PlainText.Line(format, HistoryLine.ShownMax)}; check it with a later release of Labs");
    }

    private string? OfFirstLine(string name)
    {
        try
        {
            return Lines(CancellationToken.None).Select(line => HistoryLine.Parse(line.Text.Span).Text(name)).FirstOrDefault();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private T At<T>(int line, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw Mistake(line, error.Message);
        }
    }

    // The lines that are not blank. They end with LF or CR LF, or all with CR.
    private IEnumerable<(int Number, ReadOnlyMemory<byte> Text)> Lines(CancellationToken cancel)
    {
        byte end = Content.Span.Contains((byte)'\n') ? (byte)'\n' : (byte)'\r';
        int number = 1;
        for (int start = 0; start < Content.Length; number++)
        {
            cancel.ThrowIfCancellationRequested();
            int length = Content.Span[start..].IndexOf(end);
            if (length < 0) length = Content.Length - start;
            var text = Content.Slice(start, length);
            start += length + 1;
            if (!text.Span.Trim(" \t\r"u8).IsEmpty) yield return (number, text);
        }
    }
}
