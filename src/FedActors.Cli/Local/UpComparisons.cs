using System.Diagnostics;

namespace FedActors.Cli.Local;

/// <summary>Shows each local site's model, and whether it has gained from a run. It reads the kits, not the seed node.</summary>
internal sealed class UpComparisons(LocalFederation federation, LocalProcesses processes, bool isBrief, CancellationToken stop)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50), QuietWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    private readonly DateTimeOffset _started = DateTimeOffset.UtcNow;

    /// <param name="isStaying">Whether the nodes keep running, so that they can finish later.</param>
    public void Show(string run, bool isStaying)
    {
        try
        {
            Kit[] kits = [.. federation.Sites.Select(site => new Kit(site, SiteRecords.Read(federation.NodeFileOf(site), [])))];
            if (!Await(kits, run, QuietWait) && !isStaying)
            {
                Console.Out.WriteLine($"Waiting up to {WaitMax.TotalMinutes:0} minutes for the sites to train their own models. "
                    + "Ctrl-C skips this.");
                Await(kits, run, WaitMax);
            }

            foreach (string line in ListComparisons(kits, run).Concat(ListModels(kits, run)))
            {
                Console.Out.WriteLine(Screen.Printable(line));
            }
        }
        catch (Exception error) when (error is MalformedInputException or HoconException or IOException)
        {
            ErrorLine.Warn([$"the sites' comparisons with their own models cannot be read: {error.Message}"]);
        }
    }

    private IEnumerable<string> ListComparisons(Kit[] kits, string run)
    {
        SiteComparison[] found =
        [
            .. from kit in kits
               let kept = kit.FindComparison(run)
               where kept is not null
               select new SiteComparison(kit.Site, kept.Result),
        ];
        if (found is not [var first, ..])
        {
            return [];
        }

        if (isBrief)
        {
            return SiteComparisons.Summarise(found);
        }

        string command = CommandText.Of("site", "results", "--kit", federation.KitOf(first.Site));
        return SiteComparisons.Lines(found).Append($"Each site keeps its comparison: {command}");
    }

    private string[] ListModels(Kit[] kits, string run)
    {
        ModelFolder[] folders = [.. kits.SelectMany(kit => kit.Records.Models.FindLatest(run))];
        if (isBrief && folders is [var first, ..] && folders.All(folder => ModelFolderText.DescribeLack(folder) is null))
        {
            return [$"  Each site keeps its model, as in {Path.GetRelativePath(".", first.ModelFile)}."];
        }

        string[] lines =
        [
            .. from kit in kits
               from folder in kit.Records.Models.FindLatest(run)
               select $"  {kit.Site}: {ModelFolderText.DescribeLack(folder) ?? Path.GetRelativePath(".", folder.ModelFile)}",
        ];
        return lines is [] ? [] : ["", "Each site's model, which needs no seed node:", .. lines];
    }

    /// <returns>False if a node is still training when the time is up.</returns>
    private bool Await(Kit[] kits, string run, TimeSpan limit)
    {
        long began = Stopwatch.GetTimestamp();
        while (kits.ExceptBy([.. processes.ListExited(), .. processes.ListStruck()], kit => kit.Site)
            .Any(kit => IsWorking(kit, run)) && !stop.WaitHandle.WaitOne(Interval))
        {
            if (Stopwatch.GetElapsedTime(began) > limit)
            {
                return false;
            }
        }

        return true;
    }

    private bool IsWorking(Kit kit, string run) => kit.Records.Models.FindLatest(run).Any(folder => folder.IsPending)
        || (kit.FindDeferred(run) is { Result.Kind: TestComparison.PendingKind } kept && kept.Time >= _started);

    private sealed record Kit(string Site, SiteRecords Records)
    {
        public SiteResult? FindDeferred(string run) => new SiteResults(Records.State).Find(run, TestComparison.Name);

        public SiteResult? FindComparison(string run) =>
            FindDeferred(run) ?? (Records.Models.FindLatest(run) is [var only] ? only.FindResult() : null);
    }
}
