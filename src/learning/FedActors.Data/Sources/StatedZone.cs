namespace FedActors.Data.Sources;

/// <summary>
/// The zone of a Parquet column. Its cells stay in UTC, so that filters, fingerprints and saved models read them as before.
/// </summary>
internal sealed class StatedZone(TimeZoneInfo zone)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Returns null if the column has no zone other than UTC.</summary>
    /// <exception cref="DataRequestException">This machine does not know the zone.</exception>
    public static StatedZone? Find(Table table, string column)
    {
        if (table.PlaceOf(column) is not { } place || table.FindZoneName(place) is not { } name
            || name is "UTC" or "Etc/UTC" or "Z" or "+00:00")
        {
            return null;
        }

        if (DateTimeOffset.TryParseExact($"2000 {name}", "yyyy zzz", CultureInfo.InvariantCulture, default, out var example))
        {
            return new(TimeZoneInfo.CreateCustomTimeZone(name, example.Offset, name, name));
        }

        string problem = $"\"{column}\" has a time zone that this machine does not know. Install the zone database (tzdata), or "
            + "save local times without a zone.";
        return TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? found)
            ? new(found)
            : throw new DataRequestException(table.Profile.Source, $"{problem} The zone is {Quote.Shorten(name)}.", problem);
    }

    /// <summary>Converts days since 1970 from UTC to the local clock.</summary>
    public double ToLocal(double days) =>
        ToInstant(days) is { } time ? (time.DateTime - DateTime.UnixEpoch).TotalDays : days;

    /// <summary>Returns a cell in UTC as a local time with its offset. Other text stays as it is.</summary>
    public string AddOffset(string cell)
    {
        DateSigns signs = DateSigns.None;
        if (!DateText.TryRead(cell, default, out double days, ref signs) || ToInstant(days) is not { } time)
        {
            return cell;
        }

        return time.Millisecond == 0 ? $"{time:yyyy-MM-ddTHH:mm:sszzz}" : TypedText.FormatWithOffset(time);
    }

    /// <summary>Returns an offset such as +01:00. The hour that repeats in autumn gets that of winter.</summary>
    public string FormatOffset(DateTime local) =>
        $"{new DateTimeOffset(2000, 1, 1, 0, 0, 0, FindOffset(local) ?? FindOffsetAt(local, -Day)):zzz}";

    /// <summary>Whether the clocks skip this time in spring.</summary>
    public bool Skips(DateTime local) => FindOffset(local) is null;

    /// <summary>
    /// Returns the offset, of the next day or else the last, with which the clocks show this time. <see cref="TimeZoneInfo"/> is
    /// asked only about instants, because it misplaces local times in Dublin, whose standard time is that of summer.
    /// </summary>
    private TimeSpan? FindOffset(DateTime local)
    {
        foreach (TimeSpan offset in (ReadOnlySpan<TimeSpan>)[FindOffsetAt(local, Day), FindOffsetAt(local, -Day)])
        {
            if (FindOffsetAt(local, -offset) == offset)
            {
                return offset;
            }
        }

        return null;
    }

    private TimeSpan FindOffsetAt(DateTime time, TimeSpan shift) =>
        zone.GetUtcOffset(new DateTime(Math.Clamp(time.Ticks + shift.Ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc));

    private DateTimeOffset? ToInstant(double days) => days is > -700_000 and < 2_900_000
        ? TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Round(days * 86_400_000)), zone)
        : null;
}
