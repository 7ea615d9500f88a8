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

    private static readonly string[] Weekdays =
    [
        "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
        "montag", "dienstag", "mittwoch", "donnerstag", "freitag", "samstag", "sonntag",
        "lundi", "mardi", "mercredi", "jeudi", "vendredi", "samedi", "dimanche",
        "lunes", "martes", "miércoles", "jueves", "viernes", "sábado", "domingo",
        "lunedì", "martedì", "mercoledì", "giovedì", "venerdì", "sabato", "domenica",
        "segunda-feira", "terça-feira", "quarta-feira", "quinta-feira", "sexta-feira",
        "maandag", "dinsdag", "woensdag", "donderdag", "vrijdag", "zaterdag", "zondag",
    ];

    private static readonly string[] Links = ["at", "on", "um", "den", "uhr", "à", "às", "alle", "om", "t", "-"];

    /// <summary>Finds a month by its name or by at least three of its first letters; null if there is none, or several.</summary>
    public static int? MonthOf(string word) =>
        Months.Index().Where(month => Begins(month.Item, word, lettersMin: 3)).ToArray() is [var only] ? only.Index + 1 : null;

    /// <summary>Whether a word adds nothing to a date and its time, such as a weekday or <c>at</c>.</summary>
    public static bool IsFiller(string word) =>
        Links.Contains(word, StringComparer.OrdinalIgnoreCase) || Begins(Weekdays, word, lettersMin: 2)
        || (word.Length <= 3
            && (word.StartsWith("星期", StringComparison.Ordinal) || word[0] is '周' or '週' || word.EndsWith("曜日", StringComparison.Ordinal)));

    private static bool Begins(string[] names, string word, int lettersMin) =>
        word.Length >= lettersMin && names.Any(name => name.StartsWith(word, StringComparison.OrdinalIgnoreCase));
}
