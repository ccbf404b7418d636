using System.Text.Json.Nodes;

namespace FedActors.Computations.Statistics;

/// <summary>
/// Decodes one site's contribution to the column sums into counts, means and standard deviations, for the site's log.
/// </summary>
internal static class SumsReading
{
    /// <param name="sums">The summed vector after the previous round.</param>
    /// <param name="part">The output of <see cref="ColumnSums.Fill"/>.</param>
    public static JsonObject Of(ColumnLayout layout, int round, ReadOnlySpan<float> sums, ReadOnlySpan<float> part)
    {
        JsonObject columns = [], people = [];
        for (int field = 0; field < layout.Fields.Count; field++)
        {
            ColumnLayout.Field column = layout.Fields[field];
            if (column.Words is null)
            {
                columns[column.Name] = Numbers(layout, field, round, layout.FrameOf(sums, field, round), part);
            }
            else if (round == 1)
            {
                columns[column.Name] = Counts(layout, column.Words, part.Slice(layout.OffsetOf(field), column.Words.Count));
                people[column.Name] = new JsonObject(column.Words.Zip(layout.ReadPeople(part, field))
                    .Where(each => each.Second > 0).Select(each => KeyValuePair.Create(each.First, (JsonNode?)each.Second)));
            }
        }

        return round == 1
            ? new JsonObject { ["rows"] = layout.RowsOf(part[0]), ["columns"] = columns, ["people at least"] = people }
            : new JsonObject { ["columns"] = columns };
    }

    private static JsonObject Numbers(ColumnLayout layout, int field, int round, (double Centre, double Unit) frame, ReadOnlySpan<float> part)
    {
        (double present, double mean, double deviation) = ColumnLayout.Read(part.Slice(layout.MomentsOf(field, round), ColumnLayout.Moments));
        var found = new JsonObject { ["values"] = layout.RowsOf(present) };
        if (present > 0)
        {
            (found["mean"], found["deviation"]) = (frame.Centre + (mean * frame.Unit), deviation * frame.Unit);
        }

        if (present > 0 && round == ColumnLayout.Rounds && layout.Bins > 0)
        {
            string[] edges = [.. ColumnLayout.Edges.Select(edge => $"{frame.Centre + (edge * frame.Unit):G9}")];
            string[] bins = [$"below {edges[0]}", .. edges.Zip(edges.Skip(1), (from, to) => $"{from} to {to}"), $"from {edges[^1]}"];
            found["histogram"] = Counts(layout, bins, part.Slice(layout.HistogramOf(field), layout.Bins));
        }

        if (layout.ReadPeople(part, field) is [var below, var above] && below + above > 0)
        {
            found["people beyond five deviations at least"] = new JsonObject { ["below"] = below, ["above"] = above };
        }

        return found;
    }

    private static JsonObject Counts(ColumnLayout layout, IReadOnlyList<string> names, ReadOnlySpan<float> shares)
    {
        var counts = new JsonObject();
        for (int i = 0; i < shares.Length; i++)
        {
            if (layout.RowsOf(shares[i]) is > 0 and var rows)
            {
                counts[names[i]] = rows + ((long?)counts[names[i]] ?? 0);
            }
        }

        return counts;
    }
}
