namespace FedActors.Reports.Timeline;

/// <summary>The stored form of a timeline: variable-length integers in Base64, with times as differences.</summary>
internal static class TimelineCodec
{
    // The first format lacks SiteActivity.Starting.
    private const int FirstFormat = 1, Format = 2;

    public static string Write(RunTimeline timeline)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        Put(writer, Format, timeline.From, timeline.To, timeline.Epoch, timeline.IsPartial ? 1 : 0, timeline.Rows.Count);
        foreach (TimelineRow row in timeline.Rows)
        {
            Put(writer, row.Site);
            PutSpans(writer, row.Tasks);
            PutSpans(writer, row.Absences);
        }

        Put(writer, timeline.Skipped, timeline.Marks.Count);
        foreach (TimelineMark mark in timeline.Marks)
        {
            Put(writer, (long)mark.Kind, mark.At - timeline.From, mark.Round, mark.Gap);
        }

        return Convert.ToBase64String(bytes.GetBuffer(), 0, (int)bytes.Length);
    }

    /// <returns>Null if the text is missing, damaged or of a later format. A run must not fail because of its chart.</returns>
    public static RunTimeline? Read(string? text)
    {
        try
        {
            using var reader = new BinaryReader(new MemoryStream(Convert.FromBase64String(text ?? "")));
            return (text is null ? 0 : reader.Read7BitEncodedInt64()) switch
            {
                FirstFormat => Read(reader.Read7BitEncodedInt64, SiteActivity.Downloading),
                Format => Read(reader.Read7BitEncodedInt64, SiteActivity.Starting),
                _ => null,
            };
        }
        catch (Exception error) when (error is FormatException or EndOfStreamException)
        {
            return null;
        }
    }

    private static RunTimeline Read(Func<long> next, SiteActivity first)
    {
        (long from, long to, long epoch, bool isPartial) = (next(), next(), next(), next() == 1);
        TimelineRow[] rows = Repeat(next(), () => new TimelineRow((int)next(), ReadSpans(next, first), ReadSpans(next, first)));
        long skipped = next();
        TimelineMark[] marks = Repeat(next(), () => new TimelineMark((MarkKind)next(), from + next(), (int)next(), next()));
        return new RunTimeline(from, to, epoch, rows, marks, isPartial, skipped);
    }

    private static void PutSpans(BinaryWriter writer, TimelineSpan[] spans)
    {
        Put(writer, spans.Length);
        long end = 0;
        foreach (ref TimelineSpan span in spans.AsSpan())
        {
            Put(writer, span.From - end, span.To - span.From, span.Round, span.IsMerged ? 1 : 0);
            Put(writer, span.Tasks, span.Shortened, span.Late, span.Lost);
            Put(writer, span.Times);
            end = span.To;
        }
    }

    private static TimelineSpan[] ReadSpans(Func<long> next, SiteActivity first)
    {
        long end = 0;
        return Repeat(next(), () =>
        {
            var span = new TimelineSpan
            {
                From = end += next(), To = end += next(), Round = (int)next(), IsMerged = next() == 1,
                Tasks = (int)next(), Shortened = (int)next(), Late = (int)next(), Lost = (int)next(),
            };
            for (int i = (int)first; i < ActivityTimes.Count; i++)
            {
                span.Times[i] = next();
            }

            return span;
        });
    }

    // The list grows as it is read, so a damaged count cannot exhaust memory.
    private static T[] Repeat<T>(long count, Func<T> read)
    {
        List<T> items = [];
        while (items.Count < count)
        {
            items.Add(read());
        }

        return [.. items];
    }

    private static void Put(BinaryWriter writer, params ReadOnlySpan<long> numbers)
    {
        foreach (long number in numbers)
        {
            writer.Write7BitEncodedInt64(number);
        }
    }
}
