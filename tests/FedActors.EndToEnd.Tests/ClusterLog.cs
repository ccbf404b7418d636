using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// The log lines of all processes in a cluster, in the order in which they were read, interleaved with the test's actions.
/// </summary>
internal sealed class ClusterLog
{
    // Generous, because the cores may be shared with builds and other tests. No wait normally needs a tenth of this.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    // Only the last lines are shown in a test's output.
    private const int ShownMax = 3000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly List<SaidLine> _lines = [];
    private readonly List<string> _shown = [];
    private readonly Lock _gate = new();
    private readonly AutoResetEvent _stirred = new(false);

    /// <summary>The time since the log was created.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    /// <summary>The number of lines so far, which is the index of the next line.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _lines.Count;
            }
        }
    }

    /// <summary>Adds a site's log line.</summary>
    public void Add(Site who, JsonElement json)
    {
        var line = new SaidLine(who, Elapsed, json);
        lock (_gate)
        {
            _lines.Add(line);
            _shown.Add($"{line}");
        }

        _stirred.Set();
    }

    /// <summary>Adds a note on a test action, or process output that is not a log line.</summary>
    public void Note(string what)
    {
        lock (_gate)
        {
            _shown.Add(string.Create(CultureInfo.InvariantCulture, $"{Elapsed.TotalSeconds,8:0.000} {what}"));
        }

        _stirred.Set();
    }

    /// <summary>Returns all lines so far that match the predicate.</summary>
    public SaidLine[] All(Func<SaidLine, bool> fits)
    {
        lock (_gate)
        {
            return [.. _lines.Where(fits)];
        }
    }

    /// <summary>Waits for a line that matches the predicate. Only one caller may wait at a time.</summary>
    /// <param name="wanted">A description of the awaited line, for the failure message.</param>
    /// <param name="fits">The predicate.</param>
    /// <param name="after">The index of the first line to consider.</param>
    /// <param name="isHopeless">Returns true if the line can no longer appear. May be null.</param>
    public SaidLine Until(string wanted, Func<SaidLine, bool> fits, int after = 0, Func<bool>? isHopeless = null)
    {
        long began = Stopwatch.GetTimestamp();
        for (int next = after; ;)
        {
            bool isLost = isHopeless?.Invoke() == true;
            lock (_gate)
            {
                for (; next < _lines.Count; next++)
                {
                    if (fits(_lines[next]))
                    {
                        return _lines[next];
                    }
                }
            }

            Assert.False(isLost, $"It ended before this was said: {wanted}. The log of all processes is in the output.");
            Assert.True(Stopwatch.GetElapsedTime(began) < Patience, $"In {Patience} this was not said: {wanted}. The log of all processes is in the output.");
            _stirred.WaitOne(TimeSpan.FromSeconds(0.2));
        }
    }

    /// <summary>Returns the log as text, for diagnosing a failure.</summary>
    public override string ToString()
    {
        lock (_gate)
        {
            int hidden = Math.Max(0, _shown.Count - ShownMax);
            string left = hidden > 0 ? $"({hidden} lines before)\n" : "";
            return left + string.Join('\n', _shown.Skip(hidden));
        }
    }
}
