using System.Numerics;

namespace FedActors.Reports.Timeline;

/// <summary>Bounds a timeline's size: the newest entries stay exact, and older ones are combined on a grid of time.</summary>
internal static class TimelineCompaction
{
    private const int MarksMax = 1400, MarksKept = 200;

    /// <summary>Appends a span. The list keeps its totals, and has at most <paramref name="countMax"/> entries.</summary>
    public static void Add(List<TimelineSpan> spans, in TimelineSpan span, int countMax)
    {
        spans.Add(span);
        if (spans.Count <= countMax)
        {
            return;
        }

        Span<TimelineSpan> old = CollectionsMarshal.AsSpan(spans)[..^(countMax / 4)];
        long cell = CellOf(old[^1].From - old[0].From, countMax / 2);
        int last = 0;
        foreach (ref TimelineSpan next in old[1..])
        {
            if (next.From / cell == old[last].From / cell)
            {
                old[last].Merge(next);
            }
            else
            {
                old[++last] = next;
            }
        }

        spans.RemoveRange(last + 1, old.Length - last - 1);
    }

    public static void Add(List<TimelineMark> marks, TimelineMark mark)
    {
        marks.Add(mark);
        if (marks.Count > MarksMax)
        {
            long cell = CellOf(mark.At - marks[0].At, 256);
            TimelineMark[] old = [.. marks.SkipLast(MarksKept).DistinctBy(each => (each.Kind, each.At / cell))];
            marks.RemoveRange(0, marks.Count - MarksKept);
            marks.InsertRange(0, old);
        }
    }

    // With powers of two, each cell lies within one cell of every later grid.
    private static long CellOf(long length, int cells) => (long)BitOperations.RoundUpToPowerOf2((ulong)(length / cells) + 1);
}
