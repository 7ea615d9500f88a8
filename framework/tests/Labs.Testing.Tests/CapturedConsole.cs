namespace Labs.Testing.Tests;

/// <summary>Collects what this process prints, until it is disposed. The tests of this project run one at a time.</summary>
internal sealed class CapturedConsole : IDisposable
{
    private readonly TextWriter _before = Console.Out;
    private readonly StringWriter _printed = new() { NewLine = "\n" };

    public CapturedConsole() => Console.SetOut(_printed);

    public string Text => _printed.ToString();

    public void Dispose()
    {
        Console.SetOut(_before);
        _printed.Dispose();
    }
}
