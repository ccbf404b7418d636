using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// The log lines of all processes in a cluster, in the order in which they were read, interleaved with the test's actions.
/// </summary>
internal sealed class ClusterLog
{
    // Only the last lines are shown in a test's output.
    private const int ShownMax = 3000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly LineLog<SaidLine> _lines = new();
    private readonly LineLog<string> _shown = new();

    /// <summary>The time since the log was created.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    /// <summary>The number of lines so far, which is the index of the next line.</summary>
    public int Count => _lines.Count;

    /// <summary>Adds a site's log line.</summary>
    public void Add(Site who, JsonElement json)
    {
        var line = new SaidLine(who, Elapsed, json);
        _shown.Add($"{line}");
        _lines.Add(line);
    }

    /// <summary>Adds a note on a test action, or process output that is not a log line.</summary>
    public void Note(string what) =>
        _shown.Add(string.Create(CultureInfo.InvariantCulture, $"{Elapsed.TotalSeconds,8:0.000} {what}"));

    /// <summary>Notes that a site has ended, with its standard error.</summary>
    public void NoteEnd(string name, string errors) => Note(errors == "" ? $"{name} has ended" : $"{name} has ended: {errors}");

    /// <summary>Returns all lines so far that match the predicate.</summary>
    public SaidLine[] All(Func<SaidLine, bool> fits) => _lines.FindAll(fits);

    /// <summary>Waits for a line that matches the predicate.</summary>
    /// <param name="wanted">A description of the awaited line, for the failure message.</param>
    /// <param name="fits">The predicate.</param>
    /// <param name="after">The index of the first line to consider.</param>
    /// <param name="isHopeless">Returns true if the line can no longer appear. May be null.</param>
    public SaidLine Until(string wanted, Func<SaidLine, bool> fits, int after = 0, Func<bool>? isHopeless = null)
    {
        SaidLine? line = _lines.Await(fits, WatchedProcess.Patience, after, isHopeless);
        Assert.True(line is not null,
            $"The site ended, or the time was up, before this was said: {wanted}. The log of all processes is in the output.");
        return line;
    }

    /// <summary>Returns the log as text, for diagnosing a failure.</summary>
    public override string ToString()
    {
        int hidden = Math.Max(0, _shown.Count - ShownMax);
        string left = hidden > 0 ? $"({hidden} lines before)\n" : "";
        return left + string.Join('\n', _shown.Skip(hidden));
    }
}
