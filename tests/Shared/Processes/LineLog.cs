using System.Collections;
using System.Diagnostics;

namespace Shared;

/// <summary>Lines that some threads add and others wait for. An enumeration has the lines that were added before it.</summary>
internal sealed class LineLog<TLine> : IEnumerable<TLine>
    where TLine : class
{
    // Only the end of the writer is polled. A new line wakes the waiting threads at once.
    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(200);
    private readonly List<TLine> _lines = [];

    /// <summary>The number of lines so far, which is the index of the next line.</summary>
    public int Count
    {
        get
        {
            lock (_lines)
            {
                return _lines.Count;
            }
        }
    }

    public void Add(TLine line)
    {
        lock (_lines)
        {
            _lines.Add(line);
            Monitor.PulseAll(_lines);
        }
    }

    /// <summary>Returns the matching lines, from the given index on.</summary>
    public TLine[] FindAll(Func<TLine, bool> fits, int from = 0)
    {
        lock (_lines)
        {
            return [.. _lines.Skip(from).Where(fits)];
        }
    }

    /// <summary>Waits for the first matching line, from the given index on.</summary>
    /// <param name="hasEnded">Returns true if the line can no longer be added.</param>
    /// <returns>Null if the time is up or the writer has ended.</returns>
    public TLine? Await(Func<TLine, bool> fits, TimeSpan timeout, int from = 0, Func<bool>? hasEnded = null)
    {
        var waited = Stopwatch.StartNew();
        lock (_lines)
        {
            for (int next = from; ; Monitor.Wait(_lines, _interval))
            {
                for (; next < _lines.Count; next++)
                {
                    if (fits(_lines[next]))
                    {
                        return _lines[next];
                    }
                }

                if (waited.Elapsed >= timeout || hasEnded?.Invoke() == true)
                {
                    return null;
                }
            }
        }
    }

    public IEnumerator<TLine> GetEnumerator() => FindAll(_ => true).AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
