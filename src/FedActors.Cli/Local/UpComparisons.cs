using System.Diagnostics;

namespace FedActors.Cli.Local;

/// <summary>Shows each local site's model, and whether it has gained from a run. It reads the kits, not the seed node.</summary>
internal sealed class UpComparisons(LocalFederation federation, LocalProcesses processes, bool isBrief, CancellationToken stop)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50), QuietWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    private readonly DateTimeOffset _started = DateTimeOffset.UtcNow;
    private readonly List<string> _unfinished = [];

    /// <param name="isStaying">Whether the nodes keep running, so that <see cref="ShowFinished"/> can follow up.</param>
    public void Show(string run, bool isStaying) => Read(kits =>
    {
        if (Await(kits, run, QuietWait))
        {
            Print(kits, run);
        }
        else if (isStaying)
        {
            Console.Out.WriteLine("The sites are still training their own models. The comparison with them will follow here.");
            _unfinished.Add(run);
        }
        else
        {
            Console.Out.WriteLine($"Waiting up to {WaitMax.TotalMinutes:0} minutes for the sites to train their own models. "
                + "Ctrl-C skips this.");
            Await(kits, run, WaitMax);
            Print(kits, run);
        }
    });

    /// <summary>Shows the comparisons that were not ready when their runs ended, and are ready now.</summary>
    public void ShowFinished()
    {
        if (_unfinished.Count == 0)
        {
            return;
        }

        Read(kits =>
        {
            foreach (string run in _unfinished.Where(run => !IsAnyWorking(kits, run)).ToArray())
            {
                _unfinished.Remove(run);
                Console.Out.WriteLine(Screen.Printable($"\nrun {run}: the sites have trained their own models"));
                Print(kits, run);
            }
        });
    }

    private void Read(Action<Kit[]> use)
    {
        try
        {
            use([.. federation.Sites.Select(site => new Kit(site, SiteRecords.Read(federation.NodeFileOf(site), [])))]);
        }
        catch (Exception error) when (error is MalformedInputException or HoconException or IOException)
        {
            _unfinished.Clear();
            ErrorLine.Warn([$"the sites' comparisons with their own models cannot be read: {error.Message}"]);
        }
    }

    private void Print(Kit[] kits, string run)
    {
        foreach (string line in ListComparisons(kits, run).Concat(ListModels(kits, run)))
        {
            Console.Out.WriteLine(Screen.Printable(line));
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

        string NameCommand(SiteComparison at) => CommandText.Of("site", "results", "--kit", federation.KitOf(at.Site));
        if (Array.Find(found, each => each.Result.Kind == TestComparison.OfferedKind) is { } offered)
        {
            return SiteComparisons.Lines(found.Where(each => each.Result.Kind != TestComparison.OfferedKind))
                .Concat(["", $"To train a site's network alone, and see whether it was worth joining: {NameCommand(offered)}"]);
        }

        return isBrief
            ? SiteComparisons.Summarise(found)
            : SiteComparisons.Lines(found).Append($"Each site keeps its comparison: {NameCommand(first)}");
    }

    private string[] ListModels(Kit[] kits, string run)
    {
        ModelFolder[] folders = [.. kits.SelectMany(kit => kit.Records.Models.FindLatest(run))];
        if (isBrief && folders.FirstOrDefault(folder => ModelFolderText.DescribeLack(folder) is null) is { } first)
        {
            return
            [
                $"  Each site keeps its model, as in {Path.GetRelativePath(".", first.ModelFile)}.",
                .. from kit in kits
                   from lack in kit.Records.Models.FindLatest(run).Select(ModelFolderText.DescribeLack).OfType<string>()
                   select $"  {kit.Site}: {lack}",
            ];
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
        while (IsAnyWorking(kits, run) && !stop.WaitHandle.WaitOne(Interval))
        {
            if (Stopwatch.GetElapsedTime(began) > limit)
            {
                return false;
            }
        }

        return true;
    }

    private bool IsAnyWorking(Kit[] kits, string run) =>
        kits.ExceptBy([.. processes.ListExited(), .. processes.ListStruck()], kit => kit.Site).Any(kit => IsWorking(kit, run));

    private bool IsWorking(Kit kit, string run) => kit.Records.Models.FindLatest(run).Any(folder => folder.IsPending)
        || (kit.FindDeferred(run) is { Result.Kind: TestComparison.PendingKind } kept && kept.Time >= _started);

    private sealed record Kit(string Site, SiteRecords Records)
    {
        public SiteResult? FindDeferred(string run) => new SiteResults(Records.State).Find(run, TestComparison.Name);

        public SiteResult? FindComparison(string run) =>
            FindDeferred(run) ?? (Records.Models.FindLatest(run) is [var only] ? only.FindResult() : null);
    }
}
