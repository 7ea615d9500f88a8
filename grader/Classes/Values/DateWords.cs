using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>The words in dates, in English, German, French, Spanish, Italian, Portuguese and Dutch.</summary>
/// <remarks>The grader runs without the cultures of .NET, so that it behaves the same on all machines.</remarks>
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

    private static readonly string[] Links = ["at", "on", "um", "den", "à", "às", "alle", "om", "t", "-"];

    /// <summary>Finds a month by its name or by at least three of its first letters; null if there is none, or several.</summary>
    public static int? MonthOf(string word) =>
        Months.Index().Where(month => Begins(month.Item, word, lettersMin: 3)).ToArray() is [var only] ? only.Index + 1 : null;

    /// <summary>Lists the weekdays whose names begin with a word of at least two letters; 'di' is a Tuesday or a Sunday.</summary>
    public static IsoDayOfWeek[] WeekdaysOf(string word) =>
        [.. Weekdays.Index().Where(day => Begins(day.Item, word, lettersMin: 2)).Select(day => (IsoDayOfWeek)(day.Index + 1))];

    /// <summary>Whether a word only links a date and its time, as <c>at</c> does.</summary>
    public static bool IsLink(string word) => Links.Contains(word, StringComparer.OrdinalIgnoreCase);

    private static bool Begins(string[] names, string word, int lettersMin) =>
        word.Length >= lettersMin && names.Any(name => name.StartsWith(word, StringComparison.OrdinalIgnoreCase));
}
