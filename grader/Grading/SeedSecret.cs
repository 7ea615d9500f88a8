using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Processes;

namespace Labs.Grader.Grading;

/// <summary>Derives a grade's seeds from the instructor's secret, so that students can't tune their code to the graded trials.</summary>
/// <remarks>
/// <para>All students get the same seeds. Each seed is a separate HMAC of the lab, the scenario and the trial's number, so one leaked seed
/// doesn't reveal the others. A result stores <see cref="SetId"/> in place of a base seed, and the files for students show no seeds.</para>
/// <para>Don't change the hashed texts, or how a file is read. Stored results could then no longer be verified.</para>
/// </remarks>
internal sealed class SeedSecret
{
    private const int BytesMin = 16;
    private const int BytesMax = 4096;

    // The HMAC key, and the unchanged bytes of the file from which it was read.
    private readonly byte[] _secret;
    private readonly byte[] _rawFile;
    private readonly string _lab;

    private SeedSecret(byte[] secret, byte[] file, string lab) => (_secret, _rawFile, _lab) = (secret, file, lab);

    /// <summary>Identifies the lab's seeds under this secret, without revealing any of them.</summary>
    public ulong SetId => Draw($"labs-seed-set/1\n{_lab}");

    /// <summary>Reads the secret that the command line names, and warns if the sandbox can't hide it from submissions.</summary>
    /// <param name="path">The secret's file; null for none.</param>
    /// <param name="seed">The seed on the command line; null for none.</param>
    /// <returns>The secret; null if no file was given.</returns>
    /// <exception cref="InputException">A seed is given as well, or the file can't be read, or is not a secret.</exception>
    public static SeedSecret? Choose(UserPath? path, ulong? seed, string lab, TextWriter errors)
    {
        if (path is null) return null;
        if (seed is not null) throw new InputException("--seed and --seed-secret can't be combined; use one of them");
        var secret = Read(path, lab);
        // A sandboxed process must be able to read some folders, such as those of .NET and of the grader.
        if (ProgramPaths.Covering(path) is { } folder)
            errors.WriteLine($"Warning: the sandbox can't hide the secret {path}, because submissions must be able to read {folder}. Move the secret out of that folder.");
        return secret;
    }

    /// <summary>Reads a secret's file, and ignores white space around the secret.</summary>
    /// <remarks>A text gives the same secret with any line ends, and in UTF-8 or UTF-16 with a byte order mark.</remarks>
    /// <exception cref="InputException">The file can't be read, or is not a secret.</exception>
    public static SeedSecret Read(UserPath path, string lab)
    {
        byte[] file = InputFile.Read(path);
        byte[] secret = Trim(NormalizeText(file) ?? file);
        if (secret.Length > BytesMax) throw new InputException($"{path} is not a secret: it has more than {BytesMax} bytes");
        // Either form may supply the minimum length, because FindMatching still needs the raw bytes to verify old results.
        if (Math.Max(secret.Length, Trim(file).Length) < BytesMin)
            throw new InputException($"{path} is too short for a secret: it needs at least {BytesMin} random bytes, such as the output of 'openssl rand -hex 32'");
        return new SeedSecret(secret, file, lab);
    }

    /// <summary>Returns the form of this secret with which a stored result was graded; null if the result has another secret.</summary>
    /// <remarks>There are two forms: the normalized text, and the raw bytes. Releases before 1.2.0 used the raw bytes, so a byte order mark
    /// and the kind of line ends were part of the key.</remarks>
    /// <param name="setId">The <see cref="SetId"/> that the result has stored as its base seed.</param>
    public SeedSecret? FindMatching(ulong setId) =>
        new[] { this, new SeedSecret(Trim(_rawFile), _rawFile, _lab) }.FirstOrDefault(secret => secret.SetId == setId);

    public ulong SeedOf(string scenario, int trial) => Draw($"labs-seed/1\n{_lab}\n{scenario}\n{trial}");

    private static byte[] Trim(byte[] bytes) => bytes.AsSpan().Trim(" \t\r\n"u8).ToArray();

    // Converts text to UTF-8 without a byte order mark, and with LF line ends. Returns null for a binary file, which is recognized by the
    // replacement character U+FFFD that decoding puts in place of invalid bytes.
    private static byte[]? NormalizeText(byte[] file)
    {
        var (encoding, bomLength) = file switch
        {
            [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
            [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
            _ => (Encoding.UTF8, 0),
        };
        string text = encoding.GetString(file.AsSpan(bomLength));
        return text.Contains('\uFFFD', StringComparison.Ordinal)
            ? null
            : Encoding.UTF8.GetBytes(text.Replace("\r\n", "\n", StringComparison.Ordinal));
    }

    // Returns the first 64 bits of the HMAC of a message.
    private ulong Draw(string message) =>
        BinaryPrimitives.ReadUInt64BigEndian(HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(message)));
}
