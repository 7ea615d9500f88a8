using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Makes printed commands the same on each system. On Windows, the tests get those for Git Bash.</summary>
[SetUpFixture]
public sealed class PosixCommands
{
    [OneTimeSetUp]
    public void ChooseGitBash() => Environment.SetEnvironmentVariable("MSYSTEM", "MINGW64");
}
