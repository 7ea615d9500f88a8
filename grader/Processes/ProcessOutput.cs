using System.Text;

namespace Labs.Grader.Processes;

/// <summary>Collects the beginning of a child process's console output, for use in error messages.</summary>
/// <remarks>Output beyond the limit is discarded, but must still be read, because the process would block once its pipe is
/// full.</remarks>
internal sealed class ProcessOutput
{
    private const int CharactersMax = 16 * 1024;

    private readonly StringBuilder _kept = new();
    private readonly Thread[] _readers;

    public ProcessOutput(params IEnumerable<TextReader> readers)
    {
        _readers = [.. readers.Select(reader => new Thread(() => Drain(reader)) { IsBackground = true, Name = "worker output" })];
        foreach (var reader in _readers) reader.Start();
    }

    /// <summary>Waits for the rest of the output of a process that has ended.</summary>
    public void WaitForEnd()
    {
        // The timeout is needed because a process that the child started may still hold the pipe open.
        foreach (var reader in _readers) reader.Join(TimeSpan.FromSeconds(10));
    }

    public override string ToString()
    {
        lock (_kept)
            return _kept.ToString();
    }

    private void Drain(TextReader reader)
    {
        char[] buffer = new char[4096];
        try
        {
            while (reader.Read(buffer) is > 0 and var count)
                Keep(buffer.AsSpan(0, count));
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The process was killed while it was printing.
        }
    }

    private void Keep(ReadOnlySpan<char> text)
    {
        lock (_kept)
            _kept.Append(text[..Math.Min(text.Length, CharactersMax - _kept.Length)]);
    }
}
