using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Recognizes the names of months and weekdays in dates, in English, German, French, Spanish, Italian, Portuguese and Dutch, and
/// weekdays also in Chinese and Japanese.</summary>
/// <remarks>The grader runs without .NET's culture data, so that it behaves the same on all machines, and therefore needs its own tables. A
/// word matches if it is a prefix of a name, so only abbreviations that are not prefixes, such as 'mrz', need an entry.</remarks>
internal static class DateWords
{
    private static readonly string[][] Months =
    [
        ["january", "januar", "jänner", "janvier", "enero", "gennaio", "janeiro", "januari"],
        ["february", "februar", "février", "febrero", "febbraio", "fevereiro", "februari"],
        ["march", "märz", "mrz", "mars", "marzo", "março", "maart", "mrt"],
        ["april", "avril", "abril", "aprile"],
        ["may", "mai", "mayo", "maggio", "maio", "mei"],
        ["june", "juni", "juin", "junio", "giugno", "junho"],
        ["july", "juli", "juillet", "julio", "luglio", "julho"],
        ["august", "août", "agosto", "augustus"],
        ["september", "septembre", "septiembre", "settembre", "setembro"],
        ["october", "oktober", "octobre", "octubre", "ottobre", "outubro"],
        ["november", "novembre", "noviembre", "novembro"],
        ["december", "dezember", "décembre", "diciembre", "dicembre", "dezembro"],
    ];

    private static readonly string[][] Weekdays =
    [
        ["monday", "montag", "lundi", "lunes", "lunedì", "segunda-feira", "maandag", "星期一", "周一", "週一", "月曜日"],
        ["tuesday", "dienstag", "mardi", "martes", "martedì", "terça-feira", "dinsdag", "星期二", "周二", "週二", "火曜日"],
        ["wednesday", "mittwoch", "mercredi", "miércoles", "mercoledì", "quarta-feira", "woensdag", "星期三", "周三", "週三", "水曜日"],
        ["thursday", "donnerstag", "jeudi", "jueves", "giovedì", "quinta-feira", "donderdag", "星期四", "周四", "週四", "木曜日"],
        ["friday", "freitag", "vendredi", "viernes", "venerdì", "sexta-feira", "vrijdag", "星期五", "周五", "週五", "金曜日"],
        ["saturday", "samstag", "samedi", "sábado", "sabato", "zaterdag", "星期六", "周六", "週六", "土曜日"],
        ["sunday", "sonntag", "dimanche", "domingo", "domenica", "zondag", "星期日", "星期天", "周日", "周天", "週日", "日曜日"],
    ];

    // The 't' is the separator of ISO 8601, as in '2026-10-15T23:59'.
    private static readonly string[] Links = ["at", "by", "on", "um", "den", "à", "às", "alle", "om", "t", "-"];

    /// <summary>Returns the month (1 to 12) for a name, or for a prefix of at least three letters; null if no month or several months
    /// match.</summary>
    public static int? MonthOf(string word) =>
        Months.Index().Where(month => HasPrefix(month.Item, word, lettersMin: 3)).ToArray() is [var only] ? only.Index + 1 : null;

    /// <summary>Lists the weekdays whose names begin with a word of at least two letters.</summary>
    /// <remarks>There may be several: 'di' is Tuesday in German and Sunday in French.</remarks>
    public static IsoDayOfWeek[] WeekdaysOf(string word) =>
        [.. Weekdays.Index().Where(day => HasPrefix(day.Item, word, lettersMin: 2)).Select(day => (IsoDayOfWeek)(day.Index + 1))];

    /// <summary>Whether a word is a filler between the parts of a date and time, such as <c>at</c>.</summary>
    public static bool IsLink(string word) => Links.Contains(word, StringComparer.OrdinalIgnoreCase);

    private static bool HasPrefix(string[] names, string word, int lettersMin) =>
        word.Length >= lettersMin && names.Any(name => name.StartsWith(word, StringComparison.OrdinalIgnoreCase));
}
