namespace Labs.Testing.Tests;

/// <summary>Gives each check of a history a rule that is named after it.</summary>
internal static class AnyRule
{
    public static Rule For(string check) => Rule.Safety(check, "A", "Each answer is right.");
}
