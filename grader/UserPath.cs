using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Labs.Grader;

/// <summary>A path in two forms: as the user typed it, for messages, and absolute, for the file system.</summary>
/// <remarks>Which form you get depends on the conversion. <see cref="ToString"/>, and so <c>$"{path}"</c>, gives <see cref="Shown"/>. The
/// implicit conversion to a string, as in <c>File.Exists(path)</c>, gives <see cref="Full"/>.</remarks>
/// <param name="Shown">The path as it was typed, for messages and suggested commands.</param>
/// <param name="Full">The absolute path.</param>
internal sealed record UserPath(string Shown, string Full)
{
    /// <summary>The encoding to assume if the file is not Unicode, from <c>--encoding</c>; null if the command offers no such
    /// option.</summary>
    /// <remarks>Derived paths inherit the value, so a folder's encoding applies to all files in it.</remarks>
    public Encoding? Encoding { get; init; }

    [return: NotNullIfNotNull(nameof(path))]
    public static implicit operator string?(UserPath? path) => path?.Full;

    /// <summary>Converts an absolute path, such as one that the grader has chosen.</summary>
    [return: NotNullIfNotNull(nameof(full))]
    public static implicit operator UserPath?(string? full) => full is null ? null : new(full, full);

    /// <summary>Returns a path inside this folder.</summary>
    public UserPath Combine(params string[] names) => Change(path => Path.Combine([path, .. names]));

    /// <summary>Returns the folder that contains this file.</summary>
    public UserPath Folder() => Change(path => Path.GetDirectoryName(path) ?? "");

    /// <summary>Returns this path relative to a folder, with forward slashes, so that it can be stored and used on any system.</summary>
    public string RelativeTo(UserPath folder) => Path.GetRelativePath(folder.Full, Full).Replace('\\', '/').TrimEnd('/');

    /// <summary>Reverses <see cref="RelativeTo"/>: appends a relative path to this folder, and simplifies <c>a/../b</c> to
    /// <c>b</c>.</summary>
    public UserPath Resolve(string relative)
    {
        // GetRelativePath(".", path) serves only to simplify a relative path without making it absolute.
        return Combine(relative).Change(path => Path.IsPathRooted(path) ? Path.GetFullPath(path) : Path.GetRelativePath(".", path));
    }

    /// <summary>Makes the same change to both forms, such as adding an extension.</summary>
    public UserPath Change(Func<string, string> change) => this with { Shown = change(Shown), Full = change(Full) };

    /// <inheritdoc/>
    public override string ToString() => Shown;
}
