using Labs.Framework;

namespace Labs.Pages.Tests;

/// <summary>A message between the servers of a <see cref="SampleRun"/>.</summary>
internal sealed record Rumor(int Number, string Text) : IRequest<Heard>;
