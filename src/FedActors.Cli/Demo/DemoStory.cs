using static FedActors.Cli.Demo.DemoFederation;
using static FedActors.Cli.Demo.DemoSite;

namespace FedActors.Cli.Demo;

/// <summary>
/// The demo's story. Each step waits until the seed node confirms its event. The length of training is counted in updates, so
/// neither the machine's load nor the test images decide it.
/// </summary>
internal sealed class DemoStory(DemoCluster cluster, DemoModels models, DemoFolder folder, DemoDisplay display)
{
    private const int RoundsBeforeJoin = 8, RoundsAfterJoin = 20, RoundsAfterDropout = 4, RoundsAfterRestart = 7;

    private readonly List<DemoEvent> _events = [];
    private readonly List<DemoSite> _present = [.. All.Except([Newcomer])];

    /// <param name="onServing">Called when the seed node first answers.</param>
    public DemoResult Play(Action onServing, CancellationToken stop)
    {
        cluster.StartSeed();
        display.ShowProgress("drawing the images");
        folder.DrawImages(stop);
        _present.ForEach(cluster.Start);
        cluster.Await("the seed node to start", () => cluster.Run);
        onServing();
        display.Say("");

        Begin();
        DemoScores beforeJoin = Join();
        DropOut();
        int resumedAfter = KillLeader();
        string endDetail = cluster.StopRun();
        ModelPlace model = FetchModel();

        // The nodes would now train their own models too, and compete for the processor.
        _present.ForEach(site => cluster.Kill(site.Name));
        DemoScores federation = models.ScoreFederation();
        Record("scored", null, $"Accuracy is {Figures.Percent(federation.Overall.Accuracy)} on all digits, and "
            + $"{Figures.Percent(federation.On([DropoutDigit]).Accuracy)} on {Dropout.Name}'s {DropoutDigit}.");
        Record("ended", null, "The run ends. For comparison, each site now trains alone.");
        (DemoSite, DemoScores)[] alone = [.. All.Select(site => (site, models.ScoreAlone(site, stop)))];
        return new DemoResult(beforeJoin, federation, alone)
        {
            Events = _events, Rounds = cluster.Round, RoundsAfterRestart = cluster.Round - resumedAfter,
            EndDetail = endDetail, ModelDigest = model.Digest,
        };
    }

    private void Begin()
    {
        Train(1, "the first round");
        Record("began", null, $"{Names(_present)} train. Their images stay with them.");
        Train(RoundsBeforeJoin, "the model to learn their digits");
        static double? Share(CentresSummary sites) =>
            sites.Participation?.FirstOrDefault(site => site.Name == Straggler.Name)?.TaskShare;
        CentresSummary paced =
            cluster.Await($"{Straggler.Name} to get shorter tasks", seed => seed.CentresAsync(Run), sites => Share(sites) < 1);
        Record("straggled", Straggler.Name,
            $"{Straggler.Name} is a straggler. Its tasks are cut to {Figures.Percent(Share(paced))}, and still count.");
    }

    /// <returns>The scores of the model before the join.</returns>
    private DemoScores Join()
    {
        string digits = InvariantText.Join(" and ", Newcomer.Digits);
        DemoScores Score()
        {
            FetchModel();
            DemoScores scores = models.ScoreFederation();
            Record("scored", null, $"Accuracy is {Figures.Percent(scores.Overall.Accuracy)} on all digits, and "
                + $"{Figures.Percent(scores.On(Newcomer.Digits).Accuracy)} on {digits}.");
            return scores;
        }

        DemoScores before = Score();
        cluster.Start(Newcomer);
        _present.Add(Newcomer);
        Train(1, $"{Newcomer.Name} to join");
        Record("joined", Newcomer.Name, $"{Newcomer.Name} joins late, and brings the first images of {digits}.");
        Train(RoundsAfterJoin, $"the model to learn {digits}");
        Score();
        return before;
    }

    private void DropOut()
    {
        cluster.Kill(Dropout.Name);
        _present.Remove(Dropout);
        cluster.Await($"the run to miss {Dropout.Name}", seed => seed.StatusAsync(), status => status.Members <= _present.Count);
        Record("dropped-out", Dropout.Name,
            $"{Dropout.Name} drops out (kill -9), with the only images of {DropoutDigit}. The rounds continue.");
        Train(RoundsAfterDropout, $"rounds without {Dropout.Name}");
    }

    /// <returns>The last round that the killed leader committed.</returns>
    private int KillLeader()
    {
        int last = cluster.Round;
        IReadOnlyList<RoundRow> Rounds(string what, Func<RoundRow, bool> isAwaited) =>
            cluster.Await(what, seed => seed.RoundsAsync(Run, last, count: 1000), rounds => rounds.Any(isAwaited));
        RoundRow known = Rounds("the last round's record", _ => true)[^1];
        cluster.Kill(DemoCluster.Seed);
        Record("leader-killed", null, "The leading seed node is killed (kill -9), and started again.", known.Round);
        cluster.StartSeed();
        IReadOnlyList<RoundRow> stored = Rounds("the new leader's first round", round => round.Epoch > known.Epoch);

        // A record's hash covers the record before it, so this comparison covers all earlier rounds.
        if (!stored.Any(round => round.Hash == known.Hash))
        {
            throw cluster.Failure($"round {known.Round} was committed, but the new leader has lost or changed it");
        }

        int first = stored.First(round => round.Epoch > known.Epoch).Round;
        Record("resumed", null, "The new leader resumes the run. No committed round is lost.", first);
        Train(RoundsAfterRestart, "the last rounds");
        return first - 1;
    }

    /// <summary>Waits until this many further updates of each present site are in the model.</summary>
    private void Train(int updates, string what)
    {
        static int Counted(IReadOnlyList<MemberRow> rows, DemoSite site) =>
            rows.FirstOrDefault(row => row.Name == site.Name)?.Counted ?? 0;
        IReadOnlyList<MemberRow> before = cluster.Await(what, seed => seed.MembersAsync());
        cluster.Await(what, seed => seed.MembersAsync(),
            now => cluster.Round > 0 && _present.All(site => Counted(now, site) >= Counted(before, site) + updates));
    }

    private ModelPlace FetchModel() =>
        cluster.Await("the model", () => new ClusterRun(cluster.Connection, Run).SaveModel(folder.Model));

    private void Record(string name, string? site, string text, int? round = null)
    {
        _events.Add(new DemoEvent(name, site, round ?? cluster.Round, display.Seconds, text));
        display.Say($"round {_events[^1].Round,3}  {text}");
    }
}
