using Microsoft.Playwright;
using NUnit.Framework;

namespace Labs.Pages.Tests;

/// <summary>The browser for all tests, which are skipped without one, unless <c>CI</c> is <c>true</c>.</summary>
[SetUpFixture]
public sealed class Browser
{
    private static readonly string[] Names = ["chromium", "chromium-browser", "google-chrome"];

    private static IPlaywright? _playwright;
    private static IBrowser? _browser;

    [OneTimeSetUp]
    public static async Task Launch()
    {
        var program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .SelectMany(folder => Names.Select(name => Path.Combine(folder, name)))
            .FirstOrDefault(File.Exists);
        if (program is null && Environment.GetEnvironmentVariable("CI") != "true")
            Assert.Ignore($"These tests need a browser: {string.Join(" or ", Names)}. On Debian and Ubuntu: apt-get install chromium");
        Assert.That(program, Is.Not.Null, "The browser is missing: apt-get install chromium");
        // A busy machine is slow, but that is not a failure.
        Assertions.SetDefaultExpectTimeout(60_000);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = program, Timeout = 120_000 });
    }

    [OneTimeTearDown]
    public static async Task Close()
    {
        if (_browser is not null)
            await _browser.CloseAsync();
        _playwright?.Dispose();
    }

    /// <summary>Opens an empty page in a new window.</summary>
    public static Task<IPage> NewPageAsync() =>
        _browser!.NewPageAsync(new() { ViewportSize = new() { Width = 1440, Height = 900 } });
}
