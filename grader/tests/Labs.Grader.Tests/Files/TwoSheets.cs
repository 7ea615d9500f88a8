namespace Labs.Grader.Tests;

/// <summary>Writes a workbook from two short texts, in which slashes separate the rows, and bars the cells.</summary>
internal static class TwoSheets
{
    /// <summary>Makes a workbook whose sheets are called 'Empty' and 'Class'.</summary>
    public static byte[] Of(string first, string second, bool hidesSecond = false) =>
        TableTests.Book(Rows(second), cover: Rows(first), state: hidesSecond ? "hidden" : "visible");

    private static string Rows(string sheet) =>
        string.Concat(sheet.Split('/').Select((row, i) => $"<row r='{i + 1}'>{Cells(row, i + 1)}</row>"));

    private static string Cells(string row, int line) =>
        string.Concat(row.Split('|').Select((text, i) => Cell($"{(char)('A' + i)}{line}", text)));

    // A text that begins with = is a formula without a stored value.
    private static string Cell(string place, string text) => text.StartsWith('=')
        ? $"<c r='{place}'><f>{text[1..]}</f></c>"
        : $"<c r='{place}' t='inlineStr'><is><t>{text}</t></is></c>";
}
