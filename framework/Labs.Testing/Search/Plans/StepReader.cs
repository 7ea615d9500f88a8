using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Reads the steps of a plan, whose texts are a stored format. For a wrong step, it suggests the nearest right one.</summary>
/// <param name="forms">The kinds of step of the search. If a text fits several, the first one wins.</param>
internal sealed class StepReader(IReadOnlyList<StepForm> forms, IReadOnlyList<SimulatedNode> nodes)
{
    /// <summary>Reads a step, with its point if it has one.</summary>
    /// <exception cref="FormatException">The step is wrong. The message says what to write.</exception>
    public (PointName? Point, StepCall Call) Read(PlanStep step) => step.Point is { } point
        ? (PointName.Read(point, nodes) ?? throw WrongPoint(), Read(step.Action))
        : (null, Read(step.Text));

    /// <summary>Returns a question such as <c>did you mean 'raft/0'? If not, </c>, or nothing if no valid text is similar.</summary>
    public static string Suggestion(string wrong, IEnumerable<string> valid)
    {
        // Stories call the node raft/0 'server 0'.
        string number = string.Concat(wrong.Reverse().TakeWhile(char.IsAsciiDigit).Reverse());
        string? nearest =
            Spelling.Nearest(wrong, valid) ?? valid.FirstOrDefault(name => name.EndsWith($"/{number}", StringComparison.Ordinal));
        return nearest is null ? "" : $"did you mean '{nearest}'? If not, ";
    }

    private static FormatException WrongPoint() => new($"write a point, a colon and a step; a point is {PointName.Examples}");

    private StepCall Read(string text)
    {
        var problem = Problem.None;
        foreach (var form in forms)
        {
            object?[] values = new object?[form.Words.Length];
            if (text.StartsWith(form.Parts[0], StringComparison.Ordinal)
                && TryReadValues(form, text[form.Parts[0].Length..], 0, values, ref problem))
                return new StepCall(form, values);
        }

        if (text.Split(' ', 2)[0] is "at" or "after" && text.Contains(": ", StringComparison.Ordinal))
            throw WrongPoint();
        string nearest = NearestForm(text) is { } similar ? $"did you mean '{similar}'? If not, " : "";
        throw new FormatException(
            problem.Text ?? $"'{text}' is not a step of this search; {nearest}write one of these:\n  {string.Join("\n  ", forms)}");
    }

    // The nearest form has the most words that the text also has, perhaps misspelled, and the fewest that it lacks.
    private StepForm? NearestForm(string text)
    {
        string[] typed = WordsOf(text);
        return forms.Select(form => (Form: form, Fit: WordsOf(string.Join(' ', form.Parts))
                .Sum(word => typed.Any(one => Spelling.IsTypo(one, word)) ? word.Length : -word.Length)))
            .Where(one => one.Fit > 0).OrderByDescending(one => one.Fit).FirstOrDefault().Form;

        static string[] WordsOf(string sentence) => sentence.ToLowerInvariant().Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
    }

    // Reads the values from a hole on; 'rest' is the text that begins at that hole. A value may contain the words that follow it, as "a to
    // b" does in 'send {} to {}', so each place at which these occur is tried. The wrong value with the best fit becomes the problem.
    private static bool TryReadValues(StepForm form, string rest, int hole, object?[] values, ref Problem problem)
    {
        if (hole == form.Words.Length)
            return rest.Length == 0;
        var (word, next) = (form.Words[hole], form.Parts[hole + 1]);
        bool isLast = hole == form.Words.Length - 1;
        for (int end = 0; end <= rest.Length; end++)
        {
            bool mayEndHere = isLast ? rest.AsSpan(end).SequenceEqual(next) : rest.AsSpan(end).StartsWith(next, StringComparison.Ordinal);
            if (!mayEndHere)
                continue;
            string value = rest[..end];
            if (word.TryRead(value, out values[hole]))
            {
                if (TryReadValues(form, rest[(end + next.Length)..], hole + 1, values, ref problem))
                    return true;
            }
            else if (FitAround(form, hole, rest) is { } fit && fit > problem.Fit)
            {
                problem = new(fit, () => WrongValue(form, word, value));
            }
        }

        return false;
    }

    // How likely a text with a wrong value was meant as this form: the letters of the form's words up to the next hole, plus the right
    // values before it. Null if there are no such letters, or if the text lacks later words of the form.
    private static int? FitAround(StepForm form, int hole, string rest)
    {
        int matchedParts = hole + 2;
        int letters = form.Parts.Take(matchedParts).Sum(part => part.Trim().Length);
        bool hasLaterParts = form.Parts.Skip(matchedParts).All(part => rest.Contains(part, StringComparison.Ordinal));
        return letters > 0 && hasLaterParts ? letters + hole : null;
    }

    private static string WrongValue(StepForm form, IStepWord word, string value)
    {
        // In a list, only one item may be wrong.
        string item = value.Split(',', StringSplitOptions.TrimEntries).FirstOrDefault(one => !word.TryRead(one, out _)) ?? value;
        string suggestion = word.Examples.Skip(1).Any() ? Suggestion(item, word.Examples) : "";
        return $"'{value}' doesn't fit into '{form}'; {suggestion}write {word.Expected}";
    }

    // A wrong value. Its message is written only if no form fits the text.
    private readonly record struct Problem(int Fit, Func<string>? Describe)
    {
        public static Problem None => new(Fit: 0, Describe: null);

        public string? Text => Describe?.Invoke();
    }
}
