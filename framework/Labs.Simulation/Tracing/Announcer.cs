using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Remembers which story of the scenario holds at each event, in a traced run.</summary>
/// <remarks>An announcement is not an event, so adding one to a scenario changes no event's number.</remarks>
internal sealed class Announcer(Trace trace)
{
    private static readonly Announcement Silence = new("", null);

    private readonly List<Story> _open = [];
    private readonly List<Announcement> _changes = [];
    private readonly ConditionalWeakTable<Exception, Announcement> _thrown = [];

    /// <summary>The story of an untraced run, which does nothing.</summary>
    public static IDisposable Unrecorded { get; } = new Story(null, Silence);

    private Announcement Current => _open is [.., var last] ? last.Announcement : Silence;

    /// <summary>Begins a story. Disposing of the result ends it, and all that have begun since.</summary>
    public IDisposable Begin(string text, SourceLine? source)
    {
        var story = new Story(this, string.IsNullOrWhiteSpace(text) ? Silence : new Announcement(text, source));
        _open.Add(story);
        ChangeTo(Current);
        return story;
    }

    /// <summary>Records the story in which the suite first throws an exception.</summary>
    public void NoteThrown(Exception error) => _thrown.TryAdd(error, Current);

    /// <summary>Goes back to the story of an exception that ends the run, because it may have left that story's block.</summary>
    public void EndBy(Exception error)
    {
        if (_thrown.TryGetValue(error, out var story))
            ChangeTo(story);
    }

    /// <summary>Ends all stories.</summary>
    public void EndAll()
    {
        _open.Clear();
        ChangeTo(Silence);
    }

    /// <summary>Returns the changes of the story, oldest first, with the final numbers of their events.</summary>
    public IReadOnlyList<Announcement> ToList() =>
        _changes.ConvertAll(change => change with { AfterEvent = trace.Final.NumberOfLastUpTo(change.AfterEvent) });

    private void End(Story story)
    {
        int index = _open.LastIndexOf(story);
        if (index < 0)
            return;
        _open.RemoveRange(index, _open.Count - index);
        ChangeTo(Current);
    }

    private void ChangeTo(Announcement story) => _changes.Add(story with { AfterEvent = trace.NextNumber - 1 });

    private sealed class Story(Announcer? announcer, Announcement announcement) : IDisposable
    {
        public Announcement Announcement => announcement;

        public void Dispose() => announcer?.End(this);
    }
}
