using System.Diagnostics;

namespace FedActors.Cli.Local;

/// <summary>Shows whether each site of a local federation has gained from a run. It reads the kits, not the seed node.</summary>
internal sealed class UpComparisons(LocalFederation federation, CancellationToken stop)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50), QuietWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    private readonly DateTimeOffset _started = DateTimeOffset.UtcNow;

    /// <param name="isStaying">Whether the nodes keep running, so that they can finish later.</param>
    public void Show(string run, bool isStaying)
    {
        try
        {
            (string, SiteResults)[] kits = [.. federation.Sites.Select(site =>
                (site, new SiteResults(SiteRecords.Read(federation.NodeFileOf(site), []).State)))];
            if (!Await(kits, run, QuietWait) && !isStaying)
            {
                Console.Out.WriteLine($"Waiting up to {WaitMax.TotalMinutes:0} minutes for the sites to train their own models "
                    + "for comparison. Ctrl-C skips this.");
                Await(kits, run, WaitMax);
            }

            SiteComparison[] found = [.. Read(kits, run).Select(each => new SiteComparison(each.Site, each.Kept.Result))];
            if (found is [var first, ..])
            {
                string command = CommandText.Of("site", "results", "--kit", federation.KitOf(first.Site));
                Console.Out.WriteLine(Screen.Printable(
                    string.Join('\n', SiteComparisons.Lines(found).Append($"Each site keeps its comparison: {command}"))));
            }
        }
        catch (Exception error) when (error is MalformedInputException or HoconException or IOException)
        {
            ErrorLine.Warn([$"the sites' comparisons with their own models cannot be read: {error.Message}"]);
        }
    }

    private static IEnumerable<(string Site, SiteResult Kept)> Read((string Site, SiteResults Results)[] kits, string run) =>
        from kit in kits
        let kept = kit.Results.Find(run, TestComparison.Name)
        where kept is not null
        select (kit.Site, kept);

    /// <returns>False if a node is still training when the time is up.</returns>
    private bool Await((string, SiteResults)[] kits, string run, TimeSpan limit)
    {
        long began = Stopwatch.GetTimestamp();
        while (Read(kits, run).Any(each => each.Kept.Result.Kind == TestComparison.PendingKind && each.Kept.Time >= _started)
            && !stop.WaitHandle.WaitOne(Interval))
        {
            if (Stopwatch.GetElapsedTime(began) > limit)
            {
                return false;
            }
        }

        return true;
    }
}
