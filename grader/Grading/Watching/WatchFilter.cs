using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Reminds the student that options of <c>labs watch</c> leave out some of the lab's scenarios.</summary>
/// <remarks>A session can last for hours, and clearing the screen erases the command that started it. Without a reminder, a student would
/// mistake a pass of a few scenarios for a pass of the whole lab.</remarks>
/// <param name="Parts">The value of <c>--part</c>; null if it is missing.</param>
/// <param name="Patterns">The values of <c>--scenario</c>.</param>
/// <param name="OnlyOwnTests">Whether <c>--mine</c> was given, which runs only the tests that the student has written.</param>
internal sealed record WatchFilter(string? Parts, IReadOnlyList<string> Patterns, bool OnlyOwnTests)
{
    /// <summary>Returns the reminder for each screen; null if the options leave none of the lab's scenarios out.</summary>
    /// <param name="chosen">The number of the lab's scenarios that are run.</param>
    /// <param name="all">The number of scenarios that the lab has.</param>
    public string? Describe(int chosen, int all)
    {
        string options = string.Join(' ', Options());
        if (OnlyOwnTests) return $"Filter: {options} runs only tests in {MyTests.Folder}.";
        return chosen < all ? $"Filter: {options} runs only {chosen} of the lab's {all} scenarios." : null;
    }

    private IEnumerable<string> Options()
    {
        if (OnlyOwnTests) yield return "--mine";
        if (Parts is not null) yield return $"--part {ShellWord.Quote(Parts)}";
        foreach (string pattern in Patterns) yield return $"--scenario {ShellWord.Quote(pattern)}";
    }
}
