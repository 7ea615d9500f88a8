using System.Globalization;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Spectre.Console;

namespace Labs.Grader.Classes;

/// <summary>Shows the <see cref="MatchingTable"/> in a small terminal: which submission counts for which students.</summary>
/// <remarks>A table that is too wide is wrapped like prose, and becomes unreadable. So this one has only four columns, gives each student
/// of a team a line, and shortens a name that doesn't fit. <c>matching.csv</c> has the details.</remarks>
internal sealed class DryRunTable
{
    private const string Gap = "  ";
    private const string Ellipsis = "...";

    // Some terminals wrap a line that fills the last column.
    private const int Width = Screen.Width - 1;

    // A student's name matters more than that of a submission, which keeps at least this many columns.
    private const int ItemWidthMin = 17;

    private static readonly Row Header = new("outcome", "submission", ["students"], "handed in", Note: "");

    private readonly MatchingTable _table;
    private readonly Row[] _rows;
    private readonly int _outcomeWidth;
    private readonly int _itemWidth;
    private readonly int _studentWidth;

    public DryRunTable(MatchingTable table)
    {
        _table = table;
        // A roster's row that is not a student has a message of its own. The entries of one submission share a row.
        var shown = table.Rows.Where(row => !row.IsRoutine && (row.Source == MatchingTable.OfDownload || row.Students.Count > 0))
            .DistinctBy(row => (row.Source, row.BriefItem is null, row.BriefItem ?? row.Item));
        _rows = [Header, .. shown.Select(RowOf)];

        // In a row without a submission, the outcome may reach into that column.
        _outcomeWidth = WidthOf(_rows.Where(row => row.Item.Length > 0).Select(row => row.Outcome));
        int room = Width - _outcomeWidth - WidthOf(_rows.Select(row => row.Time)) - (3 * Gap.Length);
        int itemWidth = WidthOf(_rows.Select(row => row.Item));
        _studentWidth = Math.Min(WidthOf(_rows.SelectMany(row => row.Students)), room - Math.Min(itemWidth, ItemWidthMin));
        _itemWidth = Math.Min(itemWidth, room - _studentWidth);
    }

    /// <summary>Lists the table's lines, and then one with the count of each outcome.</summary>
    public IEnumerable<string> Lines()
    {
        var totals = _table.Rows.GroupBy(row => row.Source)
            .Select(rows => $"{(rows.Key == MatchingTable.OfDownload ? "Entries" : "Rows")}: {CountOutcomes(rows)}.");
        return _rows.SelectMany(LinesOf).Concat(WindowLine.Wrap(string.Join(' ', totals), Width).Split('\n'));
    }

    private static Row RowOf(MatchingRow row) => new(
        row.OutcomeInWords,
        row.Source == MatchingTable.OfDownload ? PlainText.Line(row.BriefItem ?? row.Item) : "",
        [.. row.Students.Select(student => PlainText.Line(student))],
        row.BriefTime,
        PlainText.Line(row.BriefNote));

    // GetCellWidth counts terminal columns, of which a Chinese character takes two.
    private static int WidthOf(IEnumerable<string> cells) => cells.Max(cell => cell.GetCellWidth());

    private static string Pad(string text, int width) => text + new string(' ', Math.Max(0, width - text.GetCellWidth()));

    // Names may differ at either end, so a long one loses its middle.
    private static string Fit(string text, int width)
    {
        if (text.GetCellWidth() <= width) return Pad(text, width);
        var letters = new StringInfo(text);
        var shortened =
            from kept in Enumerable.Range(2, Math.Clamp(letters.LengthInTextElements - 2, 0, width)).Reverse()
            select letters.SubstringByTextElements(0, kept - (kept / 2)) + Ellipsis
                + letters.SubstringByTextElements(letters.LengthInTextElements - (kept / 2));
        return Pad(shortened.FirstOrDefault(one => one.GetCellWidth() <= width, Ellipsis), width);
    }

    private static string CountOutcomes(IEnumerable<MatchingRow> rows) => string.Join(
        ", ", rows.OrderBy(row => row.Outcome).CountBy(row => row.OutcomeInWords).Select(sum => $"{sum.Value:N0} {sum.Key}"));

    private IEnumerable<string> LinesOf(Row row)
    {
        int startWidth = _outcomeWidth + Gap.Length + _itemWidth;
        string start = row.Item.Length == 0 ? row.Outcome : Pad(row.Outcome, _outcomeWidth) + Gap + Fit(row.Item, _itemWidth);
        string first = string.Join(Gap, Pad(start, startWidth), Fit(row.Students.FirstOrDefault(""), _studentWidth), row.Time).TrimEnd();
        bool hasRoomForNote = first.GetCellWidth() + Gap.Length + row.Note.GetCellWidth() <= Width;
        yield return hasRoomForNote ? (first + Gap + row.Note).TrimEnd() : first;
        foreach (string student in row.Students.Skip(1)) yield return Pad("", startWidth) + Gap + Fit(student, _studentWidth).TrimEnd();
        if (hasRoomForNote || row.Note.Length == 0) yield break;
        foreach (string line in WindowLine.Wrap(Pad("", _outcomeWidth) + Gap + row.Note, Width).Split('\n')) yield return line;
    }

    private sealed record Row(string Outcome, string Item, string[] Students, string Time, string Note);
}
