namespace FedActors.Reports.Summaries;

/// <summary>Adds up a run's timeline, and says where the time went.</summary>
internal static class TimeReport
{
    /// <summary>Returns null if no task was timed.</summary>
    public static TimeSpent? AddUp(RunTimeline timeline)
    {
        double training = 0, transfer = 0, waiting = 0;
        foreach (TimelineRow row in timeline.Rows)
        {
            TimelineSpan site = row.Total();
            long trained = site[SiteActivity.Training] + site[SiteActivity.Shortened] + site[SiteActivity.Late];
            long transferred = site[SiteActivity.Downloading] + site[SiteActivity.Uploading];
            long observed = timeline.To - timeline.From - site[SiteActivity.Absent] - site[SiteActivity.Untimed];
            training += trained;
            transfer += transferred;
            waiting += Math.Max(0, observed - AddUpGaps(timeline, row) - trained - transferred);
        }

        double FindMean(double microseconds) => Math.Round(microseconds / 1e6 / timeline.Rows.Count, 3);
        return training + transfer > 0 ? new TimeSpent(FindMean(training), FindMean(transfer), FindMean(waiting)) : null;
    }

    /// <summary>Adds the bytes of the committed rounds, as their encodings give them.</summary>
    public static TimeSpent AddBytes(TimeSpent time, FleetEstimate fleet, RunOptions run)
    {
        double updates = fleet.Sites.Values.Sum(site => site.Counted);
        (double down, double up) = fleet.UploadBits is null
            ? (updates * run.Download.BitsPerValue, updates * run.Local.Compression.BitsPerValue)
            : (fleet.DownloadBitsSum, fleet.UploadBitsSum);
        return up == 0 || fleet.Dimension == 0 ? time : time with
        {
            DownloadedBytes = (long)(down * fleet.Dimension / 8), UploadedBytes = (long)(up * fleet.Dimension / 8),
        };
    }

    /// <summary>Returns the line of the summary, if the time is known.</summary>
    public static IEnumerable<string> Lines(TimeSpent? time)
    {
        if (time is not { TotalSeconds: > 0 })
        {
            return [];
        }

        string Describe(double seconds) => $"{Figures.Seconds(seconds)} ({100 * seconds / time.TotalSeconds:0} %)";
        string bytes = time is { DownloadedBytes: { } down, UploadedBytes: { } up }
            ? $"; all sites downloaded about {Figures.Bytes(down)} and uploaded {Figures.Bytes(up)}" : "";
        return
        [
            $"time of an average site: training {Describe(time.TrainingSeconds)}, transfer {Describe(time.TransferSeconds)}, "
                + $"waiting {Describe(time.WaitingSeconds)}{bytes}",
        ];
    }

    /// <summary>Returns the time without a leader, as after a stop, that the site's absences do not cover already.</summary>
    private static long AddUpGaps(RunTimeline timeline, TimelineRow row) => timeline.Marks
        .Where(mark => mark.Kind == MarkKind.Leader)
        .Where(mark => !row.Absences.Any(absence => absence.From <= mark.At - mark.Gap && absence.To >= mark.At))
        .Sum(mark => mark.Gap);
}
