using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Labs.Grader;

/// <summary>A path that the user has given. A message shows it as it was given, and as a <see cref="string"/> it is absolute.</summary>
/// <param name="Shown">The path as it was given, for messages and commands.</param>
/// <param name="Full">The path for the file system.</param>
internal sealed record UserPath(string Shown, string Full)
{
    /// <summary>The encoding of a text at this path that is not Unicode; null if the command has no option <c>--encoding</c>.</summary>
    /// <remarks>A path that is derived from this one keeps the value, so the value reaches each file in a folder.</remarks>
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

    /// <summary>Returns the way from a folder to this path, in a form that can be stored and is the same on all systems.</summary>
    public string RelativeTo(UserPath folder) => Path.GetRelativePath(folder.Full, Full).Replace('\\', '/').TrimEnd('/');

    /// <summary>Follows a result of <see cref="RelativeTo"/> from this folder. The path is shown without detours.</summary>
    public UserPath Resolve(string relative)
    {
        // Making a path relative to the current folder only removes the steps that cancel out.
        return Combine(relative).Change(path => Path.IsPathRooted(path) ? Path.GetFullPath(path) : Path.GetRelativePath(".", path));
    }

    /// <summary>Makes the same change to both forms, such as adding an extension.</summary>
    public UserPath Change(Func<string, string> change) => this with { Shown = change(Shown), Full = change(Full) };

    /// <inheritdoc/>
    public override string ToString() => Shown;
}
