using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>One value of an option or argument that a folder remembers: a line of its <c>options.csv</c>.</summary>
/// <param name="Name">The name, without dashes.</param>
/// <param name="Value">The value as the user would type it.</param>
/// <param name="Path">The file or folder that the value names; null if it names none.</param>
internal sealed record StoredOption(string Name, string Value, UserPath? Path)
{
    /// <summary>Reads the options of a folder; none if it has no such file.</summary>
    /// <param name="names">The names that the file may have; null for any.</param>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static IEnumerable<StoredOption> ReadAll(UserPath folder, IEnumerable<string>? names, string fileName = ResultsLayout.Options)
    {
        const string Fix = "correct the file, or delete it and give all options again";
        var file = ResultsLayout.Find(folder, fileName);
        if (!File.Exists(file)) yield break;
        var columns = NamedColumns.Find(Table.Read(file), head => head.IndexOf("option") is not null)
            ?? throw new InputException($"{file} has no column 'option'; {Fix}");
        foreach (var row in columns.Rows)
        {
            string name = columns.Cell(row, "option");
            var path = columns.Text(row, "path") is [_, ..] relative ? folder.Resolve(relative) : null;
            string value = path?.Shown ?? columns.Text(row, "value");
            if (names?.Contains(name) == false) throw new InputException($"{file}, line {row.Line}: '{PlainText.Line(name)}' is not an option that this command keeps; {Fix}");
            if (value.Length == 0) throw new InputException($"{file}, line {row.Line}: {name} has no value; {Fix}");
            yield return new(name, value, path);
        }
    }

    /// <summary>Returns a results folder's path with the <c>--encoding</c> that its batch remembers, if any.</summary>
    /// <remarks>Another command thus reads the folder's tables as the batch did, even if its own files have another encoding.</remarks>
    public static UserPath WithEncodingOf(UserPath folder) =>
        Find(folder, "encoding") is { } stored ? folder with { Encoding = Encodings.Named(stored.Value) } : folder;

    /// <summary>Reads one option of another command's folder; null if the folder doesn't remember it.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static StoredOption? Find(UserPath folder, string name) =>
        ReadAll(folder, names: null).FirstOrDefault(option => option.Name == name);

    /// <summary>Writes the options of a folder. Paths begin at the folder, so that it can move together with its inputs.</summary>
    public static void WriteAll(UserPath folder, IEnumerable<StoredOption> options, string fileName = ResultsLayout.Options)
    {
        var rows = options.OrderBy(option => option.Name, StringComparer.Ordinal).Select(option => option.CellsIn(folder));
        new ResultsFolder(folder).WriteShared(fileName, CsvFile.Write(rows.Prepend(["option", "value", "path"])));
    }

    /// <summary>Returns the line in a folder's file. It doesn't depend on how a path was spelled.</summary>
    public string[] CellsIn(UserPath folder) =>
        Path is null ? [Name, CsvFile.Plain(Value), ""] : [Name, "", CsvFile.Plain(Path.RelativeTo(folder))];
}
