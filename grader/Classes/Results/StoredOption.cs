using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>One value of a command-line option or argument that an output folder remembers, so that later runs needn't repeat it.</summary>
/// <remarks>Each value is a row of the folder's <c>options.csv</c>, with the columns option, value and path. A row fills either value or
/// path. Paths are stored relative to the folder, so that it can be moved together with its inputs, and used from any working
/// directory.</remarks>
/// <param name="Name">The option's name, without the leading dashes.</param>
/// <param name="Value">The value as the user would type it.</param>
/// <param name="Path">The file or folder that the value names; null if the value is not a path.</param>
internal sealed record StoredOption(string Name, string Value, UserPath? Path)
{
    /// <summary>Reads the options that a folder remembers; empty if the file doesn't exist.</summary>
    /// <param name="names">The options that the file may contain; null to allow any.</param>
    /// <exception cref="InputException">The file is damaged, or contains another option.</exception>
    public static IEnumerable<StoredOption> ReadAll(UserPath folder, IEnumerable<string>? names, string fileName = ResultsLayout.Options)
    {
        const string Fix = "correct the file, or delete it and give all options again";
        var file = ResultsLayout.PathOf(folder, fileName);
        if (!File.Exists(file)) yield break;
        var columns = NamedColumns.Find(Table.Read(file), head => head.IndexOf("option") is not null)
            ?? throw new InputException($"{file} has no column 'option'; {Fix}");
        foreach (var row in columns.Rows)
        {
            string name = columns.Cell(row, "option");
            var path = columns.UnescapedCell(row, "path") is [_, ..] relative ? folder.Resolve(relative) : null;
            string value = path?.Shown ?? columns.UnescapedCell(row, "value");
            if (names?.Contains(name) == false) throw new InputException($"{file}, line {row.Line}: '{PlainText.Line(name)}' is not an option that this command keeps; {Fix}");
            if (value.Length == 0) throw new InputException($"{file}, line {row.Line}: {name} has no value; {Fix}");
            yield return new(name, value, path);
        }
    }

    /// <summary>Attaches the <c>--encoding</c> that a results folder remembers, if any, to the folder's path.</summary>
    /// <remarks>This lets another command decode the folder's tables as <c>labs batch</c> did, even if its own input has a different
    /// encoding.</remarks>
    public static UserPath WithEncodingOf(UserPath folder) =>
        Find(folder, "encoding") is { } stored ? folder with { Encoding = Encodings.Named(stored.Value) } : folder;

    /// <summary>Returns the first value that a folder remembers for an option; null if there is none.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static StoredOption? Find(UserPath folder, string name) =>
        ReadAll(folder, names: null).FirstOrDefault(option => option.Name == name);

    /// <summary>Replaces the options that a folder remembers.</summary>
    public static void WriteAll(UserPath folder, IEnumerable<StoredOption> options, string fileName = ResultsLayout.Options)
    {
        var rows = options.OrderBy(option => option.Name, StringComparer.Ordinal).Select(option => option.CellsIn(folder));
        new ResultsFolder(folder).WriteShared(fileName, CsvFile.Write(rows.Prepend(["option", "value", "path"])));
    }

    /// <summary>Returns this option's row in a folder's file. Rows can be compared, because they don't depend on how a path was
    /// spelled.</summary>
    public string[] CellsIn(UserPath folder) =>
        Path is null ? [Name, CsvFile.EscapeFormula(Value), ""] : [Name, "", CsvFile.EscapeFormula(Path.RelativeTo(folder))];
}
